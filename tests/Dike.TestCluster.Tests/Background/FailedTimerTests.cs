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

    [Fact]
    public async Task ManyFailedTimers_AreBounded_AndFillNoOutbox()
    {
        await StartAsync(configure: node => node.Limits.MaxOutboxBytes = 4 << 10);
        await Plan.BreakAsync(true);
        await Plan.BurstAsync(3_100);
        await Cluster.RunUntilIdleAsync();

        RingOutbox ring = Assert.Single((await Admin.GetOutboxAsync()).Rings);
        Assert.Equal((2_970, 0), (ring.DeadLetters, ring.UsagePercent));
        await Plan.BreakAsync(false);
        await Plan.BurstAsync(1);
        await Cluster.RunUntilIdleAsync();
        Assert.Single(await Plan.BillsAsync());
    }

    [Fact]
    public async Task FailedTimer_HoldsUpNoBuildThatLacksItsCommand()
    {
        await StartAsync();
        await FailOnceAsync();
        byte[] file = await Cluster.Client.BackUpAsync();
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { Nodes = 1 }.AddStateMachine<PlanWithoutBill>(ring => ring.Partitions = 2));

        await target.Client.RestoreAsync(file);
        await target.Client.Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await target.RunUntilIdleAsync();

        Assert.Equal(5, file[7]);
        Assert.True(await target.Client.PlanWithoutBill("plan").IsStuckAsync());
    }

    [Fact]
    public async Task BelowTheFeatureLevel_NothingIsKept_AndAScheduleIsNotApplied()
    {
        await StartAsync(configure: node => node.Cluster.MaxFeatureLevel = 5);
        await FailOnceAsync();

        DikeException error = await Assert.ThrowsAnyAsync<DikeException>(() => Plan.EveryAsync(TimeSpan.FromHours(1)));

        Assert.Equal(Outcome.NotApplied, error.Outcome);
        Assert.True(error.Message.Contains("level 6", StringComparison.Ordinal), error.Message);
        Assert.Empty(await EntriesAsync());
    }

    private async Task FailOnceAsync()
    {
        await Plan.BreakAsync(true);
        await Plan.AtAsync(Cluster.Now, 1);
        await WaitAsync(1);
    }
}
