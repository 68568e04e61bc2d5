using Dike.Node;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>Causes one fault after another, and repairs each. It draws none that may lose what the cluster has acknowledged.</summary>
internal sealed class FaultInjector(VirtualCluster cluster) : FaultSource(cluster)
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
        VirtualNode[] nodes = [.. Cluster.Nodes];
        Random.Shuffle(nodes.AsSpan());
        VirtualNode[] minority = nodes[..(1 + Random.Next(Math.Max(1, nodes.Length / 2)))];
        bool isSynced = Cluster.Settings.StateMachines.Options.Values.All(machine => machine.Durability == Durability.Synced);
        bool isReplicated = nodes.Length > 1 && Cluster.Rings.All(ring => ring.Partitions[0].Members.Length > 1);
        switch (Random.Next(8))
        {
            case 0 when isSynced:
                await CrashAsync(nodes).ConfigureAwait(false);
                break;
            case 1 when isReplicated:
                Note("replace", nodes[0]);
                nodes[0].Wipe();
                await nodes[0].StartAsync().ConfigureAwait(false);
                await AwaitHealingAsync().ConfigureAwait(false);
                break;
            case 2 or 3 when nodes.Length > 1:
                Note("cut off", minority);
                Cluster.Partition(minority);
                await WaitAsync(LongestFault).ConfigureAwait(false);
                Note("reconnect", minority);
                Cluster.Network.Heal();
                await Cluster.SettleAsync().ConfigureAwait(false);
                break;
            case 4 or 5 when isSynced || isReplicated:
                await CrashAsync(isSynced ? minority : [nodes[0]]).ConfigureAwait(false);
                break;
            case 6 or 7 when isSynced || isReplicated:
                Note("snapshot and restore", nodes[0]);
                await Cluster.SnapshotAndRestoreAsync([nodes[0]]).ConfigureAwait(false);
                break;
        }
    }

    /// <summary>Settling does not wait for replicas while a workload has cut the network, and a second lost disk would then lose data.</summary>
    private async Task AwaitHealingAsync()
    {
        while (Cluster.Network.IsPartitioned)
        {
            await WaitAsync(LongestFault).ConfigureAwait(false);
        }

        await Cluster.SettleAsync().ConfigureAwait(false);
    }

    private async Task CrashAsync(VirtualNode[] nodes)
    {
        Note("crash", nodes);
        Array.ForEach(nodes, node => node.Kill());
        await WaitAsync(LongestFault).ConfigureAwait(false);
        Note("restart", nodes);
        await Cluster.StartAsync(nodes).ConfigureAwait(false);
    }
}
