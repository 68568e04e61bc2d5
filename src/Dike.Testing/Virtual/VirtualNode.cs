using System.Globalization;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Testing.Virtual;

/// <summary>A host with a disk, on which the production node is started and killed. Used on the loop's thread.</summary>
internal sealed class VirtualNode(int number, VirtualCluster cluster)
{
    private static readonly TimeSpan LongestReboot = TimeSpan.FromMilliseconds(800);

    private List<LogRecord> _log = [];
    private NodeWatch _watch = new(number, cluster);
    private long _kills;

    public string Name { get; } = $"node-{number}";

    public string Address => $"{Name}:{Port}";

    public int Port { get; set; } = 7400;

    public string Zone { get; set; } = "";

    /// <summary>Null for a founder that still has the founders' list.</summary>
    public string[]? Seeds { get; set; }

    /// <summary>Whether it has stopped because the cluster refused it.</summary>
    public bool WasRefused { get; private set; }

    /// <summary>Whether it has crashed, and is about to start again by itself.</summary>
    public bool IsRebooting { get; set; }

    public VirtualDisk Disk { get; private set; } = new(cluster.Hardware);

    /// <summary>The heap of its next processes, or null for unlimited memory.</summary>
    public IHeap? Heap { get; set; }

    public HostClock Clock { get; } = new(cluster.Loop);

    public VirtualProcess? Process { get; private set; }

    /// <summary>The options of its process, or null while it has none.</summary>
    public DikeNodeOptions? Options { get; private set; }

    /// <summary>The node, or null while it is down.</summary>
    public NodeRuntime? Runtime { get; private set; }

    public Shard? Shard => Runtime?.Member?.Shard;

    /// <summary>The groups that have a log. A shared log is among them, and its rings are not.</summary>
    public IEnumerable<RingCore> Logs => Running.Select(host => host.Core);

    /// <summary>The <see cref="Logs"/>, each followed by the rings that it hosts.</summary>
    public IEnumerable<RingCore> Replicas => Running.SelectMany(host => host.Hosted.Prepend(host), (_, host) => host.Core);

    /// <summary>The groups that have a snapshot file of their own here.</summary>
    public IEnumerable<int> SnapshotGroups => Disk.Paths.Where(path => Path.GetExtension(path) == ".snapshot")
        .Select(path => int.Parse(Path.GetFileName(path).Split('-')[0], CultureInfo.InvariantCulture));

    private IEnumerable<GroupHost> Running => Shard?.Groups.All.Where(host => !host.IsHalted) ?? [];

    public RingCore? ReplicaOf(int group) => Shard?.Groups.Find(group) is { IsHalted: false } host ? host.Core : null;

    /// <summary>Starts the node, after killing it if it runs.</summary>
    public async Task StartAsync()
    {
        Kill();
        if (cluster.HasFaultyHardware && cluster.Hardware.Next(2) == 0)
        {
            Disk.LosePower();
        }

        // Whoever starts a node makes space first.
        (Disk.Free, Disk.OnDeath) = (null, Die);
        var process = new VirtualProcess(Name, cluster.Loop, cluster.Network, Clock)
        {
            Disk = Disk,
            Latency = cluster.Latency,
            Exit = Exit,
            Attempts = cluster.Attempts,
        };
        Options = cluster.CreateOptions(this);
        process.FakeHeap = Heap;
        Options.Platform = Process = process;
        Options.OpenStore = (directory, identity, _) =>
            cluster.HasFaultyHardware ? OpenJournal(process, directory, identity) : new NodeStore(new VirtualLog(process, _log), static () => { });
        Task<NodeRuntime> start = NodeRuntime.StartAsync(Options, CancellationToken.None);

        // A process that is killed while it starts never finishes.
        if (await Task.WhenAny(start, process.Ended).ConfigureAwait(false) == start && process.IsAlive)
        {
            Runtime = await start.ConfigureAwait(false);
        }
    }

    /// <summary>Starts a node that may have been removed meanwhile.</summary>
    public async Task RestartAsync()
    {
        try
        {
            await StartAsync().ConfigureAwait(false);
        }
        catch (DikeConfigurationException error) when (error.Message.Contains("was removed", StringComparison.Ordinal))
        {
            Exit();
        }
    }

    /// <summary>Stops the node cleanly, unless it is killed meanwhile.</summary>
    public async Task StopAsync()
    {
        if (this is { Process: { } process, Runtime: { Member: { } member } runtime })
        {
            await Task.WhenAny(runtime.RetireAsync(), process.Ended).ConfigureAwait(false);
            if (process.IsAlive)
            {
                member.NoteStopped();
            }
        }

        Kill();
    }

    public void Kill()
    {
        Process?.Kill();
        EventLoop.RunUnder(null, () => Runtime?.Member?.Abandon());
        (Process, Options, Runtime, IsRebooting) = (null, null, null, false);
        _kills++;
    }

    /// <summary>Kills the process, even within its turn, and soon starts another, unless somebody else kills or starts the node first.</summary>
    public void Reboot()
    {
        (MemberRuntime? member, Runtime) = (Runtime?.Member, null);
        Kill();
        IsRebooting = true;
        long kills = _kills;
        cluster.Loop.Add(TimeSpan.Zero, () => member?.Abandon());
        cluster.Loop.Add(cluster.Loop.Jitter(LongestReboot), () => cluster.Attend(StartAgainAsync()));

        async Task StartAgainAsync()
        {
            if (kills == _kills)
            {
                // An empty node knows only its seeds, and they may all have left meanwhile.
                Seeds = member is null && Seeds is not null ? [.. cluster.Nodes.Select(node => node.Address)] : Seeds;
                await RestartAsync().ConfigureAwait(false);
            }
        }
    }

    public void Wipe()
    {
        Kill();
        (Disk, _log, _watch) = (new VirtualDisk(cluster.Hardware), [], new NodeWatch(number, cluster));
    }

    /// <summary>Makes every replica save what it has applied, so that the next start restores it.</summary>
    public async Task SnapshotAsync()
    {
        (RingCore Replica, long Slot)[] wanted = [.. Logs.Select(replica => (replica, replica.AppliedRing.Applied.Value))];
        await cluster.UntilAsync($"{Name} to save its snapshots", () =>
        {
            RingCore[] behind = [.. wanted.Where(one => (one.Replica.Log.Replica.Snapshot?.Slot.Value ?? 0) < one.Slot).Select(one => one.Replica)];
            behind = [.. behind.Intersect(Logs).Where(replica => !replica.Log.Deploy.IsWaiting)];

            // Also one that is under way: it may wait for the turn of a member that joined after its slot.
            foreach (RingCore replica in behind)
            {
                Runtime?.Queue.Post(new GroupOrder(replica.Description.Group, TakeSnapshot));
            }

            return behind.Length == 0;
        }).ConfigureAwait(false);

        // The log names the snapshots with its next sync.
        await cluster.Loop.DelayAsync(2 * cluster.Latency).ConfigureAwait(false);
    }

    public void Exit()
    {
        WasRefused = true;
        cluster.Nodes = cluster.Nodes.Remove(this);
        Kill();
    }

    private void Die(VirtualDisk left)
    {
        Disk = left;
        Reboot();
    }

    private NodeStore OpenJournal(VirtualProcess process, DataDirectory directory, StoreIdentity identity)
    {
        // Small segments, so that a short run fills, frees and reuses many.
        int bytes = (cluster.Hardware.Next(2) == 0 ? 16 : 64) * BlockFormat.BlockBytes;
        var sizes = new WriteAheadLogOptions { SegmentBytes = bytes, TargetBytes = 4 * bytes, PreparesAtOnce = true };
        var journal = new VirtualJournal(process, JournalFiles.Open(directory, identity, bytes), sizes, _watch, Reboot);
        var maps = new MapWatch(this, cluster);
        return new NodeStore(journal, static () => { }) { Write = AfterTurn };

        bool AfterTurn(bool mayWrite)
        {
            if (Shard?.Groups is { IsInTurn: false } groups)
            {
                _watch.AfterTurn(groups, process.MonotonicMs);
                maps.AfterTurn(Runtime!.Parts, groups);
            }

            return false;
        }
    }

    private static void TakeSnapshot(RingCore core, Moment now, GroupOutputs outputs) =>
        core.Log.Obey(static (orders, isForced, effects) => orders.TakeSnapshot(isForced, effects), true, now, outputs);
}
