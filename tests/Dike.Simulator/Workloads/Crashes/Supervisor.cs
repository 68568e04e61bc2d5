using Dike.Node.Replicated;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Restarts each process whose replica has run out of memory. Meanwhile it kills others, and cuts them off.</summary>
internal sealed class Supervisor(VirtualCluster cluster) : FaultSource(cluster)
{
    public override async Task RunAsync()
    {
        Cluster.AllowHalts();
        while (!IsStopped || Cluster.Nodes.Any(HasCrashed))
        {
            await WaitAsync(TimeSpan.FromMilliseconds(400)).ConfigureAwait(false);
            VirtualNode victim = Pick(Cluster.Nodes);
            int fault = IsStopped ? -1 : Random.Next(24);
            if (fault == 0)
            {
                Note("cut off", victim);
                Cluster.Partition([victim]);
                await WaitAsync(TimeSpan.FromSeconds(3)).ConfigureAwait(false);
                Cluster.Network.Heal();
            }

            foreach (VirtualNode node in Cluster.Nodes.Where(node => HasCrashed(node) || (fault == 1 && node == victim)))
            {
                Note("restart", node);
                await node.StartAsync().ConfigureAwait(false);
            }
        }
    }

    public override Task SettleAsync() => Cluster.SettleAsync();

    private bool HasCrashed(VirtualNode node)
    {
        Exception? halt = node.Shard?.Groups.All.Select(host => host.HaltedBy).FirstOrDefault(error => error is not null);
        if (halt is not (null or GroupHaltedException { InnerException: OutOfMemoryException }))
        {
            Cluster.Fail($"A replica of {node.Name} has halted: {halt}");
        }

        return halt is not null;
    }
}
