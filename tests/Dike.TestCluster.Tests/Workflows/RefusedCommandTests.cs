using Dike.Node;
using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

/// <summary>Ann has the place 12A, and Bob's workflow asks for it.</summary>
public sealed class RefusedCommandTests : IAsyncDisposable
{
    private const string Taken = "12A";

    private DikeTestCluster _cluster = null!;
    private int? _level;

    private IBerth Bob => _cluster.Client.Berth("bob");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(Way.AfterARequest)]
    [InlineData(Way.AfterAnEffect)]
    [InlineData(Way.AfterADelay)]
    [InlineData(Way.AfterAChild)]
    [InlineData(Way.BeforeTheTry)]
    [InlineData(Way.AtTheEnd)]
    public async Task TakenState_FailsTheInstance_AfterItsCompensation(Way way)
    {
        await StartAsync(nodes: way == Way.AfterARequest ? 3 : 1);
        await BookAsync(way);

        Assert.Equal(("unique-taken", "", 0), (CodeOf(await Bob.StatusAsync()), await Bob.StateAsync(), await PaidAsync()));
        Assert.Equal("cannot-resume", (await Assert.ThrowsAsync<CommandRejectedException>(() => Bob.RetryAsync())).RejectionCode);
        await CancelAsync();
    }

    [Fact]
    public async Task Method_CatchesEachRefusal_AndTakesAnotherValue()
    {
        await StartAsync();
        await BookAsync(Way.FirstFree);

        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Completed, "The state is back at ''."), (status.Phase, status.Progress));
        Assert.Equal(("13B", 100), (await Bob.StateAsync(), await PaidAsync()));
    }

    [Fact]
    public async Task Method_ThatInsists_Fails_AndACancelCompensates()
    {
        await StartAsync();
        await BookAsync(Way.Stubbornly);

        Assert.Matches("^Code 'unique-taken'.*compensation is open. Cancel it", (await Bob.StatusAsync()).Error);
        await CancelAsync();
    }

    [Fact]
    public async Task Retry_TakesTheValue_OnceItIsFree()
    {
        await StartAsync();
        await BookAsync(Way.WithoutCompensation);
        Assert.Equal("unique-taken", (await Assert.ThrowsAsync<CommandRejectedException>(() => Bob.RetryAsync())).RejectionCode);

        await _cluster.Client.Berth("ann").LeaveAsync();
        await Bob.RetryAsync();
        await PassAsync();

        Assert.Equal((WorkflowPhase.Completed, Taken, 100), ((await Bob.StatusAsync()).Phase, await Bob.StateAsync(), await PaidAsync()));
    }

    [SlowFact]
    public async Task Update_IsNotConfirmed_IfItsStateIsRefused()
    {
        await StartAsync();
        await BookAsync(Way.InAnUpdate);

        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => Bob.UpdateAsync(new Rebook(Taken)));

        Assert.Equal("unique-taken", refusal.RejectionCode);
        await CancelAsync();
    }

    [Fact]
    public async Task Cancel_Compensates_IfTheCompensationsStateIsRefused()
    {
        await StartAsync();
        await BookAsync(Way.InTheFinally);
        Assert.Equal(100, await PaidAsync());

        await CancelAsync();
    }

    [Fact]
    public async Task RefusedStartOfAChild_FailsTheParentsStep()
    {
        await StartAsync();
        await BookAsync(Way.AsAParent);

        Assert.Contains("unique-taken: The workflow did not start", (await Bob.StatusAsync()).Error, StringComparison.Ordinal);
        Assert.Equal(0, await PaidAsync());
        await CancelAsync();
    }

    [Fact]
    public async Task ValueThatIsTooLarge_FailsItsStep()
    {
        await StartAsync();
        await BookAsync(Way.WithAHugeValue);

        Assert.Matches("result cannot be stored.*may have taken effect", (await Bob.StatusAsync()).Error);
        Assert.Equal(0, await PaidAsync());
    }

    [Fact]
    public async Task ExceptionOfALimit_RollsBackAMutableState_AndFailsTheNextStep()
    {
        await StartAsync(nodes: 3, node => node.Limits.MaxTimers = 0);
        IVoyage voyage = _cluster.Client.Voyage("bob");
        await voyage.StartSailAsync();
        await PassAsync();

        Assert.Equal((typeof(InvalidOperationException).FullName, 0), (CodeOf(await voyage.StatusAsync()), await PaidAsync()));
        Assert.Equal(["home", "back"], await voyage.StateAsync());
        await _cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData(Way.AfterARequest, "ask Cashbox.Add 'bob' is a dead letter: Rejected: unique-taken")]
    [InlineData(Way.AfterAnEffect, "effect Print is a dead letter: Rejected: unique-taken")]
    [InlineData(Way.AfterADelay, "delay is a dead letter: Rejected: unique-taken")]
    [InlineData(Way.AfterAChild, "workflow Berth 'bob:child' is a dead letter: Rejected: unique-taken")]
    [InlineData(Way.WithAHugeValue, "effect Print is a dead letter: It ran")]
    public async Task InstanceThatLevel7LeftStanding_SaysWhy_AndEndsOnACancel(Way way, string reason)
    {
        _level = 7;
        await StartAsync();
        await BookAsync(way);
        WorkflowStatus status = await Bob.StatusAsync();
        Assert.Equal((WorkflowPhase.Running, 100), (status.Phase, await PaidAsync()));
        Assert.Matches($"^It stands still, because the outcome of {reason}.*feature level 8", status.Error);

        await Bob.CancelAsync();
        await RaiseLevelAsync();

        await CancelAsync();
    }

    [Fact]
    public async Task ParentWhoseChildLevel7DidNotStart_EndsOnACancel()
    {
        _level = 7;
        await StartAsync();
        await BookAsync(Way.AsAParent);
        await RaiseLevelAsync();
        Assert.Equal(WorkflowPhase.Running, (await Bob.StatusAsync()).Phase);

        await CancelAsync();
    }

    [Fact]
    public async Task OutboxFullOfFailures_TakesRepliesAndCancels()
    {
        await StartAsync(configure: node => node.Limits.MaxOutboxBytes = 4 << 10);
        await BookAsync(Way.InTheFinally);
        string[] keys = ["a", "b", "c"];
        foreach (string key in keys)
        {
            await _cluster.Client.Berth(key).StartBookAsync(Way.AfterADelay, Taken);
            await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(0.2));
        }

        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(20));
        await Assert.ThrowsAsync<DikeOverloadedException>(() => _cluster.Client.Berth("d").StartBookAsync(Way.AfterADelay, "1A"));

        await Bob.CancelAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(20));
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Bob.StatusAsync()).Phase, await PaidAsync()));
        foreach (string key in keys)
        {
            await _cluster.Client.Berth(key).CancelAsync();
        }

        Assert.Empty((await _cluster.Client.Admin.GetOutboxAsync()).Entries);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1_000)]
    [InlineData(1_001)]
    public async Task Retry_RaisesTheLimitOfSteps(int pages)
    {
        await StartAsync();
        ICrawl crawl = _cluster.Client.Crawl("bob");
        await crawl.StartRunAsync(pages);
        await PassAsync();
        Assert.Matches("1,000 steps.*beyond that limit, retry it", (await crawl.StatusAsync()).Error);

        await crawl.RetryAsync();
        await PassAsync();

        Assert.Equal((pages, pages), ((await crawl.ResultAsync()).Value, await PaidAsync()));
    }

    private static string? CodeOf(WorkflowStatus status)
    {
        Assert.True(status.Phase == WorkflowPhase.Failed, $"{status}");
        return new WorkflowFailedException(status).Code;
    }

    private Task PassAsync() => _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

    private async Task StartAsync(int nodes = 1, Action<DikeNodeOptions>? configure = null)
    {
        _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = nodes }
            .AddStateMachine<Berth>(ring => ring.Partitions = 1).AddStateMachine<Cashbox>(ring => ring.Partitions = 1)
            .AddStateMachine<Voyage>(ring => ring.Partitions = 1).AddStateMachine<Crawl>(ring => ring.Partitions = 1)
            .AddUniqueValues(ring => ring.Partitions = 1)
            .Configure(node => node.LogAt(_level)).Configure(node => configure?.Invoke(node)));
        await _cluster.Client.Berth("ann").StartBookAsync(Way.AtTheStart, Taken);
    }

    private async Task RaiseLevelAsync()
    {
        _level = 8;
        await _cluster.Nodes[0].RestartAsync();
        await PassAsync();
    }

    private async Task BookAsync(Way way)
    {
        await Bob.StartBookAsync(way, Taken);
        await PassAsync();
    }

    private Task<int> PaidAsync() => _cluster.Client.Cashbox("bob").CentsAsync();

    /// <summary>Checks that a cancel ends the instance with its money paid back, and leaves nothing in the outboxes.</summary>
    private async Task CancelAsync()
    {
        await Bob.CancelAsync();
        await _cluster.RunUntilIdleAsync();

        Assert.Equal((WorkflowPhase.Cancelled, "", 0), ((await Bob.StatusAsync()).Phase, await Bob.StateAsync(), await PaidAsync()));
        Assert.Empty((await _cluster.Client.Admin.GetOutboxAsync()).Entries);
        await _cluster.VerifyReplicasAsync();
    }
}
