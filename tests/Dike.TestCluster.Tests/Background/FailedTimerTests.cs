using Dike.TestCluster.Tests.Backup;
using Dike.Testing;

namespace Dike.TestCluster.Tests.Background;

public sealed class FailedTimerTests : BackgroundCluster<Plan>
{
    private IPlan Plan => Cluster.Client.Plan("plan");

    [Fact]
    public async Task TimerThatThrows_IsADeadLetter_AndRunsWhenRetried()
    {
        await StartAsync(nodes: 3);
        await FailOnceAsync();
        await Cluster.SnapshotAndRestoreAsync();

        DikeOutboxEntry letter = Assert.Single(await EntriesAsync());
        Assert.Equal((OutboxEntryKind.Timer, "Bill", "plan", true), (letter.Kind, letter.Method, letter.Key, letter.IsDeadLetter));
        await WaitForWarningAsync("Dead letters: 1");

        await Plan.BreakAsync(false);
        await Admin.RetryOutboxEntryAsync(letter.Id);
        await Cluster.RunUntilIdleAsync();
        Assert.Single(await Plan.BillsAsync());
        Assert.Empty(await EntriesAsync());
    }

    [Fact]
    public async Task At_FiresATimeInThePastAtOnce_AndARejectionIsNoDeadLetter()
    {
        await StartAsync();
        DateTimeOffset due = Cluster.Now.AddHours(1);
        await Plan.AtAsync(due, 1);
        await Plan.AtAsync(DateTimeOffset.MinValue, 1);
        await Plan.AtAsync(Cluster.Now, -1);
        await Cluster.RunUntilIdleAsync();
        Assert.Single(await Plan.BillsAsync());

        await WaitAsync(3_700);
        Assert.InRange((await Plan.BillsAsync())[1], due, due.AddSeconds(1));
        Assert.Empty(await EntriesAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CancelAndForget_DropTheDeadLetter(bool forgets)
    {
        await StartAsync();
        await FailOnceAsync();
        Assert.Single(await EntriesAsync());

        await Plan.EndAsync(forgets);

        Assert.Empty(await EntriesAsync());
    }

    [SlowFact]
    public async Task ThousandsOfFailedTimers_SurviveASplitAndABackup_AndAllRunWhenRetried()
    {
        await StartAsync();
        await Plan.BreakAsync(true);
        await Plan.BurstAsync(5_000);
        await Cluster.RunUntilIdleAsync();
        await Admin.Cluster.SplitRingAsync(nameof(Plan), 4);
        byte[] file = await Cluster.Client.BackUpAsync();
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<Plan>(ring => ring.Partitions = 4));
        await target.Client.RestoreAsync(file);

        await target.Client.Plan("plan").BreakAsync(false);
        await target.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await target.RunUntilIdleAsync();

        Assert.Equal(5_000, (await target.Client.Plan("plan").BillsAsync()).Length);
    }

    [Theory]
    [InlineData(true, 100)]
    [InlineData(false, 0)]
    public async Task FailedTimers_FillTheOutbox_UntilTheyAreRetriedOrDiscarded(bool retries, int bills)
    {
        await StartAsync(configure: node => node.Limits.MaxOutboxBytes = 64 << 10);
        await Plan.BreakAsync(true);
        await Plan.BurstAsync(100);
        await Cluster.RunUntilIdleAsync();

        var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => Plan.BurstAsync(1));
        Assert.Contains("100 dead letters", refusal.Message, StringComparison.Ordinal);
        await Plan.BreakAsync(false);
        var letters = new OutboxFilter(OutboxParts.DeadLetters);
        await (retries ? Admin.RetryAllOutboxEntriesAsync(letters) : Admin.DiscardAllOutboxEntriesAsync(letters));
        await Cluster.RunUntilIdleAsync();
        await Plan.BurstAsync(1);
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(bills + 1, (await Plan.BillsAsync()).Length);
    }

    [Theory]
    [InlineData(7, 32)]
    [InlineData(8, 40)]
    public async Task EqualTimers_AreAllKept_FromLevel8(int level, int letters)
    {
        await StartAsync(configure: node => node.LogAt(level));
        await Plan.BreakAsync(true);
        DateTimeOffset due = Cluster.Now.AddSeconds(2);
        await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => Plan.AtAsync(due, 1)));
        await WaitAsync(3);
        Assert.Equal(letters, (await EntriesAsync()).Count);

        await FixAndRetryAsync();

        Assert.Equal(letters, (await Plan.BillsAsync()).Length);
    }

    [Fact]
    public async Task FailedTimer_KeepsItsKeyFromExpiring()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Payout>(nodes: 1);
        IPayout payout = cluster.Client.Payout("a");
        await payout.OpenAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(30));
        Assert.True(await payout.IsOpenAsync());

        await cluster.Client.Admin.DiscardOutboxEntryAsync(Assert.Single((await cluster.Client.Admin.GetOutboxAsync()).Entries).Id);
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(1));

        Assert.False(await payout.IsOpenAsync());
    }

    [Fact]
    public async Task FailedTimer_RefusesABuildThatLacksItsCommand()
    {
        await StartAsync();
        await FailOnceAsync();
        byte[] file = await Cluster.Client.BackUpAsync();
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<PlanWithoutBill>(ring => ring.Partitions = 2));

        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => target.Client.RestoreAsync(file));

        Assert.Contains("method:Bill", refusal.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task BelowTheFeatureLevel_NothingIsKept_AndAScheduleIsNotApplied()
    {
        await StartAsync(configure: node => node.LogAt(5));
        await FailOnceAsync();

        DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => Plan.EveryAsync(TimeSpan.FromHours(1)));

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.True(error.Message.Contains("level 6", StringComparison.Ordinal), error.Message);
        Assert.Empty(await EntriesAsync());
    }

    private async Task FixAndRetryAsync()
    {
        await Plan.BreakAsync(false);
        await Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await Cluster.RunUntilIdleAsync();
    }

    private async Task FailOnceAsync()
    {
        await Plan.BreakAsync(true);
        await Plan.AtAsync(Cluster.Now, 1);
        await WaitAsync(1);
    }
}

[StateMachine(ExpireAfter = "10s")]
internal sealed partial class Payout
{
    private bool _isOpen;

    [Command]
    public void Open(CommandContext context)
    {
        _isOpen = true;
        context.After(this, TimeSpan.FromSeconds(1)).Pay();
    }

    [Command(Internal = true)]
    public void Pay() => throw new InvalidOperationException(_isOpen ? "no bank" : "not open");

    [Query]
    public bool IsOpen() => _isOpen;
}
