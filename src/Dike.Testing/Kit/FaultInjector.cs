using Dike.Node;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>Causes one fault after another, and repairs each. It draws none that may lose what the cluster has acknowledged.</summary>
internal sealed class FaultInjector(VirtualCluster cluster) : FaultSource(cluster.Loop, cluster.Seed)
{
    private static readonly TimeSpan LongestCalm = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan LongestFault = TimeSpan.FromMilliseconds(1500);

    public override async Task RunAsync()
    {
        while (!IsStopped)
        {
            await WaitAsync(LongestCalm).ConfigureAwait(false);
            await InjectAsync().ConfigureAwait(false);
        }
    }

    private async Task InjectAsync()
    {
        VirtualNode[] nodes = [.. cluster.Nodes];
        Random.Shuffle(nodes.AsSpan());
        VirtualNode[] minority = nodes[..(1 + Random.Next(Math.Max(1, nodes.Length / 2)))];
        bool isSynced = cluster.Settings.StateMachines.Options.Values.All(machine => machine.Durability == Durability.Synced);
        bool isReplicated = nodes.Length > 1 && cluster.Rings.All(ring => ring.Partitions[0].Members.Length > 1);
        switch (Random.Next(8))
        {
            case 0 when isSynced:
                await CrashAsync(nodes).ConfigureAwait(false);
                break;
            case 1 when isReplicated:
                Note("replace", nodes[0]);
                nodes[0].Wipe();
                await cluster.StartAsync(nodes[0]).ConfigureAwait(false);
                break;
            case 2 or 3 when nodes.Length > 1:
                Note("cut off", minority);
                cluster.Partition(minority);
                await WaitAsync(LongestFault).ConfigureAwait(false);
                Note("reconnect", minority);
                cluster.Network.Heal();
                await cluster.SettleAsync().ConfigureAwait(false);
                break;
            case 4 or 5 when isSynced || isReplicated:
                await CrashAsync(isSynced ? minority : [nodes[0]]).ConfigureAwait(false);
                break;
            case 6 or 7 when isSynced || isReplicated:
                Note("snapshot and restore", nodes[0]);
                await cluster.SnapshotAndRestoreAsync([nodes[0]]).ConfigureAwait(false);
                break;
        }
    }

    private async Task CrashAsync(VirtualNode[] nodes)
    {
        Note("crash", nodes);
        Array.ForEach(nodes, node => node.Kill());
        await WaitAsync(LongestFault).ConfigureAwait(false);
        Note("restart", nodes);
        await cluster.StartAsync(nodes).ConfigureAwait(false);
    }
}
