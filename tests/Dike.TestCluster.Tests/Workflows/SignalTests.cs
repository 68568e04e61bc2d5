using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class SignalTests : WorkflowCluster
{
    [Fact]
    public async Task SignalDuringTheLastStep_ShowsInTheStatus()
    {
        Outside.Down.Add("charge ann");
        await BuyApprovedAsync();
        await Purchase.SignalAsync(new Approval("bob"));
        Outside.Down.Clear();
        await Cluster.RunUntilIdleAsync();

        WorkflowStatus status = await Purchase.StatusAsync();
        Assert.Equal((WorkflowPhase.Completed, "It has ended with 1 unread signal Approval."), (status.Phase, status.Error));
        Assert.Equal(status.Error, (await Purchase.StepsAsync())[^1].Error);
    }

    [Fact]
    public async Task SignalAfterKeepFor_ExpiresWithItsKey_AndApprovesNothing()
    {
        await BuyApprovedAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(91));
        await Purchase.SignalAsync(new Approval("late"));
        await ThenRunAsync(Cluster.AdvanceTimeAsync(TimeSpan.FromHours(25)));

        Assert.Equal(0, await Cluster.Client.PurchasePartitions().CountAsync());
        Assert.Contains("signal-expired", Assert.Single(await OutboxAsync()).LastError, StringComparison.Ordinal);
        await ThenRunAsync(Purchase.StartBuyAsync(1));
        Assert.Equal(["signal Approval"], (await Purchase.StatusAsync()).WaitsFor);
    }

    [Fact]
    public async Task EarlySignals_ExpireOneByOne()
    {
        await Purchase.SignalAsync(new Approval("stale"));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(20));
        await Purchase.SignalAsync(new Approval("fresh"));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(20));
        await Purchase.StartBuyAsync(1);

        Assert.Equal("charge fresh ok", await Purchase.WaitForBuyAsync());
    }
}
