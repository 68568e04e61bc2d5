using Dike.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Workflows.Talk;

public sealed class WorkflowStartTests : IAsyncLifetime
{
    private DikeTestCluster _cluster = null!;

    private IDigest Digest => _cluster.Client.Digest("child");

    public async ValueTask InitializeAsync() => _cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions { Nodes = 1 }
        .AddStateMachine<Digest>(ring => ring.Partitions = 1).AddStateMachine<Nightly>(ring => ring.Partitions = 1)
        .AddStateMachine<Booking>(ring => ring.Partitions = 1).AddStateMachine<Editor>(ring => ring.Partitions = 1)
        .AddStateMachine<Barn>(ring => ring.Partitions = 1));

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task SignalOrStart_StartsOnce_AndAgainAfterTheEnd()
    {
        await Task.WhenAll(Digest.SignalOrStartAsync(new Line("x"), "first"), Digest.SignalOrStartAsync(new Line("x"), "first"));
        await Digest.SignalOrStartAsync(new Line("y"), "ignored");
        Assert.Equal("already-started", await RejectionAsync(Digest.StartCollectAsync("early")));
        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        Assert.Equal("first x x y", await Digest.WaitForCollectAsync());

        Assert.Equal("ended", await RejectionAsync(Digest.SignalAsync(new Line("late"))));
        await Digest.SignalOrStartAsync(new Line("z"), "second");
        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        Assert.Equal("second z", await Digest.WaitForCollectAsync());
    }

    [Fact]
    public async Task NewInstance_OutlivesTheExpiryOfTheOldOne()
    {
        await Digest.StartCollectAsync("first");
        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(20));
        await Digest.StartCollectAsync("second");
        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(20));
        Assert.Equal("second", await Digest.WaitForCollectAsync());

        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(5));
        Assert.Equal(0, await _cluster.Client.DigestPartitions().CountAsync());
    }

    [SlowFact]
    public async Task Waiter_GetsTheOutcomeOfItsOwnInstance()
    {
        await Digest.StartCollectAsync("first");
        long first = (await Digest.OutcomeAsync()).Instance;
        Task<string> waiter = Digest.WaitForCollectAsync();
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));

        // Both commands are in one batch, so the watch never sees the first instance as the current one that has ended.
        await Task.WhenAll(Digest.CancelAsync(), Digest.StartCollectAsync("second"));
        long second = (await Digest.OutcomeAsync()).Instance;
        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(WorkflowPhase.Cancelled, (await Assert.ThrowsAsync<WorkflowFailedException>(() => waiter)).Status.Phase);
        await Digest.StartCollectAsync("third");
        Assert.Equal("second", (await Digest.OutcomeAsync(second)).Value);
        Assert.Contains("started again", (await Digest.OutcomeAsync(first)).Status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AfterCancel_StartsAgainWithoutTheOldTimer_AndNotAfterSuccess()
    {
        IBooking booking = _cluster.Client.Booking("b");
        await booking.StartBookAsync(hours: 1);
        await booking.CancelAsync();
        await booking.StartBookAsync(hours: 3);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        WorkflowStatus status = await booking.StatusAsync();
        Assert.Equal((WorkflowPhase.Running, false), (status.Phase, status.IsCancelRequested));

        await _cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        Assert.Equal(102, await booking.WaitForBookAsync());
        Assert.Equal("already-started", await RejectionAsync(booking.StartBookAsync(hours: 1)));
    }

    [Fact]
    public async Task Schedule_SkipsOverlaps_AndEachRunHasItsOwnIds()
    {
        await _cluster.Client.Nightly("n").EnableAsync();
        for (int halfHour = 0; halfHour < 17; halfHour++)
        {
            await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(30));
        }

        Guid[] ids = await _cluster.Client.Nightly("n").IdsAsync();
        Assert.Equal((3, 3), (ids.Length, ids.Distinct().Count()));
        Assert.DoesNotContain((await _cluster.Client.Admin.GetOutboxAsync()).Entries, entry => entry.IsDeadLetter);
    }

    [SlowFact]
    public async Task ParentsThatShareAHelper_ReuseOneChildKey()
    {
        foreach ((string key, string expected) in new[] { ("one", "2one"), ("two", "4two"), ("one", "6one") })
        {
            await _cluster.Client.Editor(key).StartEditAsync(key);
            await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
            Assert.Equal(expected, await _cluster.Client.Editor(key).WaitForEditAsync());
        }
    }

    private static async Task<string> RejectionAsync(Task call) => (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode;
}
