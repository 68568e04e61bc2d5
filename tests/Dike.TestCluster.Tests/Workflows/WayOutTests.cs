using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>Each test follows the advice of a message.</summary>
public sealed class WayOutTests : JobCluster
{
    [Fact]
    public async Task ForwardStep_ThatCompensationAlsoUses_CanBeCancelled()
    {
        await ThenWaitAsync(Job.StartRunAsync(Plot.PayBack));
        Assert.Contains("Cancel it.", await AdviceAsync(Job), StringComparison.Ordinal);
        Assert.EndsWith("Cancel it.", await RejectionAsync(Job.RetryAsync()), StringComparison.Ordinal);

        await Job.CancelAsync();
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Job.StatusAsync()).Phase, await Cluster.Client.Purse("source").BalanceAsync()));
    }

    [Theory]
    [InlineData(true, WorkflowPhase.Cancelled, "release")]
    [InlineData(false, WorkflowPhase.Completed, "charge release")]
    public async Task FailureBesideAHelper_SaysThatCompensationIsOpen(bool cancels, WorkflowPhase end, string calls)
    {
        Outside.Broken.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.FailsBesideAHelper));
        await Job.SignalAsync(new Approval("ann"));
        Assert.Contains("compensation is open. Cancel it, which runs", await AdviceAsync(Job), StringComparison.Ordinal);
        Assert.Contains("Cancel it", await RejectionAsync(Job.RetryAsync(fromStart: true)), StringComparison.Ordinal);

        Outside.Broken.Clear();
        await (cancels ? Job.CancelAsync() : Job.RetryAsync());
        Assert.Equal((end, calls), ((await RecoverAsync()).Phase, string.Join(' ', Outside.Calls.Order(StringComparer.Ordinal))));

        // A helper that is cancelled reads no signal.
        Assert.Equal(cancels ? "WorkflowSignalApproval" : null, (await OutboxAsync()).SingleOrDefault()?.Method);
    }

    [Fact]
    public async Task FailedFinally_IsFinishedByARetry()
    {
        Outside.Broken.Add("refund");
        await ThenWaitAsync(Job.StartRunAsync(Plot.PlainFinally));
        Assert.Contains("retry it, which finishes the compensation", await AdviceAsync(Job), StringComparison.Ordinal);
        Assert.Contains("retry it", await RejectionAsync(Job.CancelAsync()), StringComparison.Ordinal);

        Outside.Broken.Clear();
        await Job.RetryAsync();
        Assert.Equal(WorkflowPhase.Completed, (await RecoverAsync()).Phase);
    }

    [Theory]
    [InlineData(Plot.NestedFinally)]
    [InlineData(Plot.BugInFinally)]
    public async Task CompensationThatNoRetryCanFinish_NamesTerminate(Plot plot)
    {
        Outside.Broken.Add(plot == Plot.NestedFinally ? "refund" : "");
        await ThenWaitAsync(Job.StartRunAsync(plot));
        await ThenWaitAsync(plot == Plot.BugInFinally ? Job.CancelAsync() : Task.CompletedTask);
        string[] messages = [await AdviceAsync(Job), await RejectionAsync(Job.RetryAsync()), await RejectionAsync(Job.CancelAsync())];
        Assert.All(messages, message => Assert.Contains("mode Terminate", message, StringComparison.Ordinal));

        await Job.CancelAsync(WorkflowCancelMode.Terminate);
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task ChildWhoseFailureWasCaught_IsDismissed()
    {
        Outside.Broken.Add("charge");
        Outside.Down.Add("invoice");
        await ThenWaitAsync(Job.StartRunAsync(Plot.Invoice));

        Assert.Equal(WorkflowPhase.Cancelled, (await Child.StatusAsync()).Phase);
        await RecoverAsync();
        Assert.Equal(["invoice"], Outside.Calls);
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task ChildThatIsRetriedBeforeItsParentActs_CountsAsASuccess()
    {
        Outside.Broken.Add("charge");
        await ThenWaitAsync(Job.StartRunAsync(Plot.InvoiceAfterBoth));
        Outside.Broken.Clear();
        await Child.RetryAsync();
        await RecoverAsync();

        Assert.Equal("first", await Job.WaitForRunAsync());
        Assert.Equal(["charge"], Outside.Calls);
    }

    [Fact]
    public async Task ErasedChild_FailsItsStep_AndStaysGone()
    {
        await ThenWaitAsync(Job.StartRunAsync(Plot.Child));
        await ThenWaitAsync(Child.EraseAsync());
        Assert.Contains("forgotten or erased", await AdviceAsync(Job), StringComparison.Ordinal);

        await ThenWaitAsync(Job.CancelAsync());
        Assert.Equal(1, await Cluster.Client.JobPartitions().CountAsync());
    }

    [Fact]
    public async Task ChildThatWasErasedBeforeItsStart_FailsItsStep_AndStaysGone()
    {
        await Child.EraseAsync();

        await ThenWaitAsync(Job.StartRunAsync(Plot.Child));

        Assert.Contains("was erased", await AdviceAsync(Job), StringComparison.Ordinal);
        Assert.Equal(1, await Cluster.Client.JobPartitions().CountAsync());
    }

    [Fact]
    public async Task Restore_RepeatsTheCallOfALaterRoundsChild_UnderItsId()
    {
        await Job.StartRunAsync(Plot.Rounds);
        byte[] file = await Cluster.Client.BackUpAsync();
        await RecoverAsync();

        await using DikeTestCluster restored = await StartAsync(seed: 2);
        await restored.Client.RestoreAsync(file);
        await restored.Client.Admin.ResumeEffectsAsync();
        await restored.AdvanceTimeAsync(TimeSpan.FromHours(3));

        Assert.Equal("first", await restored.Client.Job("job").WaitForRunAsync());
        Assert.Equal(["charge"], Outside.Calls);
    }

    private static async Task<string> AdviceAsync(IJob job) =>
        (await Assert.ThrowsAsync<WorkflowFailedException>(() => job.WaitForRunAsync())).Message;

    private static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionMessage!;
}
