using Dike.Testing;

namespace Dike.TestCluster.Tests;

public sealed class QueryTests
{
    [Fact]
    public void Machine_WorksWithoutANode()
    {
        var pantry = new Pantry();

        Assert.Equal(4, pantry.Add("tea", "Rice", "oats", "tea"));
        Assert.Equal(["Rice", "oats", "tea"], pantry.Names());
        Assert.Equal(2, pantry.CountOf("tea").Value);
        Assert.Equal(("home", 3, DateTimeOffset.UnixEpoch, 3), pantry.Describe(QueryContext.ForTest("home", partition: 3)));
    }

    [Fact]
    public async Task Query_Rejects_ButRunsNoDelegate()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Pantry>();
        IPantry pantry = cluster.Client.Pantry("home");
        await pantry.AddAsync("tea", "tea");
        await cluster.SnapshotAndRestoreAsync();

        Assert.Equal(2, await pantry.CountOfAsync("tea"));
        var rejected = await Assert.ThrowsAsync<CommandRejectedException>(() => pantry.CountOfAsync("rice"));
        Assert.Equal("Query Pantry.CountOf of key 'home' in ring 'Pantry' was rejected: not-found.", rejected.Message);
        Assert.All(await cluster.Client.PantryReplicas("home").CountOfAsync("rice"), one => Assert.IsType<CommandRejectedException>(one.Error));
        var scan = await Assert.ThrowsAsync<PartitionsFailedException>(
            async () => await cluster.Client.PantryPartitions().CountOfAsync("rice").ToListAsync());
        Assert.EndsWith("in ring 'Pantry' was rejected: not-found (key 'home').", scan.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<CommandFailedException>(() => pantry.LaterAsync());
    }

    [Fact]
    public async Task Context_HasKeyPartitionAndTheTimeOfTheQuery()
    {
        await using var cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Pantry>(ring => ring.Partitions = 2));
        await Task.WhenAll("abcdefgh".Select(key => cluster.Client.Pantry($"{key}").AddAsync()));
        await cluster.AdvanceTimeAsync(TimeSpan.FromHours(1));

        // Cluster time is the median of readings that advance in whole milliseconds.
        var precision = TimeSpan.FromMilliseconds(2);
        DateTimeOffset before = cluster.Now - precision;

        var all = await cluster.Client.PantryPartitions().DescribeAsync().ToListAsync();

        Assert.All(all, one => Assert.Equal(one.Key, one.Result.Key));
        Assert.Equal([0, 1], all.Select(one => one.Result.Partition).Distinct().Order());
        Assert.InRange(all[0].Result.Time, before, cluster.Now + precision);
        Assert.InRange((await cluster.Client.Pantry("new").DescribeAsync()).Time, before, cluster.Now + precision);
    }
}
