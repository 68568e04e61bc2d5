namespace Dike.TestCluster.Tests.Workflows;

/// <summary>Deletions of a key that has timers, requests, effects or dead letters.</summary>
public sealed class OwedWorkTests : OwedWorkCluster
{
    private const string Timer = "the timer PayBack";
    private const string Reply = "the reply or result that Answered waits for";

    private IPledge Ann => Client.Pledge("ann");

    [Theory]
    [InlineData(Debt.Timer, Deletion.Forget, Timer)]
    [InlineData(Debt.Timer, Deletion.Erase, Timer)]
    [InlineData(Debt.Request, Deletion.Forget, Reply)]
    [InlineData(Debt.Request, Deletion.Erase, Reply)]
    [InlineData(Debt.Effect, Deletion.Erase, "the effect Refund")]
    public async Task Deletion_IsRejectedOnEveryPath_UnlessTheWorkIsCancelled(Debt debt, Deletion deletion, string work)
    {
        await StartAsync(nodes: debt == Debt.Timer ? 3 : 1);
        await Client.Admin.PauseEffectsAsync();

        await AssertOwesAsync(work, Ann.RunAsync(debt, waives: false, deletion));
        await AssertOwesAsync(work, TransactAsync(waives: false));
        await Ann.RunAsync(debt, waives: true, deletion);
        await TransactAsync(waives: true);
        await Ann.OweAsync(debt);
        await AssertOwesAsync(work, Ann.DeleteAsync(deletion));
        await AssertOwesAsync(work, Ann.RunAsync(Debt.None, waives: false, deletion));
        Assert.Equal((1, 1), (await Ann.UsesAsync(), await CentsAsync()));

        await Ann.OweAndDeleteAsync(Debt.None, waives: true, deletion);
        Assert.Equal(0, await Ann.UsesAsync());

        // The other machine is in another log, so the parts are prepared.
        Task TransactAsync(bool waives) => Client.TransactAsync(parts =>
        {
            parts.Cashbox("ann").Add(1);
            parts.Pledge("ann").Owe(debt);
            if (waives)
            {
                parts.Pledge("ann").Waive();
            }

            parts.Pledge("ann").Delete(deletion);
        });
    }

    [Theory]
    [InlineData(Debt.Timer, Timer)]
    [InlineData(Debt.Request, Reply)]
    public async Task WorkOfTheDeletingCommand_IsOwedToo(Debt debt, string work)
    {
        await StartAsync();

        await AssertOwesAsync(work, Ann.OweAndDeleteAsync(debt, waives: false, Deletion.Forget));
        await Ann.OweAndDeleteAsync(debt, waives: true, Deletion.Forget);
    }

    [Theory]
    [InlineData(Debt.Message, Deletion.Erase, 30)]
    [InlineData(Debt.Schedule, Deletion.Forget, 0)]
    [InlineData(Debt.Timer, Deletion.ForgetAndDrop, 0)]
    [InlineData(Debt.Timer, Deletion.EraseAndDrop, 0)]
    [InlineData(Debt.Effect, Deletion.EraseAndDrop, 0)]
    public async Task Deletion_Succeeds_IfNothingIsLost_OrThatIsMeant(Debt debt, Deletion deletion, int cents)
    {
        await StartAsync();

        await Ann.RunAsync(debt, waives: false, deletion);
        await PassAsync(121);

        Assert.Equal((0, cents), (await Ann.UsesAsync(), await CentsAsync()));
        Assert.Empty((await Client.Admin.GetOutboxAsync()).Entries);
    }

    [Fact]
    public async Task TimerOfTheDeletingCommand_IsNotOwed()
    {
        await StartAsync();
        await Ann.OweAsync(Debt.None);
        await Ann.CloseLaterAsync();

        await Ann.CloseAsync();

        Assert.Equal(0, await Ann.UsesAsync());
    }

    [Fact]
    public async Task FailedTimer_IsOwed_UntilItIsDiscarded()
    {
        await StartAsync();
        await Ann.OweAsync(Debt.Timer);
        await Ann.BreakAsync();
        await PassAsync(121);

        await AssertOwesAsync("a dead letter of PayBack", Ann.CloseAsync());

        await Client.Admin.DiscardOutboxEntryAsync(Assert.Single(await DeadLettersAsync()).Id);
        await Ann.CloseAsync();
    }

    [Fact]
    public async Task ResultForAForgottenKey_StaysADeadLetter_WhichOnlyADropErases()
    {
        await StartAsync();
        await Ann.OweAndDeleteAsync(Debt.Effect, waives: false, Deletion.Forget);
        await PassAsync(1);
        await Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await PassAsync(1);
        Assert.StartsWith("key-deleted", Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);
        Assert.Equal(0, await CentsAsync());

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => Ann.DeleteAsync(Deletion.Erase));
        await Ann.DeleteAsync(Deletion.EraseAndDrop);

        Assert.Equal("dead-letters", refusal.RejectionCode);
        Assert.Empty(await DeadLettersAsync());
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("message")]
    [InlineData("procedure")]
    public async Task DeletionWithoutACaller_BecomesADeadLetter_WhichARetryFinishes(string way)
    {
        await StartAsync();
        await Ann.OweAsync(Debt.Timer);
        await (way == "timer" ? Ann.CloseLaterAsync() : way == "message" ? Ann.CloseByMessageAsync() : Ann.CloseByProcedureLaterAsync());
        await PassAsync(121);
        Assert.Contains("owed-work", Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);
        Assert.Equal((1, 30), (await Ann.UsesAsync(), await CentsAsync()));

        await Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await PassAsync(1);

        Assert.Equal(0, await Ann.UsesAsync());
        Assert.Empty(await DeadLettersAsync());
    }

    [Theory]
    [InlineData(Debt.Timer, null, 30)]
    [InlineData(Debt.Timer, 8, 0)]
    [InlineData(Debt.Schedule, null, 0)]
    public async Task Expiry_WaitsForASingleTimer(Debt debt, int? level, int cents)
    {
        await StartAsync(level: level);
        await Ann.OweAsync(debt);

        await PassAsync(119);
        Assert.Equal(cents > 0, await Ann.UsesAsync() > 0);
        await PassAsync(32);

        Assert.Equal((0, cents), (await Ann.UsesAsync(), await CentsAsync()));
    }

    [Fact]
    public async Task Expiry_FollowsOnePeriodAfterTheTimerIsCancelled()
    {
        await StartAsync();
        await Ann.OweAsync(Debt.Timer);
        await PassAsync(40);

        await Ann.WaiveAsync();
        await PassAsync(31);

        Assert.Equal(0, await Ann.UsesAsync());
    }

    [Fact]
    public async Task OnExpiry_ThatSetsATimer_KeepsItsKey_AndLeavesADeadLetter()
    {
        await StartAsync();
        await Ann.BequeathAsync(Debt.Timer);

        await PassAsync(31);

        Assert.Equal(1, await Ann.UsesAsync());
        Assert.Contains(Timer, Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Debt.Timer)]
    [InlineData(Debt.Effect)]
    public async Task AtLevel8_ForgetDropsTheWork(Debt debt)
    {
        await StartAsync(level: 8);

        await Ann.RunAsync(debt, waives: false, Deletion.Forget);
        await PassAsync(121);

        Assert.Equal((0, 0), (await CentsAsync(), (await DeadLettersAsync()).Length));
    }
}
