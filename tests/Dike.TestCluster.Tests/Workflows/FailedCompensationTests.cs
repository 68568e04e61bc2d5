using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class FailedCompensationTests : WorkflowCluster
{
    [Fact]
    public async Task SecondCancel_IsRejected_UnlessItTerminates()
    {
        Outside.Broken.Add("sorry");
        await ThenRunAsync(Purchase.StartBuyAsync(2));
        await ThenRunAsync(Purchase.CancelAsync());

        Assert.Equal("not-compensated", await RejectionAsync(Purchase.CancelAsync()));
        Assert.Single(await OutboxAsync());

        await Purchase.CancelAsync(WorkflowCancelMode.Terminate);
        Assert.Equal((WorkflowPhase.Cancelled, 3), ((await Purchase.StatusAsync()).Phase, await LeftAsync()));
    }

    [SlowTheory]
    [InlineData(Drill.TwoSagas, WorkflowPhase.Cancelled, 2)]
    [InlineData(Drill.Loser, WorkflowPhase.Completed, 1)]
    public async Task OfAHelper_FailsTheInstance_AndARetryFinishesIt(Drill drill, WorkflowPhase end, int sagas)
    {
        Outside.Broken.Add("undo flight");
        await DrillAsync(drill);
        await ThenRunAsync(drill == Drill.Loser ? Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2)) : Exercise.CancelAsync());
        Assert.Contains("effect Undo has failed", (await Exercise.StatusAsync()).Error, StringComparison.Ordinal);

        Outside.Broken.Clear();
        await ThenRunAsync(Exercise.RetryAsync());
        Assert.Equal((end, sagas), ((await Exercise.StatusAsync()).Phase, Outside.Calls.Count(call => call == "undo hotel")));
    }
}
