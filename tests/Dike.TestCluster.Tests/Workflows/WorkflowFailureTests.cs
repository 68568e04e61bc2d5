using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class WorkflowFailureTests : WorkflowCluster
{
    [Fact]
    public async Task Exception_ShowsInTheStatusAndAsADeadLetter_UntilACancel()
    {
        Assert.Equal("InvalidOperationException: oops ok", (await DrillAsync(Drill.Bug)).Error);
        Assert.Equal("cannot-resume", await RejectionAsync(Exercise.RetryAsync()));
        Assert.Contains("oops ok", Assert.Single(await OutboxAsync()).ToString(), StringComparison.Ordinal);

        await Exercise.CancelAsync();
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task Retry_RepeatsOnlyTheFailedSteps_UnderTheirIds()
    {
        Outside.Broken.UnionWith(["a2", "b1"]);
        Assert.Contains("effect Call has failed", (await DrillAsync(Drill.Parallel)).Error, StringComparison.Ordinal);
        Outside.Broken.Clear();
        await ThenRunAsync(Exercise.RetryAsync());

        Assert.Equal("a2 ok, b2 ok", await Exercise.WaitForRunAsync());
        Assert.Equal(["a1", "a2", "b1", "b2"], Outside.Calls.Order(StringComparer.Ordinal));
        Assert.Equal(2, Outside.Declined.Count(Outside.HasServed));
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task Retry_AfterCompensation_IsOnlyFromTheStart()
    {
        Outside.Broken.Add("charge ann");
        await BuyApprovedAsync();
        Assert.Equal(("cannot-resume", 5), (await RejectionAsync(Purchase.RetryAsync()), await LeftAsync()));

        await Purchase.SignalAsync(new Approval("bob"));
        await ThenRunAsync(Purchase.RetryAsync(fromStart: true));
        Assert.Equal(("charge bob ok", 3), (await Purchase.WaitForBuyAsync(), await LeftAsync()));
    }

    [Fact]
    public async Task Retry_FinishesCompensationThatHasFailed()
    {
        Outside.Broken.Add("sorry");
        await ThenRunAsync(Purchase.StartBuyAsync(2));
        await ThenRunAsync(Purchase.CancelAsync());
        Outside.Broken.Clear();
        await ThenRunAsync(Purchase.RetryAsync());

        Assert.Equal((WorkflowPhase.Cancelled, 5), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
    }

    [Fact]
    public async Task Retry_OfAParent_WaitsForTheSameChild()
    {
        await ThenRunAsync(Cluster.Client.Purchase("hoarder").StartBuyAsync(5));
        Assert.Contains("sold-out", (await DrillAsync(Drill.Child)).Error, StringComparison.Ordinal);
        await ThenRunAsync(Cluster.Client.Purchase("hoarder").CancelAsync());

        await Purchase.RetryAsync();
        await ThenRunAsync(Exercise.RetryAsync());
        await ThenRunAsync(Purchase.SignalAsync(new Approval("ann")));
        Assert.Equal(("charge ann ok", 3), (await Exercise.WaitForRunAsync(), await LeftAsync()));
    }

    [Fact]
    public async Task ParentThatCompensates_EndsItsFailedChild_AndCanUseItsKeyAgain()
    {
        await ThenRunAsync(Cluster.Client.Purchase("hoarder").StartBuyAsync(5));
        await DrillAsync(Drill.GuardedChild);
        await ThenRunAsync(Cluster.Client.Purchase("hoarder").CancelAsync());
        Assert.Equal("not-failed", await RejectionAsync(Purchase.RetryAsync()));

        await ThenRunAsync(Exercise.RetryAsync(fromStart: true));
        await ThenRunAsync(Purchase.SignalAsync(new Approval("ann")));
        Assert.Equal(("charge ann ok", 3), (await Exercise.WaitForRunAsync(), await LeftAsync()));
    }

    [Fact]
    public async Task RetryFromTheStart_DropsNoFailedCompensation()
    {
        Outside.Broken.UnionWith(["charge ann", "sorry"]);
        await BuyApprovedAsync();

        Assert.Equal("not-compensated", await RejectionAsync(Purchase.RetryAsync(fromStart: true)));
    }

    [Fact]
    public async Task TooManySteps_Compensate_AndNameTheWayOut()
    {
        Assert.Contains("StartOver", (await DrillAsync(Drill.Endless)).Error, StringComparison.Ordinal);
        Assert.Equal(["undo all"], Outside.Calls);
    }

    [Fact]
    public async Task NullArgument_FailsItsStep()
    {
        Assert.Contains("It did not run", (await DrillAsync(Drill.NullArgument)).Error, StringComparison.Ordinal);
        Assert.Empty(Outside.Calls);
    }

    [Fact]
    public async Task ForeignAwait_FailsTheInstance()
    {
        WorkflowStatus status = await DrillAsync(Drill.ForeignAwait);

        Assert.Contains("can await only a WorkflowTask", status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task FailureThatNobodyAwaits_IsADeadLetter()
    {
        Outside.Broken.Add("a");

        Assert.Equal(WorkflowPhase.Completed, (await DrillAsync(Drill.Unawaited)).Phase);
        Assert.Contains("declined", Assert.Single(await OutboxAsync()).ToString(), StringComparison.Ordinal);
    }
}
