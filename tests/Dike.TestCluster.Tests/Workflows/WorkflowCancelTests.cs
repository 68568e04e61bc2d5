using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class WorkflowCancelTests : WorkflowCluster
{
    [SlowFact]
    public async Task AtAWait_Compensates_AndASecondCancelChangesNothing()
    {
        Outside.Down.Add("sorry");
        await ThenRunAsync(Purchase.StartBuyAsync(2));
        await ThenRunAsync(Purchase.CancelAsync());
        await Purchase.CancelAsync();
        await Purchase.CancelAsync(WorkflowCancelMode.Abandon);
        Outside.Down.Clear();
        await Cluster.RunUntilIdleAsync();

        Assert.Equal((WorkflowPhase.Cancelled, 5), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
        Assert.Equal(["sorry"], Outside.Calls);
    }

    [Fact]
    public async Task BeforeTheFirstReply_ReleasesWhatThatReserved()
    {
        await ThenRunAsync(Cluster.Client.TransactAsync(all =>
        {
            all.Purchase("child").StartBuy(2);
            all.Purchase("child").Cancel();
        }));

        Assert.Equal((WorkflowPhase.Cancelled, 5), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
    }

    [SlowFact]
    public async Task DuringACharge_WaitsForIt()
    {
        Outside.Hold("charge ann");
        await BuyApprovedAsync();
        await ThenRunAsync(Purchase.CancelAsync());
        Outside.Release("charge ann");
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(("charge ann ok", 3), (await Purchase.WaitForBuyAsync(), await LeftAsync()));
    }

    [SlowFact]
    public async Task Abandon_GivesUpAHangingCall_AndCompensates()
    {
        Outside.Hold("charge ann");
        await BuyApprovedAsync();
        await Purchase.CancelAsync();
        await ThenRunAsync(Purchase.CancelAsync(WorkflowCancelMode.Abandon));

        Assert.Equal((WorkflowPhase.Cancelled, 5), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task Terminate_RunsNoCode()
    {
        Outside.Down.Add("charge ann");
        await BuyApprovedAsync();
        await ThenRunAsync(Purchase.CancelAsync(WorkflowCancelMode.Terminate));

        Assert.Equal((WorkflowPhase.Cancelled, 3), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
        Assert.Empty(await OutboxAsync());
    }

    [SlowFact]
    public async Task DuringAFinally_SkipsNoCompensation()
    {
        Outside.Broken.Add("charge ann");
        Outside.Down.Add("sorry");
        await BuyApprovedAsync();
        await Purchase.CancelAsync();
        Outside.Down.Clear();
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(5, await LeftAsync());
    }

    [SlowFact]
    public async Task BetweenCalls_StartsNoFurtherOne()
    {
        Outside.Hold("hotel");
        await DrillAsync(Drill.Saga);
        await Exercise.CancelAsync();
        Outside.Release("hotel");
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(["hotel", "undo hotel"], Outside.Calls);
    }

    [SlowFact]
    public async Task OfParallelHelpers_StopsAll()
    {
        Outside.Hold("a1");
        Outside.Hold("b1");
        await DrillAsync(Drill.Parallel);
        await Exercise.CancelAsync();
        Outside.Release("a1");
        await ThenRunAsync(Task.CompletedTask);
        Outside.Release("b1");
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(["a1", "b1"], Outside.Calls);
        Assert.Equal(WorkflowPhase.Cancelled, (await Exercise.StatusAsync()).Phase);
    }

    [Fact]
    public async Task OfACallThatAHelperWraps_IsNotTakenForCompensation()
    {
        Outside.Down.Add("a");
        await DrillAsync(Drill.Wrapped);
        await Exercise.CancelAsync(WorkflowCancelMode.Abandon);

        Assert.Equal(WorkflowPhase.Cancelled, (await Exercise.StatusAsync()).Phase);
    }

    [Fact]
    public async Task OfARace_IsNoWin()
    {
        await DrillAsync(Drill.Race);
        await Exercise.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Assert.ThrowsAsync<WorkflowFailedException>(() => Exercise.WaitForRunAsync())).Status.Phase);
    }

    [Fact]
    public async Task OfAParent_ReachesItsChild()
    {
        await DrillAsync(Drill.Child);
        await ThenRunAsync(Exercise.CancelAsync());

        Assert.Equal((WorkflowPhase.Cancelled, 5), ((await Exercise.StatusAsync()).Phase, await LeftAsync()));
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task PastThePointOfNoReturn_ComesTooLate()
    {
        await DrillAsync(Drill.PointOfNoReturn);
        await Exercise.CancelAsync();
        await ThenRunAsync(Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2)));

        Assert.Equal("ship ok", await Exercise.WaitForRunAsync());
    }
}
