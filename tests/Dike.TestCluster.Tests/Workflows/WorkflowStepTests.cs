using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class WorkflowStepTests : WorkflowCluster
{
    [SlowFact]
    public async Task Purchase_ShowsWhatItWaitsFor_AndSurvivesItsLeader()
    {
        await ThenRunAsync(Purchase.StartBuyAsync(5));
        WorkflowStatus status = await Purchase.StatusAsync();
        Assert.Equal((WorkflowPhase.Running, "last ones", "signal Approval"), (status.Phase, status.Progress, status.WaitsFor.Single()));

        await Cluster.SnapshotAndRestoreAsync();
        var leader = Cluster.LeaderOf<Purchase>("child");
        await leader.KillAsync();
        await Purchase.SignalAsync(new Approval("ann"));
        await leader.RestartAsync();

        Assert.Equal("charge ann ok", await Purchase.WaitForBuyAsync());
        Assert.Equal(["ask Shelf.Reserve 'pens'", "signal Approval", "effect Charge"], (await Purchase.StepsAsync()).Select(step => step.Name));
        Assert.All(await Purchase.StepsAsync(), step => Assert.Equal(WorkflowStepOutcome.Succeeded, step.Outcome));
        Assert.Equal(0, await LeftAsync());
    }

    [SlowFact]
    public async Task MonthWithoutASignal_Compensates_AndTheInstanceExpires()
    {
        await ThenRunAsync(Purchase.StartBuyAsync(2));
        await ThenRunAsync(Cluster.AdvanceTimeAsync(TimeSpan.FromDays(29)));
        Assert.Equal(3, await LeftAsync());

        await ThenRunAsync(Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2)));
        Assert.Equal((null, 5), (await Purchase.WaitForBuyAsync(), await LeftAsync()));

        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(91));
        Assert.Equal(0, await Cluster.Client.PurchasePartitions().CountAsync());
        Assert.Equal(WorkflowPhase.NotStarted, (await Assert.ThrowsAsync<WorkflowFailedException>(() => Purchase.WaitForBuyAsync())).Status.Phase);
    }

    [Fact]
    public async Task EarlySignal_IsKept_AndLateCallsAreRejected()
    {
        Assert.Equal("not-started", await RejectionAsync(Purchase.CancelAsync()));
        await BuyApprovedAsync();

        Assert.Equal(["charge ann"], Outside.Calls);
        Assert.Equal("already-started", await RejectionAsync(Purchase.StartBuyAsync(1)));
        Assert.Equal("ended", await RejectionAsync(Purchase.SignalAsync(new Approval("bob"))));
        Assert.Equal("ended", await RejectionAsync(Purchase.CancelAsync()));
        Assert.Equal("not-failed", await RejectionAsync(Purchase.RetryAsync()));
    }

    [Fact]
    public async Task Message_StartsAWorkflow()
    {
        await ThenRunAsync(Cluster.Client.Shelf("pens").SellAsync("child"));

        Assert.Equal(0, await LeftAsync());
    }

    [Fact]
    public async Task WhenAll_RunsHelpersSideBySide()
    {
        Outside.Down.Add("a1");
        Assert.Equal(["effect Call"], (await DrillAsync(Drill.Parallel)).WaitsFor);
        Outside.Down.Clear();
        await Cluster.RunUntilIdleAsync();

        Assert.Equal("a2 ok, b2 ok", await Exercise.WaitForRunAsync());
        Assert.Equal(["b1", "b2", "a1", "a2"], Outside.Calls);
    }

    [SlowFact]
    public async Task WhenAny_LosersSwallowNoSignal()
    {
        await DrillAsync(Drill.Race);
        await Exercise.SignalAsync(new Note([]));
        await Exercise.SignalAsync(new Approval("a"));
        await Exercise.SignalAsync(new Approval("b"));
        await Exercise.SignalAsync(new Note([]));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));

        Assert.Equal("-ab-", await Exercise.WaitForRunAsync());
    }

    [Fact]
    public async Task HelperThatLostARace_CompensatesBeforeTheEnd()
    {
        await DrillAsync(Drill.Loser);
        await ThenRunAsync(Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2)));

        Assert.Equal("late", await Exercise.WaitForRunAsync());
        Assert.Equal(["hotel", "flight", "undo flight", "undo hotel"], Outside.Calls);
    }

    [Fact]
    public async Task TimeAndChance_AreTheSameInEveryReplay_AndDifferBetweenKeys()
    {
        await DrillAsync(Drill.Chance);
        await ThenRunAsync(Cluster.Client.Exercise("other").StartRunAsync(Drill.Chance));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));

        Assert.Equal(Outside.Calls[0], await Exercise.WaitForRunAsync());
        Assert.Empty(Outside.Calls[0].Split(' ').Intersect(Outside.Calls[1].Split(' ')));
    }

    [Fact]
    public async Task StartOver_CarriesUnreadSignals_AndReplaysGetUnchangedObjects()
    {
        IDiary diary = Cluster.Client.Diary("d");
        await diary.StartKeepAsync(["first"]);
        await diary.SignalAsync(new Note(["a"]));
        await diary.SignalAsync(new Note(["b", "c"]));
        await diary.SignalAsync(new Note(["d", "e", "f"]));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(4));

        Assert.Equal((WorkflowPhase.Completed, 2), ((await diary.StatusAsync()).Phase, (await diary.StepsAsync()).Length));
        Assert.Equal(7, await diary.WaitForKeepAsync());
    }

    [Fact]
    public async Task Child_GivesItsValueToItsOneParent()
    {
        Assert.Equal(["workflow Purchase 'child'"], (await DrillAsync(Drill.Child)).WaitsFor);
        IExercise second = Cluster.Client.Exercise("second");
        await ThenRunAsync(second.StartRunAsync(Drill.Child));
        await ThenRunAsync(Purchase.SignalAsync(new Approval("ann")));

        Assert.Equal("charge ann ok", await Exercise.WaitForRunAsync());
        Assert.Contains("already-started", (await second.StatusAsync()).Error, StringComparison.Ordinal);
    }
}
