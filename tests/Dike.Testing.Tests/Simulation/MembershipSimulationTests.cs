using Dike.Testing.Workloads;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Simulation;

public sealed class MembershipSimulationTests
{
    [Fact]
    public async Task ManyNodesJoinAtOnce_AndConverge()
    {
        (int nodes, int partitions) = Tier.Pick((8, 16), (32, 1024));
        DikeTestClusterOptions options = new DikeTestClusterOptions { Nodes = 5 }
            .AddStateMachine<Logbook>(ring => (ring.Partitions, ring.Replicas) = (partitions, 3))
            .Configure(node => node.Cluster.MaxMoves = 32);
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        Task<ClusterStatus>? run = null;

        await cluster.Loop.RunAsync(() =>
        {
            for (run = GrowAsync(); !run.IsCompleted;)
            {
                cluster.Loop.Step();
            }
        });

        ClusterStatus status = await run!;
        Assert.Equal((nodes, 5), (status.Nodes.Length, status.Directory.Members.Length));
        Assert.All(status.Nodes, node => Assert.Equal((3 * partitions / nodes, partitions / nodes), (node.Replicas, node.Leaders)));
        TestContext.Current.TestOutputHelper!.WriteLine($"Balanced after {cluster.Loop.Elapsed.TotalSeconds:0} virtual seconds.");

        async Task<ClusterStatus> GrowAsync()
        {
            await cluster.StartAsync(cluster.Nodes);
            while (cluster.Nodes.Length < nodes)
            {
                await cluster.AddNode().StartAsync();
            }

            return await cluster.BalanceAsync();
        }
    }
}
