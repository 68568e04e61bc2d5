using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Starts a burst of calls, and disturbs one of their groups while they are under way. It does not wait for replicas to catch up.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="burst">Starts the calls, and returns the groups to choose from.</param>
internal sealed class LeaderFaults(VirtualCluster cluster, Func<int[]> burst) : FaultSource(cluster)
{
    /// <summary>Short, so that a seed has time to exceed it.</summary>
    public static readonly TimeSpan VoteTimeout = TimeSpan.FromSeconds(1.5);

    public override async Task RunAsync()
    {
        while (!IsStopped)
        {
            await WaitAsync(TimeSpan.FromMilliseconds(900)).ConfigureAwait(false);
            int[] groups = burst();
            await WaitAsync(Cluster.Latency * Pick([4, 10, 30])).ConfigureAwait(false);
            if (groups.Length > 0 && Pick(groups) is var group && Cluster.LeaderOf(group) is { } leader)
            {
                await InjectAsync(group, leader, Cluster.LeaderOf(Pick(groups))).ConfigureAwait(false);
            }
        }
    }

    private Task InjectAsync(int group, VirtualNode leader, VirtualNode? otherLeader)
    {
        VirtualNode[] others = [.. Cluster.Nodes.Remove(leader)];
        VirtualNode[] followers = Array.FindAll(others, node => node.ReplicaOf(group) is not null);
        TimeSpan time = TimeSpan.FromMilliseconds(Pick([100, 600, 2000]) * Random.NextDouble());
        TimeSpan outage = VoteTimeout * (1.1 + Random.NextDouble());
        return Random.Next(followers.Length == 0 ? 5 : 13) switch
        {
            0 => CrashAsync("kill", time, leader),
            1 => CrashAsync("blackout of", time / 4, [.. Cluster.Nodes]),
            2 => PauseAsync(leader, time),
            3 => RestoreAsync(leader),
            4 => DisconnectAsync(leader),
            5 => CutAsync("isolate", time, leader, others),
            6 or 7 => CutAsync("unlink", Pick([time, outage]), leader, otherLeader is null || otherLeader == leader ? Pick(others) : otherLeader),
            8 or 9 => CrashAsync($"outage of group {group} on", outage, Pick([followers, [leader, Pick(followers)]])),
            10 => LagAsync(group, leader, Pick(followers)),
            _ => TransferAsync(group, Pick(followers)),
        };
    }

    private async Task CrashAsync(string what, TimeSpan time, params VirtualNode[] nodes)
    {
        Note(what, nodes);
        Array.ForEach(nodes, node => node.Kill());
        await Cluster.Loop.DelayAsync(time).ConfigureAwait(false);
        Note("restart", nodes);
        await Task.WhenAll(nodes.Select(node => node.StartAsync())).ConfigureAwait(false);
    }

    private Task PauseAsync(VirtualNode node, TimeSpan time)
    {
        Note($"pause for {(int)time.TotalMilliseconds} ms", node);
        node.Process!.Pause(time);
        return Cluster.Loop.DelayAsync(time);
    }

    private async Task RestoreAsync(VirtualNode node)
    {
        await node.SnapshotAsync().ConfigureAwait(false);
        await CrashAsync("snapshot and restore", TimeSpan.Zero, node).ConfigureAwait(false);
    }

    private Task DisconnectAsync(VirtualNode node)
    {
        Note("disconnect", node);
        Cluster.Network.Disconnect(node.Process!);
        return Task.CompletedTask;
    }

    private async Task CutAsync(string what, TimeSpan time, VirtualNode node, params VirtualNode[] others)
    {
        Note($"{what} {node.Name} from", others);
        Array.ForEach(others, other => Cluster.Network.Cut(node.Name, other.Name));
        await Cluster.Loop.DelayAsync(time).ConfigureAwait(false);
        Note("reconnect", node);
        Cluster.Network.Heal();
    }

    /// <summary>A follower catches up from a snapshot with open transactions, and then has to lead.</summary>
    private async Task LagAsync(int group, VirtualNode leader, VirtualNode follower)
    {
        Note("lag", follower);
        Cluster.Partition([follower]);
        await WaitAsync(Cluster.Failover / 2).ConfigureAwait(false);
        await leader.SnapshotAsync().ConfigureAwait(false);
        Cluster.Network.Heal();
        await WaitAsync(Cluster.Failover / 4).ConfigureAwait(false);
        await TransferAsync(group, follower).ConfigureAwait(false);
    }

    private Task TransferAsync(int group, VirtualNode to)
    {
        // Not through the admin API, whose order would arrive after the burst.
        Note($"transfer group {group} to", to);
        Cluster.LeaderOf(group)?.Runtime!.Queue.Post(new GroupOrder(new(group), (core, now, outputs) => core.Transfer(to.Name, now, outputs)));
        return Task.CompletedTask;
    }
}
