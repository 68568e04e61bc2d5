using Dike.Testing;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class OutboxDeletionTests
{
    private static readonly DikeCallOptions Old = new() { Ring = "old" };

    private readonly Supplier _supplier = new() { IsDown = true };

    [Fact]
    public async Task Delete_WaitsForMessagesToOtherRings_AndStopsTimers()
    {
        await using DikeTestCluster cluster = await StartAsync();
        await cluster.Client.Depot("a", Old).MoveAsync("far", "b", 2);
        await cluster.Client.Depot("a", Old).DripAsync("Depot");

        await cluster.Client.Admin.Cluster.DeleteRingAsync("old");

        Assert.True(await ExistsLaterAsync(cluster));
        Assert.Matches("dike outbox list", (await cluster.Client.Admin.GetStatusAsync()).SelectMany(node => node.Findings).Single());
        long drips = await cluster.Client.Depot("drip").StockAsync();
        await cluster.Client.Admin.CreateRingAsync("Depot", 1, 3, "far");
        Assert.False(await ExistsLaterAsync(cluster));
        Assert.Equal(2, await cluster.Client.Depot("b", new() { Ring = "far" }).StockAsync());
        Assert.Equal(drips, await cluster.Client.Depot("drip").StockAsync());
    }

    [Theory]
    [InlineData("retry", 1)]
    [InlineData("discard", 0)]
    [InlineData("force", 0)]
    public async Task Delete_WaitsForAnEffect_UntilTheOperatorActs(string action, int sales)
    {
        await using DikeTestCluster cluster = await StartAsync();
        IDikeAdmin admin = cluster.Client.Admin;
        await cluster.Client.Depot("a", Old).OrderAsync(1);
        await admin.Cluster.DeleteRingAsync("old");
        Assert.True(await ExistsLaterAsync(cluster));
        _supplier.IsDown = false;

        await (action switch
        {
            "retry" => admin.RetryAllOutboxEntriesAsync(new(OutboxParts.Effects)),
            "discard" => admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.Effects)),
            _ => admin.Cluster.DeleteRingAsync("old", force: true),
        });

        Assert.False(await ExistsLaterAsync(cluster));
        Assert.Equal(sales, _supplier.Sales.Count);
    }

    internal static async Task<bool> ExistsLaterAsync(DikeTestCluster cluster)
    {
        await SettleAsync(cluster);
        return (await cluster.Client.Admin.GetRoutingTableAsync()).Rings.Any(ring => ring.Name == "old");
    }

    private async Task<DikeTestCluster> StartAsync()
    {
        DikeTestCluster cluster = await _supplier.StartAsync();
        await cluster.Client.Admin.CreateRingAsync("Depot", 2, 3, "old");
        return cluster;
    }
}
