using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Persistence;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Testing.Virtual;

/// <summary>A host with a disk, on which the production node is started and killed. Used on the loop's thread.</summary>
internal sealed class VirtualNode(string name, VirtualCluster cluster)
{
    private MemoryFiles _files = new();
    private List<LogRecord> _log = [];
    private VirtualProcess? _process;

    public string Name => name;

    public string Address => $"{name}:{Port}";

    public int Port { get; set; } = 7400;

    public string Zone { get; set; } = "";

    /// <summary>Null for a founder that still has the founders' list.</summary>
    public string[]? Seeds { get; set; }

    /// <summary>Whether it has stopped because the cluster refused it.</summary>
    public bool WasRefused { get; private set; }

    public MemoryFiles Files => _files;

    /// <summary>The node, or null while it is down.</summary>
    public NodeRuntime? Runtime { get; private set; }

    public Shard? Shard => Runtime?.Member?.Shard;

    public IEnumerable<GroupCore> Replicas => Shard?.Groups.All.Where(host => !host.IsHalted).Select(host => host.Core) ?? [];

    public GroupCore? ReplicaOf(int group) => Shard?.Groups.Find(group) is { IsHalted: false } host ? host.Core : null;

    /// <summary>Starts the node, after killing it if it runs.</summary>
    public async Task StartAsync()
    {
        Kill();
        var process = new VirtualProcess(name, cluster.Loop, cluster.Network) { Files = _files, Latency = cluster.Latency, Exit = Exit };
        DikeNodeOptions options = cluster.CreateOptions(this);
        options.Platform = _process = process;
        options.OpenStore = (_, _, _) => new NodeStore(new VirtualLog(process, _log), static () => { });
        Task<NodeRuntime> start = NodeRuntime.StartAsync(options, CancellationToken.None);

        // A process that is killed while it starts never finishes.
        if (await Task.WhenAny(start, process.Ended).ConfigureAwait(false) == start)
        {
            Runtime = await start.ConfigureAwait(false);
        }
    }

    public void Kill()
    {
        _process?.Kill();
        Runtime?.Member?.Abandon();
        (_process, Runtime) = (null, null);
    }

    public void Wipe()
    {
        Kill();
        (_files, _log) = (new MemoryFiles(), []);
    }

    /// <summary>Makes every replica save what it has applied, so that the next start restores it.</summary>
    public async Task SnapshotAsync()
    {
        (GroupCore Replica, long Slot)[] wanted = [.. Replicas.Select(replica => (replica, replica.Applied.Value))];
        await cluster.UntilAsync($"{name} to save its snapshots", () =>
        {
            GroupCore[] behind = [.. wanted.Where(one => (one.Replica.Snapshot?.Slot.Value ?? 0) < one.Slot).Select(one => one.Replica)];
            behind = [.. behind.Intersect(Replicas)];

            // Also one that is under way: it may wait for the turn of a member that joined after its slot.
            foreach (GroupCore replica in behind)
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

    private static void TakeSnapshot(GroupCore core, Moment now, GroupOutputs outputs) =>
        core.Obey(static (orders, isForced, effects) => orders.TakeSnapshot(isForced, effects), true, now, outputs);
}
