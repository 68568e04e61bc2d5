using Dike.Wire;

namespace Dike.Node.Tests.Running;

public sealed class FeatureLevelTests
{
    private static readonly FeatureLevelStatus Raised = new(FeatureLevels.Newest, FeatureLevels.Newest, null);

    [Fact]
    public async Task Level_ClusterWithoutRings_RisesAndIsNeverLowered()
    {
        int? limit = null;
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.Cluster.MaxFeatureLevel = limit);
        await WaitAsync(cluster.Client, level => level == Raised);

        limit = FeatureLevels.Floor;
        await cluster.StopNodeAsync(0);
        await cluster.StartNodeAsync(0);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);

        Assert.Equal(Raised, Assert.Single(await cluster.Client.Admin.GetStatusAsync()).FeatureLevel);
    }

    [SlowFact]
    public async Task Level_OneNodeLimitedThenAbsent_NamesItAndRisesWhenItAgrees()
    {
        int? limit = FeatureLevels.Floor;
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, (index, options) => options.Cluster.MaxFeatureLevel = index == 2 ? limit : null);
        await WaitAsync(cluster.Client, level => IsHeld(level, "node 'node-2' allows only level 8"));

        // The directory's first command comes under a leader that has never heard of the absent node's build.
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StopNodeAsync));
        await Task.WhenAll(cluster.StartNodeAsync(0), cluster.StartNodeAsync(1));
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 3);
        await using DikeClient impatient =
            await DikeClient.ConnectAsync(cluster.Addresses, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(2) });
        await WaitAsync(impatient, level => IsHeld(level, "node 'node-2' is not connected"), absent: 1);

        limit = null;
        await cluster.StartNodeAsync(2);
        await WaitAsync(cluster.Client, level => level == Raised);
        Assert.Equal(1, await cluster.Client.Tally("k").AddAsync(1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    public async Task Start_LimitBelowTheFloor_IsRefusedWithTheUpgradeStep(int limit)
    {
        await using TestCluster cluster = TestCluster.Make(1, (_, options) => options.Cluster.MaxFeatureLevel = limit);

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => cluster.StartNodeAsync(0));

        Assert.Matches($"Dike:Cluster:MaxFeatureLevel is {limit}.*remove the setting.*stop all nodes, copy their data directories", error.Message);
    }

    private static bool IsHeld(FeatureLevelStatus? level, string reason) =>
        level is { Active: FeatureLevels.Floor, PendingReason: { } pending } && pending.Contains($": {reason}", StringComparison.Ordinal);

    private static Task<IReadOnlyList<NodeStatus>> WaitAsync(IDikeClient client, Predicate<FeatureLevelStatus?> isExpected, int absent = 0) =>
        Eventually.GetAsync(
            () => client.Admin.GetStatusAsync(),
            nodes => nodes.Count > absent && nodes.SkipLast(absent).All(node => isExpected(node.FeatureLevel)),
            "the expected feature level on all running nodes");
}
