using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public enum Hitch
{
    Request,
    Child,
    RequestWithinALimit,
    FailingEffect,
    Deadlock,
    DeadlockBesideAWait,
    DeadlockThatIsRepeated,
    DeadlockInTheFinally,
    HugeCallsInTheFinally,
    ChildThatWaits,
}

/// <summary>Takes 100, runs into a hitch, and pays back.</summary>
[StateMachine]
public sealed partial class Venture
{
    public const string Far = "far", Near = "near";

    [Workflow]
    private static async WorkflowTask Try(Hitch hitch, WorkflowContext<Venture> flow)
    {
        await flow.Ask<Cashbox>(flow.Key).Add(100);
        try
        {
            await RunInto(hitch, flow);
        }
        catch (WorkflowCancelledException stop)
        {
            flow.Progress = stop.MayHaveHappened ? "uncertain" : "certain";
            throw;
        }
        finally
        {
            if (hitch == Hitch.DeadlockInTheFinally)
            {
                await RunInto(Hitch.Deadlock, flow);
            }

            if (hitch == Hitch.HugeCallsInTheFinally)
            {
                await WorkflowTask.WhenAll(flow.Start().Send(new string('a', 3 << 20)), flow.Start().Send(new string('b', 3 << 20)));
            }

            await flow.Ask<Cashbox>(flow.Key).Add(-100);
        }
    }

    private static async WorkflowTask RunInto(Hitch hitch, WorkflowContext<Venture> flow)
    {
        switch (hitch)
        {
            case Hitch.Request:
                await flow.Ask<Cashbox>(flow.Key, Far).Add(1);
                break;
            case Hitch.Child:
                await flow.Ask<Venture>("child", Far).Try(Hitch.Request);
                break;
            case Hitch.ChildThatWaits:
                await flow.Ask<Venture>("child", Near).Try(Hitch.DeadlockInTheFinally);
                break;
            case Hitch.DeadlockInTheFinally or Hitch.HugeCallsInTheFinally:
                await flow.Delay(TimeSpan.FromDays(1));
                break;
            case Hitch.RequestWithinALimit:
                await flow.Within(TimeSpan.FromSeconds(1), () => flow.Ask<Cashbox>(flow.Key, Far).Add(1));
                break;
            case Hitch.FailingEffect:
                await flow.Start().Call();
                break;
            default:
                List<WorkflowTask> helpers = [];
                helpers.Add(WaitFor(1, helpers, hitch, flow));
                helpers.Add(WaitFor(0, helpers, hitch, flow));
                await (hitch == Hitch.DeadlockBesideAWait ? flow.Delay(TimeSpan.FromDays(1)) : WorkflowTask.WhenAll(helpers));
                break;
        }
    }

    private static async WorkflowTask WaitFor(int other, List<WorkflowTask> helpers, Hitch hitch, WorkflowContext<Venture> flow)
    {
        await flow.Ask<Cashbox>(flow.Key).Add(10);
        try
        {
            while (true)
            {
                try
                {
                    await helpers[other];
                    return;
                }
                catch (WorkflowStepException) when (hitch == Hitch.DeadlockThatIsRepeated)
                {
                    flow.Progress = "again";
                }
            }
        }
        finally
        {
            await flow.Ask<Cashbox>(flow.Key).Add(-10);
        }
    }

    [Effect]
    private static Task Send(string text) => Task.CompletedTask;

    [Effect]
    private static Task Call() => Task.FromException(new IOException("The line is dead."));
}

public sealed class StandstillTests : IAsyncDisposable
{
    private DikeTestCluster _cluster = null!;
    private int? _level;

    private IVenture Bob => _cluster.Client.Venture("bob");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(Hitch.Request, "ask Cashbox.Add 'bob' is late.*There is no ring 'far'", "certain")]
    [InlineData(Hitch.Child, "workflow Venture 'child' is late.*There is no ring 'far'", "uncertain")]
    [InlineData(Hitch.FailingEffect, "effect Call is late.*The line is dead", "uncertain")]
    public async Task CallThatDoesNotGetThrough_IsNamed_AndACancelEndsIt(Hitch hitch, string reason, string knowledge)
    {
        await StartAsync(hitch, nodes: hitch == Hitch.Request ? 3 : 1);

        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Running, 100), (status.Phase, await PaidAsync()));
        Assert.Matches($"^It stands still, because the outcome of {reason}", status.Error);
        Assert.Equal(knowledge, await CancelAsync());
    }

    [Fact]
    public async Task PausedEffect_IsNamed()
    {
        await StartAsync(Hitch.FailingEffect);
        await _cluster.Client.Admin.PauseEffectsAsync();

        Assert.Contains("effects are paused", (await Bob.StatusAsync()).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithdrawnRequest_DoesNotRun_WhenItsRingComes()
    {
        await StartAsync(Hitch.Request);
        await CancelAsync();

        await _cluster.Client.Admin.CreateRingAsync(nameof(Cashbox), 1, 1, Venture.Far);
        await _cluster.RunUntilIdleAsync();

        Assert.Equal(0, await _cluster.Client.Cashbox("bob", new() { Ring = Venture.Far }).CentsAsync());
    }

    [Fact]
    public async Task TimeLimit_EndsARequestWithoutARing()
    {
        await StartAsync(Hitch.RequestWithinALimit);

        Assert.StartsWith(nameof(DikeWorkflowTimeoutException), (await Bob.StatusAsync()).Error, StringComparison.Ordinal);
        Assert.Equal(0, await PaidAsync());
    }

    [Fact]
    public async Task RequestOfAnEarlierLeader_IsWithdrawnAsUncertain_AlsoAfterACancelAtLevel7()
    {
        _level = 7;
        await StartAsync(Hitch.Request);
        await Bob.CancelAsync();
        await RaiseLevelAsync();
        Assert.Equal(WorkflowPhase.Running, (await Bob.StatusAsync()).Phase);

        Assert.Equal("uncertain", await CancelAsync());
    }

    [Fact]
    public async Task HelpersThatWaitForEachOther_Throw_AndCompensate()
    {
        await StartAsync(Hitch.Deadlock, nodes: 3);

        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Failed, "deadlock", 0), (status.Phase, new WorkflowFailedException(status).Code, await PaidAsync()));
        await CancelAsync();
    }

    [Fact]
    public async Task Cancel_UnwindsHelpersThatWaitForEachOther_BesideAWait()
    {
        await StartAsync(Hitch.DeadlockBesideAWait);
        Assert.Equal((WorkflowPhase.Running, 120), ((await Bob.StatusAsync()).Phase, await PaidAsync()));

        await CancelAsync();
    }

    [Fact]
    public async Task Cancel_UnwindsADeadlockThatLevel7HasFailed()
    {
        _level = 7;
        await StartAsync(Hitch.Deadlock);
        Assert.Equal((WorkflowPhase.Failed, 120), ((await Bob.StatusAsync()).Phase, await PaidAsync()));
        await RaiseLevelAsync();

        await CancelAsync();
    }

    [Fact]
    public async Task LoopThatRepeatsADeadlock_Fails_AndNamesTheWayOut()
    {
        await StartAsync(Hitch.DeadlockThatIsRepeated);

        Assert.Matches("wait for each other.*compensation is open", (await Bob.StatusAsync()).Error);
        await Bob.CancelAsync(WorkflowCancelMode.Terminate);
        Assert.Equal(WorkflowPhase.Cancelled, (await Bob.StatusAsync()).Phase);
    }

    [Theory]
    [InlineData(Hitch.DeadlockInTheFinally)]
    [InlineData(Hitch.HugeCallsInTheFinally)]
    public async Task CompensationThatCannotRun_IsReportedAsOpen(Hitch hitch)
    {
        await StartAsync(hitch);
        await Bob.CancelAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Failed, 100), (status.Phase, await PaidAsync()));
        Assert.Contains("compensation is open", status.Error, StringComparison.Ordinal);
        Assert.Equal("not-compensated", (await Assert.ThrowsAsync<CommandRejectedException>(() => Bob.CancelAsync())).RejectionCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancel_EndsAParent_WhoseChildHasGoneWithItsRing(bool isRingReplaced)
    {
        await StartAsync(Hitch.ChildThatWaits);
        await _cluster.Client.Admin.CreateRingAsync(nameof(Venture), 1, 1, Venture.Near);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(WorkflowPhase.Running, (await _cluster.Client.Venture("child", new() { Ring = Venture.Near }).StatusAsync()).Phase);

        await _cluster.Client.Admin.Cluster.DeleteRingAsync(Venture.Near, force: true);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(30));
        if (isRingReplaced)
        {
            await _cluster.Client.Admin.CreateRingAsync(nameof(Venture), 1, 1, Venture.Near);
        }

        Assert.Equal("uncertain", await CancelAsync());
    }

    private async Task StartAsync(Hitch hitch, int nodes = 1)
    {
        _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = nodes }
            .AddStateMachine<Venture>(ring => ring.Partitions = 1).AddStateMachine<Cashbox>(ring => ring.Partitions = 1)
            .Configure(node => node.LogAt(_level)));
        await Bob.StartTryAsync(hitch);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
    }

    private async Task RaiseLevelAsync()
    {
        _level = 8;
        await _cluster.Nodes[0].RestartAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
    }

    private Task<int> PaidAsync() => _cluster.Client.Cashbox("bob").CentsAsync();

    /// <summary>Checks that a cancel ends the instance with its money paid back, and leaves nothing in the outboxes.</summary>
    /// <returns>The instance's progress.</returns>
    private async Task<string?> CancelAsync()
    {
        await Bob.CancelAsync();
        await _cluster.RunUntilIdleAsync();

        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Cancelled, 0), (status.Phase, await PaidAsync()));
        Assert.Empty((await _cluster.Client.Admin.GetOutboxAsync()).Entries);
        await _cluster.VerifyReplicasAsync();
        return status.Progress;
    }
}
