namespace Dike.Node.Tests.Running;

public sealed class DeclaredRingTests
{
    [SampledTheory(IsSlow = true)]
    [InlineData(1, 2, null, 2, 1)]
    [InlineData(1, null, 3, 16, 1)]
    [InlineData(3, 2, null, 2, 3)]
    [InlineData(3, null, 1, 16, 1)]
    public async Task EitherNumber_DeclaresTheRing_AndEarlyCallsWait(int nodes, int? partitions, int? replicas, int groups, int members)
    {
        await using TestCluster cluster = TestCluster.Make(nodes, (_, options) => Declare(options, partitions, replicas));
        await using DikeClient outside = DikeClient.Create(cluster.Addresses, new() { Timeout = TestCluster.Bound });
        await cluster.StartNodeAsync(0);
        Task early = Task.WhenAll(cluster.Client.Tally("k").AddAsync(1), outside.Tally("k").AddAsync(2));

        await cluster.StartAllAsync();
        await early;

        Assert.Equal(3, await outside.Tally("k").ReadAsync());
        RoutingTable table = await Eventually.GetAsync(() => outside.Admin.GetRoutingTableAsync(), routes => routes.Version > 0, "routes");
        Assert.Equal(Enumerable.Repeat(members, groups), Assert.Single(table.Rings).Partitions.Select(partition => partition.Members.Length));
    }

    [Fact]
    public async Task ExistingRing_IsKeptUnlessANumberContradictsIt()
    {
        (int? partitions, int? replicas) = (null, null);
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => Declare(options, partitions, replicas));
        var missing = await Assert.ThrowsAsync<DikeNotFoundException>(() => cluster.Client.Tally("k").AddAsync(1));
        Assert.Contains("Dike:StateMachines:Tally:Partitions=1,", missing.Message, StringComparison.Ordinal);
        await cluster.Client.Admin.CreateRingAsync("Tally", 2, 1);
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.StopNodeAsync(0);

        partitions = 4;
        DikeNode refused = await cluster.StartNodeAsync(0);
        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => refused.Completion.WaitAsync(TestCluster.Bound));
        Assert.Contains("exists with 2 partitions, asked for were 4", error.Message, StringComparison.Ordinal);
        await cluster.StopNodeAsync(0);

        (partitions, replicas) = (null, 1);
        await cluster.StartNodeAsync(0);
        Assert.Equal(2, await cluster.Client.Tally("k").AddAsync(1));
    }

    [SampledTheory(IsSlow = true)]
    [InlineData(1, 3)]
    [InlineData(3, 5)]
    [InlineData(3, 1)]
    public async Task ChangedReplicas_NodeRuns_AndNamesTheCommand(int before, int after)
    {
        int replicas = before;
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) => Declare(options, 2, replicas));
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.StopNodeAsync(0);

        replicas = after;
        DikeNode node = await cluster.StartNodeAsync(0);

        await Eventually.TrueAsync(() => cluster.Logs[0].Count(2430) > 0, "the warning");
        Assert.Matches($"count of {before}.*dike rings set-replicas Tally {after}", cluster.Logs[0].Single(2430).ToString());
        Assert.Equal(2, await node.Client.Tally("k").AddAsync(1));
        Assert.False(node.Completion.IsCompleted);
    }

    [SlowFact]
    public async Task NewMachine_RolledOutNodeByNode_GetsItsRing()
    {
        bool isNew = false;
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) =>
        {
            if (isNew)
            {
                options.StateMachines.Add<Faucet>(machine => machine.Partitions = 2);
            }
        });

        isNew = true;
        for (int node = 2; node >= 0; node--)
        {
            await cluster.StopNodeAsync(node);
            await cluster.StartNodeAsync(node);
        }

        Assert.Single(await cluster.Client.Faucet("k").PourAsync(1));
    }

    private static void Declare(DikeNodeOptions options, int? partitions, int? replicas) =>
        options.StateMachines.Add<Tally>(machine => (machine.Partitions, machine.Replicas) = (partitions, replicas));
}
