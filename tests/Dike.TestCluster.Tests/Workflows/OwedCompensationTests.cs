using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>Ann's workflow has taken 30, which its <c>finally</c> pays back.</summary>
public sealed class OwedCompensationTests : OwedWorkCluster
{
    private ILoan Ann => Client.Loan("ann");

    [Theory]
    [InlineData(Deletion.Forget)]
    [InlineData(Deletion.Erase)]
    public async Task Deletion_IsRejected_UntilTheCompensationHasRun(Deletion deletion)
    {
        await StartAsync(nodes: 3);
        await RunAsync(Bug.None);

        await AssertOwesAsync("its running workflow", Ann.DeleteAsync(deletion));
        await AssertOwesAsync("its running workflow", Ann.CancelAndDeleteAsync(WorkflowCancelMode.Wait, deletion));
        Assert.False((await Ann.StatusAsync()).IsCancelRequested);
        await Ann.CancelAsync();
        await PassAsync(1);
        await Ann.DeleteAsync(deletion);

        Assert.Equal((WorkflowPhase.NotStarted, 0), (await PhaseAsync(), await CentsAsync()));
    }

    [Theory]
    [InlineData(Deletion.ForgetAndDrop, null)]
    [InlineData(Deletion.EraseAndDrop, null)]
    [InlineData(Deletion.Forget, 8)]
    public async Task Deletion_ThatMeansIt_DropsTheInstanceAtOnce(Deletion deletion, int? level)
    {
        await StartAsync(level: level);
        await RunAsync(Bug.None);

        await Ann.DeleteAsync(deletion);
        await PassAsync(61);

        Assert.Equal((WorkflowPhase.NotStarted, -30), (await PhaseAsync(), await CentsAsync()));
    }

    [Fact]
    public async Task Erasure_IsRejected_WhileItWouldDropASignal()
    {
        await StartAsync();
        await Ann.SignalAsync(new Coin(1));
        await AssertOwesAsync("signals", Ann.DeleteAsync(Deletion.Erase));
        await RunAsync(Bug.None);
        await AssertOwesAsync("signals", Ann.CancelAndDeleteAsync(WorkflowCancelMode.Terminate, Deletion.Erase));

        await Ann.CancelAndDeleteAsync(WorkflowCancelMode.Terminate, Deletion.Forget);

        Assert.StartsWith("signal-unread", Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drop_ThatStartsAStep_LeavesAnExistingKeyAsItWas()
    {
        await StartAsync();
        await Ann.TipLaterAsync();

        await Assert.ThrowsAsync<CommandFailedException>(() => Ann.StartAndDropAsync());

        Assert.Equal(WorkflowPhase.NotStarted, await PhaseAsync());
    }

    [Fact]
    public async Task KeepFor_WaitsForATimerOfTheKey()
    {
        await StartAsync();
        await RunAsync(Bug.None);
        await Ann.TipLaterAsync();

        await PassAsync(71 * 60);
        Assert.Equal(WorkflowPhase.Completed, await PhaseAsync());
        await PassAsync(3 * 60);

        Assert.Equal((WorkflowPhase.NotStarted, 5), (await PhaseAsync(), await CentsAsync()));
        Assert.Empty(await DeadLettersAsync());
    }

    [Theory]
    [InlineData(Bug.InTheFinally)]
    [InlineData(Bug.InTheFinallyAfterAStep)]
    [InlineData(Bug.InTheFinallyAfterFail)]
    [InlineData(Bug.InAHelperOfTheFinally)]
    [InlineData(Bug.InASaga)]
    public async Task BugBeforeTheRefund_LeavesTheCompensationOpen(Bug bug)
    {
        await StartAsync();
        await RunAsync(bug);

        Assert.Matches("^InvalidOperationException: bug.*compensation is open", (await Ann.StatusAsync()).Error);
        Assert.Equal("not-compensated", (await Assert.ThrowsAsync<CommandRejectedException>(() => Ann.CancelAsync())).RejectionCode);
        await AssertOwesAsync("its failed workflow", Ann.DeleteAsync(Deletion.Forget));
        Assert.Equal((-30, 1), (await CentsAsync(), (await DeadLettersAsync()).Length));
    }

    [Theory]
    [InlineData(Bug.InTheTry, null, 0)]
    [InlineData(Bug.NoneButAFailedStep, null, 0)]
    [InlineData(Bug.NoneButAWrappedFailure, null, 0)]
    [InlineData(Bug.InTheFinally, 8, -30)]
    public async Task FailureWithNothingOpen_EndsOnACancel(Bug bug, int? level, int cents)
    {
        await StartAsync(level: level);
        await RunAsync(bug);
        Assert.Equal(WorkflowPhase.Failed, await PhaseAsync());

        await Ann.CancelAsync();

        Assert.Equal((WorkflowPhase.Cancelled, cents), (await PhaseAsync(), await CentsAsync()));
    }

    private async Task RunAsync(Bug bug)
    {
        await Ann.StartRunAsync(bug);
        await PassAsync(1);
    }

    private async Task<WorkflowPhase> PhaseAsync() => (await Ann.StatusAsync()).Phase;
}
