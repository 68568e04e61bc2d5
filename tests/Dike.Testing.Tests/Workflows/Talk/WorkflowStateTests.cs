using Dike.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Workflows.Talk;

public sealed class WorkflowStateTests : BasketCluster
{
    [Fact]
    public async Task QueriesWatchesAndIndexes_SeeTheState_AlsoAfterACancel()
    {
        await Basket.StartFillAsync();
        await using IAsyncEnumerator<BasketView> watch = Basket.WatchStateAsync().GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(["a"], await Cluster.Client.BasketPartitions().ByPhase(BasketPhase.Open).KeysAsync().ToListAsync());

        await Basket.UpdateAsync(new AddItem(7));
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(7, Assert.Single(watch.Current.Items));

        await Basket.CancelAsync();
        Assert.Equal([7], await ItemsAsync());
        Assert.Equal(["a"], await Cluster.Client.BasketPartitions().ByPhase(BasketPhase.Closed).KeysAsync().ToListAsync());
        Assert.Equal(0, await Cluster.Client.BasketPartitions().ByPhase(BasketPhase.Open).CountAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task StateOfAFailure_StaysUntilARetryTakesItBack(bool fromStart)
    {
        IPermit permit = Cluster.Client.Permit("p");
        await permit.StartApplyAsync();
        await Cluster.RunUntilIdleAsync();
        Assert.Equal(WorkflowPhase.Failed, (await permit.StatusAsync()).Phase);
        Assert.Equal(("denied", 1), await permit.StateAsync());

        await Cluster.Client.Gate("gate").OpenAsync();
        await permit.RetryAsync(fromStart);
        Assert.Equal("new 0", await permit.DescribeAsync());

        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));
        await permit.WaitForApplyAsync();
        Assert.Equal(1, await Cluster.Client.PermitPartitions().ByStage("granted").CountAsync());
    }
}
