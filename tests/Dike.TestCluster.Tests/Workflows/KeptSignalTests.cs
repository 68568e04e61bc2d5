using Dike.Testing;
using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>An acknowledged signal is read, or is in a dead letter whose retry delivers it.</summary>
public sealed class KeptSignalTests : IAsyncLifetime
{
    private DikeTestCluster _cluster = null!;

    private IMeter Meter => _cluster.Client.Meter("m");

    private IJar Jar => _cluster.Client.Jar("j");

    public async ValueTask InitializeAsync() => _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
        .AddStateMachine<Meter>(ring => ring.Partitions = 1).AddStateMachine<Jar>(ring => ring.Partitions = 1)
        .AddStateMachine<Beggar>(ring => ring.Partitions = 1).AddStateMachine<Crate>(ring => ring.Partitions = 1));

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task UnreadStartingSignals_StartTheNextInstances_WithTheirOwnArguments()
    {
        await Meter.SignalOrStartAsync(new Coin(1), "ann", rounds: 2);
        await Meter.SignalOrStartAsync(new Coin(2), "bob", rounds: 2);
        await Meter.SignalOrStartAsync(new Coin(3), "cy", rounds: 1);
        await _cluster.SnapshotAndRestoreAsync();
        await PassHoursAsync(6);

        Assert.Equal(["ann' 1", "bob' 2", "cy 3"], await Meter.SlipsAsync());
        Assert.Empty(await DeadLettersAsync());
    }

    [Fact]
    public async Task StartingSignal_ThatItsOwnInstanceIgnores_BecomesADeadLetter()
    {
        await Meter.StartParkAsync("deaf", 1);
        await Meter.SignalOrStartAsync(new Coin(1), "deaf", 1);
        await PassHoursAsync(4);

        Assert.Equal(["deaf 0", "deaf 0"], await Meter.SlipsAsync());
        Assert.Single(await DeadLettersAsync());
    }

    [Fact]
    public async Task Cancel_LetsAStartingSignalStartTheNextInstance()
    {
        await Meter.SignalOrStartAsync(new Coin(1), "ann", 1);
        await _cluster.RunUntilIdleAsync();
        await Meter.SignalOrStartAsync(new Coin(2), "bob", 1);
        await Meter.CancelAsync();
        await PassHoursAsync(2);

        Assert.Equal(["ann 1", "bob 2"], await Meter.SlipsAsync());
        Assert.Equal(WorkflowPhase.Completed, (await Meter.StatusAsync()).Phase);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("complete", "ended")]
    [InlineData("abandon", "ended")]
    [InlineData("terminate", "ended")]
    [InlineData("transaction", "ended")]
    [InlineData("forget", "not-started")]
    [InlineData("expire", "not-started")]
    public async Task UnreadSignal_BecomesADeadLetter_ThatWaitsForTheNextInstance(string end, string refusal)
    {
        await Meter.SignalOrStartAsync(new Coin(1), "ann", 1);
        await _cluster.RunUntilIdleAsync();
        await (end == "terminate" ? Meter.SignalOrStartAsync(new Coin(70), "never", 1) : Meter.SignalAsync(new Coin(70)));
        await (end switch
        {
            "complete" => PassHoursAsync(2),
            "abandon" => Meter.CancelAsync(WorkflowCancelMode.Abandon),
            "terminate" => Meter.CancelAsync(WorkflowCancelMode.Terminate),
            "transaction" => _cluster.Client.TransactAsync(tx =>
            {
                tx.Jar("j").Label();
                tx.Meter("m").Cancel();
            }),
            "forget" => Meter.DropAsync(),
            _ => PassHoursAsync(31 * 24),
        });
        await _cluster.RunUntilIdleAsync();
        Assert.StartsWith("signal-unread", Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);

        await RetryAsync();
        Assert.Contains(refusal, Assert.Single(await DeadLettersAsync()).LastError, StringComparison.Ordinal);
        await _cluster.SnapshotAndRestoreAsync();
        await Meter.StartParkAsync("bob", 1);
        await RetryAsync();
        Assert.Equal("bob 70", (await Meter.SlipsAsync())[^1]);
        Assert.Empty(await DeadLettersAsync());
    }

    [Fact]
    public async Task Instance_Ends_WithMoreUnreadBytesThanACommandMaySend()
    {
        await _cluster.Client.Crate("c").StartHoldAsync();
        for (int count = 0; count < 10; count++)
        {
            await _cluster.Client.Crate("c").SignalAsync(new Cargo(new string('x', 500_000)));
        }

        await _cluster.Client.Crate("c").CancelAsync();
        Assert.Equal(10, (await DeadLettersAsync()).Length);
    }

    [Fact]
    public async Task Erasure_LeavesNoDeadLetter()
    {
        await Meter.StartParkAsync("deaf", 1);
        await Meter.SignalAsync(new Coin(1));
        await Meter.ScrapAsync();

        Assert.Empty(await DeadLettersAsync());
    }

    [Fact]
    public async Task WithKeepFor_ASignalWithoutAnInstance_IsRejected_AndLeavesNoKey()
    {
        CommandRejectedException refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => Meter.SignalAsync(new Coin(1)));

        Assert.Equal("not-started", refusal.RejectionCode);
        Assert.Equal(0, await _cluster.Client.MeterPartitions().CountAsync());
    }

    [Fact]
    public async Task EarlySignals_ThatStopWaiting_AreDeliveredByARetry()
    {
        await Jar.SignalAsync(new Coin(30));
        await Jar.SignalAsync(new Coin(70));
        await _cluster.AdvanceTimeAsync(TimeSpan.FromDays(31));
        await _cluster.RunUntilIdleAsync();
        Assert.Equal(2, (await DeadLettersAsync()).Count(letter => letter.LastError!.StartsWith("signal-expired", StringComparison.Ordinal)));
        Assert.Equal(0, await _cluster.Client.JarPartitions().CountAsync());

        await Jar.StartFillAsync();
        await RetryAsync();
        Assert.Equal(100, await Jar.WaitForFillAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Key_OutlivesItsEarlySignal_IfACommandHasLeftStateOrATimer(bool isTimer)
    {
        await (isTimer ? Jar.LabelLaterAsync() : Jar.LabelAsync());
        await Jar.SignalAsync(new Coin(1));
        await _cluster.AdvanceTimeAsync(TimeSpan.FromDays(41));

        Assert.Equal(1, await Jar.LabelsAsync());
        Assert.Single(await DeadLettersAsync());
    }

    [Fact]
    public async Task LoserOfARace_LeavesTheSignalToTheNextRace()
    {
        IBeggar beggar = _cluster.Client.Beggar("b");
        await beggar.StartBegAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromDays(2.5));
        await beggar.SignalAsync(new Coin(1));

        Assert.Equal(3, (await beggar.ResultAsync()).Value);
    }

    private async Task PassHoursAsync(int hours)
    {
        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(hours));
        await _cluster.RunUntilIdleAsync();
    }

    private async Task<DikeOutboxEntry[]> DeadLettersAsync() =>
        [.. (await _cluster.Client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.DeadLetters))).Entries];

    private async Task RetryAsync()
    {
        await _cluster.Client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters));
        await _cluster.RunUntilIdleAsync();
    }
}
