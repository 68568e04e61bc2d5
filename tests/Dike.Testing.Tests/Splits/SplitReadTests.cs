
namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Readers continue after a split where they were, and miss or repeat nothing.</summary>
public sealed class SplitReadTests : SplitCluster
{
    private const string Consumer = "books";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cursors_OfTheRing_GiveExactlyTheRest_AfterEachSplit(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await AddToAllAsync(1);
        string ofOne = await Client.StallEvents().GetCursorAsync();
        await AddToAllAsync(2);
        await SplitAsync(2);
        await AddToAllAsync(3);
        string ofTwo = await Client.StallEvents().GetCursorAsync();
        await AddToAllAsync(4);

        await SplitAsync(6);
        await AddToAllAsync(5);

        AssertCounts([1, 2, 3, 4, 5], await Client.StallEvents().ReadHistoryAsync().ToArrayAsync());
        AssertCounts([2, 3, 4, 5], await Client.StallEvents().ReadHistoryAsync(ofOne).ToArrayAsync());
        AssertCounts([4, 5], await Client.StallEvents().ReadHistoryAsync(ofTwo).ToArrayAsync());
    }

    [Fact]
    public async Task Cursors_OfKeys_GiveExactlyTheRest_AndEventsKeepTheirIds()
    {
        await StartAsync();
        await AddToAllAsync(1);
        await AddToAllAsync(2);
        DikeEvent[][] before = await OnAllAsync(key => Client.StallEvents(key).ReadHistoryAsync().ToArrayAsync().AsTask());

        await SplitAsync();
        await AddToAllAsync(3);

        foreach (DikeEvent[] old in before)
        {
            DikeEvent[] rest = await Client.StallEvents(old[0].Key).ReadHistoryAsync(old[0].Cursor).ToArrayAsync();
            Assert.Equal([2, 3], CountsOf(rest));
            Assert.Equal((old[1].Id, old[1].Sequence, old[1].Time), (rest[0].Id, rest[0].Sequence, rest[0].Time));
            Assert.True(rest[1].Sequence > rest[0].Sequence);
        }
    }

    [Fact]
    public async Task Cursor_OfAnotherClusterWithAFittingCount_IsRefused()
    {
        await StartAsync();
        await AddToAllAsync(1);
        string foreign = await Client.StallEvents().GetCursorAsync();
        await StartAsync(new DikeTestClusterOptions { Seed = 2 }.AddStateMachine<Stall>(ring => ring.Partitions = 1));
        await AddToAllAsync(1);

        await SplitAsync();

        var refusal = await Assert.ThrowsAsync<DikeCursorException>(() => Client.StallEvents().ReadHistoryAsync(foreign).ToArrayAsync().AsTask());
        Assert.Equal(DikeCursorProblem.Replaced, refusal.Problem);
    }

    [Fact]
    public async Task OpenFeeds_Continue()
    {
        await StartAsync();
        Task<DikeEvent[]> ring = Client.StallEvents().ReadAsync().Take(2 * Keys.Length).ToArrayAsync().AsTask();
        Task<DikeEvent[]> key = Client.StallEvents(Keys[0]).ReadAsync().Take(2).ToArrayAsync().AsTask();
        await AddToAllAsync(1);

        await SplitAsync();
        await AddToAllAsync(2);
        await SettleAsync();

        AssertCounts([1, 2], await ring);
        Assert.Equal([1, 2], CountsOf(await key));
    }

    [Fact]
    public async Task OpenWatches_Continue_AndRepeatNoValue()
    {
        await StartAsync();
        await AddToAllAsync(1);
        IAsyncEnumerator<int>[] watches = [.. Keys.Select(key => Client.Stall(key).WatchStockAsync().GetAsyncEnumerator())];
        await Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
        Assert.All(watches, watch => Assert.Equal(1, watch.Current));
        Task<bool[]> changes = Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
        await SettleAsync();

        await SplitAsync();
        await SettleAsync();
        await AddToAllAsync(1);

        Assert.DoesNotContain(false, await changes);
        Assert.All(watches, watch => Assert.Equal(2, watch.Current));
        await Task.WhenAll(watches.Select(watch => watch.DisposeAsync().AsTask()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Consumer_GetsEachEventOnce(bool isOnDisk)
    {
        await StartConsumerAsync(isOnDisk);
        await AddToAllAsync(1);

        await SplitAsync();
        await AddToAllAsync(2);
        await SettleAsync();

        AssertCounts([1, 2], Outside.Heard);
        Assert.Distinct(Outside.Heard.Select(one => one.Id));
        Assert.True(await Admin.GetConsumersAsync() is { Consumers: [{ Lag: 0, Partitions: 4, MissedUntil: null }], Problems: [] });
    }

    [Fact]
    public async Task PausedConsumer_StaysPaused_AndThenGetsTheRest()
    {
        await StartConsumerAsync();
        await AddToAllAsync(1);
        await SettleAsync();
        await Admin.PauseConsumerAsync(Consumer);
        await AddToAllAsync(2);

        await SplitAsync();
        await AddToAllAsync(3);
        await SettleAsync();

        DikeConsumerStatus paused = Assert.Single((await Admin.GetConsumersAsync()).Consumers);
        Assert.Equal((DikeConsumerState.Paused, 2 * Keys.Length), (paused.State, (int)paused.Lag));
        AssertCounts([1], Outside.Heard);
        await Admin.ResumeConsumerAsync(Consumer);
        await SettleAsync();
        AssertCounts([1, 2, 3], Outside.Heard);
    }

    [Fact]
    public async Task ParkedEvents_StayParked_AndCanBeRetried()
    {
        await StartConsumerAsync();
        Outside.BadCount = 1;
        await AddToAllAsync(1);
        await Cluster.RunUntilIdleAsync();

        await SplitAsync();
        Outside.BadCount = null;
        await AddToAllAsync(2);
        await SettleAsync();

        Assert.Equal(Keys.Length, Assert.Single((await Admin.GetConsumersAsync()).Consumers).ParkedEvents);
        await Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await SettleAsync();
        AssertCounts([2, 1], Outside.Heard);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Index_FindsEachKeyOnce_AndFollowsLaterChanges(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await Task.WhenAll(Keys.Select((key, number) => Client.Stall(key).MoveAsync(number < 10 ? "Oslo" : "Rome")));

        await SplitAsync();

        Assert.Equal(Keys[..10], await Client.StallPartitions().ByTown("Oslo").KeysAsync().Order().ToArrayAsync());
        await Client.Stall(Keys[9]).MoveAsync("Rome");
        Assert.Equal(Keys[9..], await Client.StallPartitions().ByTown("Rome").KeysAsync().Order().ToArrayAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PageCursors_GiveTheRest(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await OnAllAsync(key => Client.Stall(key).MoveAsync("Oslo"));
        IStallPartitions stalls = Client.StallPartitions();
        DikeKeyPage<string> ofKeys = await stalls.KeysAsync().ToKeyPageAsync(5);
        DikeKeyPage<string> ofIndex = await stalls.ByTown("Oslo").KeysAsync().ToKeyPageAsync(7);

        await SplitAsync();

        Assert.Equal(Keys[5..], (await stalls.KeysAsync().ToKeyPageAsync(100, ofKeys.NextCursor)).Items);
        Assert.Equal(Keys[7..], (await stalls.ByTown("Oslo").KeysAsync().ToKeyPageAsync(100, ofIndex.NextCursor)).Items);
    }

    private static IEnumerable<int> CountsOf(IEnumerable<DikeEvent> events) => events.Select(one => ((Stocked)one.Data!).Count);

    /// <summary>Each key has these events, in this order.</summary>
    private static void AssertCounts(int[] expected, IReadOnlyList<DikeEvent> events) =>
        Assert.All(Keys, key => Assert.Equal(expected, CountsOf(events.Where(one => one.Key == key))));

    private Task StartConsumerAsync(bool isOnDisk = false) =>
        StartAsync(isOnDisk, node => node.StateMachines.AddConsumer<Stall, Wholesaler>(Consumer));
}
