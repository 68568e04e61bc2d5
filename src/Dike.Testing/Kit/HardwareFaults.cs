using Dike.Node;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>Disturbs disks and clocks, beside the other faults of a run. Each fault ends by itself, and none loses what was synced.</summary>
internal sealed class HardwareFaults(VirtualCluster cluster) : FaultSource(cluster, stream: 5)
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);

    public override async Task RunAsync()
    {
        if (Cluster.Settings.StateMachines.Options.Values.Any(machine => machine.Durability != Durability.Synced))
        {
            throw new InvalidOperationException("InjectsHardwareFaults may crash whole groups, so every machine needs Durability.Synced.");
        }

        await Task.WhenAll(RepeatAsync(CrashInWriteAsync), RepeatAsync(HinderDiskAsync), RepeatAsync(SkewClockAsync)).ConfigureAwait(false);
        await Cluster.UntilAsync("crashed nodes to start", () => !Cluster.Nodes.Any(node => node.IsRebooting)).ConfigureAwait(false);
    }

    private async Task RepeatAsync(Func<VirtualNode, Task> fault)
    {
        // Seeds differ in which fault is frequent.
        TimeSpan calm = Moment * (1 + Random.Next(4));
        await WaitAsync(calm).ConfigureAwait(false);
        while (!IsStopped)
        {
            await fault(Pick(Cluster.Nodes)).ConfigureAwait(false);
            await WaitAsync(calm).ConfigureAwait(false);
        }
    }

    private async Task CrashInWriteAsync(VirtualNode node)
    {
        // Nearly all writes are the journal's, so most crashes wait for a document, a snapshot or a directory.
        (bool sparesJournal, int left) = (Random.Next(3) > 0, Random.Next(12));
        VirtualDisk disk = node.Disk;
        disk.DiesAt = path =>
        {
            bool dies = !(sparesJournal && path.Contains("journal", StringComparison.Ordinal)) && left-- == 0;
            if (dies)
            {
                Note($"tear {Path.GetFileName(path)} of", node);
            }

            return dies;
        };
        await WaitAsync(Moment).ConfigureAwait(false);
        disk.DiesAt = null;
    }

    private async Task HinderDiskAsync(VirtualNode node)
    {
        if (node is not { Shard: not null, Process: { } process, Disk: var disk })
        {
            return;
        }

        if (Random.Next(3) == 0)
        {
            Note("slow the disk of", node);
            process.SyncDelay = Moment / 4;
        }
        else
        {
            // With a megabyte left, documents fit, but the journal and the snapshots hold back.
            disk.Free = Pick([0, 0, 1 << 20]);
            Note($"fill the disk, but for {disk.Free} bytes, of", node);
        }

        await WaitAsync(2 * Moment).ConfigureAwait(false);
        (disk.Free, process.SyncDelay) = (null, TimeSpan.Zero);
    }

    private async Task SkewClockAsync(VirtualNode node)
    {
        // Any two clocks stay within the drift that leases allow.
        node.Clock.Drift((Random.NextDouble() - 0.5) * 0.9 * Cluster.Settings.LeaseDriftPercent / 100);

        // A node that is alone trusts its clock, so a long jump would expire sessions and idempotency keys.
        int jumpMs = Pick([-1, 1]) * Pick([0, 300, 3_000, Cluster.Settings.Cluster.Seeds.Count > 1 ? 3_600_000 : 0]);
        Note(FormattableString.Invariant($"skew by {jumpMs} ms the clock of"), node);
        node.Clock.Offset = TimeSpan.FromMilliseconds(jumpMs);
        await WaitAsync(Moment).ConfigureAwait(false);
        node.Clock.Offset = TimeSpan.Zero;
    }
}
