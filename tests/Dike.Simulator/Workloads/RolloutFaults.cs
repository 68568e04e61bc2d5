using Dike.Node.Groups;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Faults that are aimed at one step of a rolling deploy, and what the health check must promise despite them.</summary>
internal static class RolloutFaults
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);

    /// <summary>Cuts a link of a node that has just started, while it takes the state over.</summary>
    public static async Task DropLinkAsync(SimulationContext run, VirtualNode node)
    {
        VirtualCluster cluster = run.Cluster;
        VirtualNode[] others = [.. cluster.Nodes.Remove(node)];
        VirtualNode peer = others[run.Random.Next(others.Length)];
        await cluster.Loop.DelayAsync(Poll * run.Random.Next(100)).ConfigureAwait(false);
        cluster.NoteFault("cut off", peer);
        cluster.Partition([peer]);
        await cluster.Loop.DelayAsync(Poll * run.Random.Next(40, 300)).ConfigureAwait(false);
        cluster.Network.Heal();
    }

    /// <summary>Empties the disk of the only node that applies a group's log while the given one is down. It returns with its build.</summary>
    public static void WipeLastApplier(SimulationContext run, VirtualNode stopped)
    {
        VirtualNode[] waiting = [.. run.Cluster.Nodes.Where(node => node.Replicas.Any(replica => replica.Log.Deploy.IsWaiting))];
        if (run.Cluster.Nodes.Length == 3 && run.Cluster.Nodes.Remove(stopped).Except(waiting).ToArray() is [var last])
        {
            run.Cluster.NoteFault("wipe", last);
            last.Wipe();
            last.Reboot();
        }
    }

    /// <summary>A node has passed its health check. Whichever other node stops next, each of its groups must keep a replica that applies.</summary>
    public static void RequireSpareApplier(SimulationContext run, VirtualNode ready)
    {
        foreach (RingCore replica in ready.Logs.Where(one => one.Log.Deploy.IsWaiting))
        {
            int group = replica.Description.Group.Value;
            int appliers = run.Cluster.Nodes.Count(node => node.ReplicaOf(group) is { Log.Deploy.IsWaiting: false });
            run.Require(appliers != 1, $"{ready.Name} counts as caught up, and only one node applies group {group}.{run.Cluster.Describe()}");
        }
    }
}
