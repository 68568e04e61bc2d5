using Dike.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Workflows.Talk;

public sealed class WorkflowUpdateTests : BasketCluster
{
    /// <summary>A test cluster waits for a deferred reply in real time, so a call that is to time out gets a short timeout.</summary>
    private static readonly DikeCallOptions ShortCall = new() { IdempotencyKey = "once", Timeout = TimeSpan.FromSeconds(2) };

    [Fact]
    public async Task Update_IsAnswered_AtOnceOrAfterSteps()
    {
        Assert.Equal("not-started", await RejectionAsync(Basket.UpdateAsync(new AddItem(1))));
        Assert.Equal(0, await Cluster.Client.BasketPartitions().CountAsync());
        await Basket.StartFillAsync();

        Assert.Equal([1], await Basket.UpdateAsync(new AddItem(1)));
        Assert.Equal([1, 2], await Basket.UpdateAsync(new AddItem(2, Handling.AfterStep)));
        Assert.Equal([1], await Basket.UpdateAsync(new AddItem(3, Handling.ChangeReply)));
        Assert.Equal(["update AddItem"], (await Basket.StatusAsync()).WaitsFor);
    }

    [SlowTheory]
    [InlineData(101, "full")]
    [InlineData(0, "invalid")]
    public async Task RefusedUpdate_LeavesNoTrace_AndDoesNotExtendTheWait(int count, string code)
    {
        await Basket.StartFillAsync();
        WorkflowStatus before = await Basket.StatusAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(20));

        Assert.Equal(code, await RejectionAsync(Basket.UpdateAsync(new AddItem(count))));

        Assert.Equal(before.ChangedAt, (await Basket.StatusAsync()).ChangedAt);
        Assert.Single(await Basket.StepsAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(5));
        Assert.Equal(0, await Basket.WaitForFillAsync());
    }

    [Fact]
    public async Task UpdatesWhileBusy_WaitInOrder_AndAreValidatedInTheirTurn_AcrossAFailover()
    {
        await Basket.StartFillAsync();
        Task<List<int>> first = await SendAsync(60, Handling.AfterTick);
        Task<List<int>> second = await SendAsync(30);
        Task<List<int>> third = await SendAsync(20);
        Task<List<int>> fourth = await SendAsync(10, Handling.AfterStep);
        DikeTestNode leader = Cluster.LeaderOf<Basket>("a");
        await leader.KillAsync();
        await Basket.SignalAsync(new Tick());
        await leader.RestartAsync();

        Assert.Equal([60], await first);
        Assert.Equal([60, 30], await second);
        Assert.Equal("full", await RejectionAsync(third));
        Assert.Equal([60, 30, 10], await fourth);
        Assert.Equal(4, (await Basket.StepsAsync()).Count(step => step.Name == "update AddItem"));
    }

    [Fact]
    public async Task RejectByTheWorkflow_KeepsWhatItHasDone()
    {
        await Basket.StartFillAsync();

        Task call = Basket.UpdateAsync(new AddItem(5, Handling.Reject));
        CommandRejectedException error = await Assert.ThrowsAsync<CommandRejectedException>(() => call);

        Assert.Equal("noted", error.RejectionCode);
        Assert.Contains("5 was noted.", error.Message, StringComparison.Ordinal);
        Assert.Equal([5], await ItemsAsync());
    }

    [Fact]
    public async Task End_AnswersEveryCaller()
    {
        await Basket.StartFillAsync();
        Task<List<int>> ignored = await SendAsync(1, Handling.Ignore);

        Assert.Equal("unanswered", await RejectionAsync(Basket.UpdateAsync(new AddItem(2, Handling.End))));

        Assert.Equal("unanswered", await RejectionAsync(ignored));
        Assert.Equal(3, await Basket.WaitForFillAsync());
        Assert.Equal("ended", await RejectionAsync(Basket.UpdateAsync(new AddItem(1))));
    }

    [Theory]
    [InlineData(WorkflowCancelMode.Wait)]
    [InlineData(WorkflowCancelMode.Terminate)]
    [InlineData(null)]
    public async Task CancelOrForget_TellsTakenUpdatesFromWaitingOnes(WorkflowCancelMode? mode)
    {
        await Basket.StartFillAsync();
        Task<List<int>> taken = await SendAsync(1, Handling.AfterTick);
        Task<List<int>> waiting = await SendAsync(2);

        await (mode is null ? Basket.DropAsync() : Basket.CancelAsync(mode.Value));

        Assert.Equal(("unanswered", "ended"), (await RejectionAsync(taken), await RejectionAsync(waiting)));
        Assert.Null((await Basket.StatusAsync()).Error);
        await Basket.StartFillAsync();
        Assert.Equal([3], await Basket.UpdateAsync(new AddItem(3)));
    }

    [Fact]
    public async Task Failure_RefusesWaitingUpdates_AndARetryAnswersTheTakenOne()
    {
        await Basket.StartFillAsync();
        Task<List<int>> taken = await SendAsync(1, Handling.Fail);
        Task<List<int>> waiting = await SendAsync(2);
        await Basket.SignalAsync(new Tick());

        Assert.Equal("failed", await RejectionAsync(waiting));
        Assert.Equal("failed", await RejectionAsync(Basket.UpdateAsync(new AddItem(3))));
        await Cluster.Client.Gate("gate").OpenAsync();
        await Basket.RetryAsync();
        Assert.Equal([1], await taken);
        Assert.Equal([1, 4], await Basket.UpdateAsync(new AddItem(4)));
    }

    [SlowFact]
    public async Task UpdateThatAFailureHoldsUp_HasAnUnknownOutcome_AndItsKeyGetsTheAnswer()
    {
        await Basket.StartFillAsync();
        await Basket.SignalAsync(new Tick());
        IBasket once = Cluster.Client.Basket("a", ShortCall);

        DikeException timeout = await Assert.ThrowsAnyAsync<DikeException>(() => once.UpdateAsync(new AddItem(4, Handling.Fail)));

        Assert.Equal(WorkflowPhase.Failed, (await Basket.StatusAsync()).Phase);
        Assert.DoesNotContain(timeout.Outcome, (Outcome[])[Outcome.Refused, Outcome.NotApplied]);
        await Cluster.Client.Gate("gate").OpenAsync();
        await Basket.RetryAsync();
        Assert.Equal([4], await once.UpdateAsync(new AddItem(4, Handling.Fail)));
        Assert.Equal([4], await ItemsAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("cancel")]
    [InlineData("forget")]
    [InlineData("restart")]
    public async Task UpdateThatAFailureHoldsUp_IsUnanswered_OnceNoRetryCanContinueIt(string end)
    {
        await Basket.StartFillAsync();
        Task<List<int>> taken = await SendAsync(1, Handling.Fail);
        await Basket.SignalAsync(new Tick());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        Assert.Equal((WorkflowPhase.Failed, false), ((await Basket.StatusAsync()).Phase, taken.IsCompleted));

        await (end == "cancel" ? Basket.CancelAsync() : end == "forget" ? Basket.DropAsync() : Basket.RetryAsync(fromStart: true));

        Assert.Equal("unanswered", await RejectionAsync(taken));
    }

    [Fact]
    public async Task StartOver_KeepsTheStateAndWaitingUpdates()
    {
        await Basket.StartFillAsync();
        Task<List<int>> taken = await SendAsync(1, Handling.StartOver);
        Task<List<int>> refused = await SendAsync(Talk.Basket.Limit);
        Task<List<int>> waiting = await SendAsync(2);
        await Basket.SignalAsync(new Tick());

        Assert.Equal(("unanswered", "full"), (await RejectionAsync(taken), await RejectionAsync(refused)));
        Assert.Equal([1, 2], await waiting);
        Assert.Equal([1, 2, 3], await Basket.UpdateAsync(new AddItem(3)));
    }

    [SlowFact]
    public async Task CallerThatTimesOut_GetsTheAnswerWithItsIdempotencyKey()
    {
        await Basket.StartFillAsync();
        IBasket once = Cluster.Client.Basket("a", ShortCall);
        await Assert.ThrowsAnyAsync<DikeException>(() => once.UpdateAsync(new AddItem(1, Handling.AfterTick)));
        await Basket.SignalAsync(new Tick());
        await Basket.UpdateAsync(new AddItem(2));

        Assert.Equal([1], await once.UpdateAsync(new AddItem(1, Handling.AfterTick)));
        Assert.Equal([1, 2], await ItemsAsync());
    }

    [SlowFact]
    public async Task LongInstance_AnswersAlike_FromASuspendedRun()
    {
        await Basket.StartFillAsync();
        for (int count = 1; count <= 40; count++)
        {
            Assert.Equal(count, (await Basket.UpdateAsync(new AddItem(1, count % 3 == 0 ? Handling.AfterStep : Handling.Now))).Count);
            if (count % 7 == 0)
            {
                Assert.Equal("full", await RejectionAsync(Basket.UpdateAsync(new AddItem(Talk.Basket.Limit))));
            }
        }
    }
}
