using Dike.TestCluster.Tests.Backup;

namespace Dike.TestCluster.Tests.Background;

[StateMachine]
public sealed partial class DayEnd
{
    private readonly List<DateTimeOffset?> _runs = [];
    private bool _isBroken;

    [Command]
    public void Plan(string cron, string zone, CommandContext context) => context.Every(this, cron, zone).Close();

    [Command]
    public void PlanOnce(DateTimeOffset time, CommandContext context) => context.At(this, time).Close();

    [Command]
    public void Break(bool isBroken) => _isBroken = isBroken;

    [Command]
    public void Close(CommandContext context)
    {
        _runs.Add(context.DueAt);
        ObjectDisposedException.ThrowIf(_isBroken, typeof(DayEnd));
    }

    [Query]
    public DateTimeOffset?[] Runs() => [.. _runs];
}

public sealed class DueAtTests : BackgroundCluster<DayEnd>
{
    private IDayEnd Job => Cluster.Client.DayEnd("job");

    [Fact]
    public async Task AfterAnOutage_ItIsThePlannedTime_AlsoWhenALaterCommandRollsBack()
    {
        await StartAsync();
        var midnight = new DateTimeOffset(Cluster.Now.Date.AddDays(1), TimeSpan.Zero);
        await Job.CloseAsync();
        await Job.PlanAsync("55 23 * * *", "UTC");
        await Job.PlanOnceAsync(midnight.AddMinutes(-1).ToOffset(TimeSpan.FromHours(2)));
        await WaitAsync(1);
        await Cluster.Nodes[0].KillAsync();
        await Cluster.AdvanceTimeAsync(midnight.AddMinutes(10) - Cluster.Now);
        await Cluster.Nodes[0].RestartAsync();
        await WaitAsync(1);
        await Job.BreakAsync(true);
        await Assert.ThrowsAsync<CommandFailedException>(() => Job.CloseAsync());

        Assert.Equal([null, midnight.AddMinutes(-5), midnight.AddMinutes(-1)], await Job.RunsAsync());
    }

    /// <summary>A backup keeps only the time of the failure.</summary>
    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RetriedDeadLetter_KeepsIt(bool isRestored)
    {
        await StartAsync(nodes: 3);
        DateTimeOffset due = Cluster.Now.AddHours(1);
        await Job.BreakAsync(true);
        await Job.PlanOnceAsync(due);
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(2));
        await Cluster.SnapshotAndRestoreAsync();
        if (isRestored)
        {
            byte[] file = await Cluster.Client.BackUpAsync();
            await Cluster.DisposeAsync();
            await StartAsync();
            await Cluster.Client.RestoreAsync(file);
        }

        await Job.BreakAsync(false);
        await Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await Cluster.RunUntilIdleAsync();

        Assert.InRange(Assert.Single(await Job.RunsAsync())!.Value, due, due.AddSeconds(isRestored ? 1 : 0));
        await Cluster.VerifyReplicasAsync();
    }

    [SlowTheory]
    [InlineData(3, 28)]
    [InlineData(10, 31)]
    public async Task ScheduleInDublin_RunsThroughAChangeOfTheClocks(int month, int day)
    {
        await StartAsync();
        var start = new DateTimeOffset(2027, month, day, 0, 0, 0, TimeSpan.Zero);
        await Cluster.AdvanceTimeAsync(start.AddMinutes(-1) - Cluster.Now);
        await Job.PlanAsync("*/15 * * * *", "Europe/Dublin");
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(4));

        Assert.Equal(Enumerable.Range(0, 16).Select(run => (DateTimeOffset?)start.AddMinutes(15 * run)), await Job.RunsAsync());
        Assert.Empty(await WarningsAsync());
    }

    /// <summary>The release of Cronos that Dike brings ends with the year 2099.</summary>
    [Fact]
    public async Task ScheduleWithoutANextTime_DrawsAWarning()
    {
        await StartAsync();
        await Cluster.AdvanceTimeAsync(new DateTimeOffset(2096, 2, 28, 0, 0, 0, TimeSpan.Zero) - Cluster.Now);
        await Job.PlanAsync("0 0 29 2 *", "UTC");
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(24));

        await WaitForWarningAsync("Close of key 'job' waits, because this host finds no further time for '0 0 29 2 * UTC'");
    }

    [Fact]
    public void UnitTest_SetsIt()
    {
        var job = new DayEnd();
        var due = new DateTimeOffset(2027, 1, 1, 23, 55, 0, TimeSpan.Zero);

        job.Close(CommandContext.ForTestTimer(due, time: due.AddMinutes(15)));
        job.Close(CommandContext.ForTest());

        Assert.Equal([due, null], job.Runs());
        Assert.Throws<ArgumentOutOfRangeException>(() => CommandContext.ForTestTimer(due, time: due.AddMinutes(-1)));
    }
}
