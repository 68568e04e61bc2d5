using Dike.TestCluster.Tests.Backup;

namespace Dike.TestCluster.Tests.Background;

public sealed class LoopTests : BackgroundCluster<Echo>
{
    private IEcho Echo => Cluster.Client.Echo("a");

    [Fact]
    public async Task EndlessLoop_DrawsAWarning_AndOneOrderEndsItWithoutALoss()
    {
        await StartAsync();
        await Echo.PingAsync("b", 1);
        await WaitForWarningAsync("dike outbox stop-loops");

        await Admin.StopMessageLoopsAsync();
        await Cluster.RunUntilIdleAsync();
        await Cluster.SnapshotAndRestoreAsync();

        DikeOutboxEntry letter = Assert.Single(await EntriesAsync());
        int pings = (await Echo.CountsAsync()).Pings;
        Assert.Equal(("An operator has stopped its loop.", pings), (letter.LastError, (await Cluster.Client.Echo("notes").CountsAsync()).Notes));
        Assert.Equal(5, (await Cluster.Client.BackUpAsync())[7]);

        await Admin.RetryOutboxEntryAsync(letter.Id);
        await WaitAsync(0.2);
        Assert.True((await Echo.CountsAsync()).Pings > pings + 3, "A retried loop must run on.");
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LoopThatFillsTheOutbox_RefusesNoCommand_AndCanBeEnded(bool byOrder)
    {
        await StartAsync(configure: node => node.Limits.MaxOutboxBytes = 64 << 10);
        await Echo.MuteAsync(false);
        await Echo.PingAsync("b", 2);
        await WaitForWarningAsync("dike outbox stop-loops");
        Assert.InRange(Assert.Single((await Admin.GetOutboxAsync()).Rings).UsagePercent, 100, int.MaxValue);

        await (byOrder ? Admin.StopMessageLoopsAsync() : Echo.MuteAsync(true));
        await WaitAsync(60);

        RingOutbox ring = Assert.Single((await Admin.GetOutboxAsync()).Rings);
        Assert.Equal((0, 0, byOrder), (ring.Messages, ring.UsagePercent, ring.DeadLetters > 0));
        Assert.DoesNotMatch("stop-loops", await WarningsAsync());
    }
}
