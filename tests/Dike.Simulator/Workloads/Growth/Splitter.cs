using Dike.Node.Groups;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>An operator who splits rings whatever else goes on, and now and then thinks better of it.</summary>
internal sealed class Splitter(SimulationContext run)
{
    private static readonly string[] Refusals = ["busy", "split-cancelled", "no-split", "unknown-ring", "used-by-procedures"];

    public bool AimsFaults { get; init; }

    /// <summary>Whether a node still follows changes for a split, or has a draft or leased records of a child that it does not run.</summary>
    public static bool HasLeftovers(VirtualNode node)
    {
        if (node.Runtime?.Parts.Maps.Current is not { Split: null, Directory.LastSplit: { } split })
        {
            return false;
        }

        IEnumerable<int> closed = Enumerable.Range(split.FirstChild, split.Children).Where(child => node.ReplicaOf(child) is null);
        return node.Replicas.Any(replica => replica.Split.Copy.IsBusy)
            || node.Disk.Paths.Any(IsDraft)
            || (node.Replicas.Select(replica => replica.AppliedRing.Type.Disk).FirstOrDefault(one => one is not null) is { } disk
                && closed.Intersect(disk.Groups).Any(child => disk.Of(child).Leases > 0));
    }

    /// <summary>Doubles the partitions of any ring, or takes it out of its shared log, unless the cluster refuses.</summary>
    public async Task DoubleAnyAsync()
    {
        if (run.Cluster.Rings is { IsEmpty: false } rings && rings[run.Random.Next(rings.Length)] is { Partitions.Length: <= 6 } ring)
        {
            await TrySplitAsync(ring.Name, Separates(ring.Name) ? 1 : 2 * ring.Partitions.Length).ConfigureAwait(true);
        }
    }

    public Task MaybeSeparateAsync(string ring) => Separates(ring) ? TrySplitAsync(ring, partitions: 1) : Task.CompletedTask;

    /// <summary>Tries until the ring has so many partitions.</summary>
    /// <returns>Null if it has, or else the last reason why not.</returns>
    public async Task<string?> InsistAsync(string ring, int partitions, int attempts)
    {
        string? refusal = null;
        for (; attempts > 0 && CountOf(ring) < partitions; attempts--)
        {
            await PauseAsync(1000).ConfigureAwait(true);
            var tombstones = new TombstoneCheck(run, ring);
            refusal = await TrySplitAsync(ring, partitions).ConfigureAwait(true);
            tombstones.CheckDescendants();
        }

        return CountOf(ring) < partitions ? refusal : null;
    }

    /// <summary>Each replica must hold only the keys of its partition.</summary>
    public void CheckHomes()
    {
        foreach (RingRoute ring in run.Cluster.Rings.Where(ring => !ring.Earlier.IsEmpty))
        {
            foreach (RingCore replica in run.Cluster.Replicas.Where(replica => replica.Description.Ring == ring.Name))
            {
                int group = replica.Description.Group.Value;
                string? foreign = replica.AppliedRing.States.Keys.FirstOrDefault(key => ring.Partitions[ring.PartitionOf(key)].Group != group);
                bool isCurrent = ring.Partitions.Any(partition => partition.Group == group);
                run.Require(foreign is null || !isCurrent, $"Group {group} of ring '{ring.Name}' has the foreign key '{foreign}'.");
            }
        }
    }

    /// <summary>The drafts of fetches that a crash has left are kept, so that those can continue.</summary>
    private static bool IsDraft(string path) =>
        path.EndsWith(SnapshotFiles.NewSuffix, StringComparison.Ordinal) && !path.EndsWith(LeftDrafts.Suffix, StringComparison.Ordinal);

    private bool Separates(string ring) => run.Cluster.Replicas.Any(replica => replica.AppliedRing.Ring?.Name == ring) && run.Random.Next(2) == 0;

    private int CountOf(string ring) => run.Cluster.Rings.FirstOrDefault(route => route.Name == ring)?.Partitions.Length ?? 0;

    private Task PauseAsync(int mostMs) => Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(mostMs)), run.Time);

    /// <returns>Null if the ring was split, or else why not.</returns>
    private async Task<string?> TrySplitAsync(string ring, int partitions)
    {
        Task cancel = run.Random.Next(4) == 0 ? CancelAsync(ring) : Task.CompletedTask;
        IDikeClusterAdmin admin = run.Client.Admin.Cluster;
        Task<string?> split = TryAsync(partitions == 1 ? admin.SeparateRingAsync(ring) : admin.SplitRingAsync(ring, partitions));
        Task fault = AimsFaults && run.Random.Next(3) > 0 ? new SplitFaults(run, ring).RunAsync(split) : Task.CompletedTask;
        await Task.WhenAll(split, cancel, fault).ConfigureAwait(true);
        string? refusal = await split.ConfigureAwait(true);
        run.Cluster.NoteFault(refusal is null ? "split a ring" : "fail to split a ring");
        return refusal;
    }

    private async Task CancelAsync(string ring)
    {
        await PauseAsync(2500).ConfigureAwait(true);
        if (await TryAsync(run.Client.Admin.Cluster.CancelSplitAsync(ring)).ConfigureAwait(true) is null)
        {
            run.Cluster.NoteFault("cancel a split");
        }
    }

    private async Task<string?> TryAsync(Task order)
    {
        try
        {
            await order.ConfigureAwait(true);
            return null;
        }
        catch (DikeException error) when (error.IsTransient || Refusals.Contains((error as CommandRejectedException)?.RejectionCode))
        {
            run.Cluster.Note(error.Message);
            return error.Message;
        }
    }
}
