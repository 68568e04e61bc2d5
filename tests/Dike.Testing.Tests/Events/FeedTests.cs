using static Dike.Testing.Tests.Events.BellScript;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class FeedTests
{
    [Fact]
    public Task Events_OfCommandsAndTransactionsThatFail_AreNotKept() => RunAsync(async run =>
    {
        await run.RingAsync("a");
        await Assert.ThrowsAsync<CommandRejectedException>(() => run.RingAsync("a", 1, "reject"));
        await Assert.ThrowsAsync<CommandFailedException>(() => run.RingAsync("a", 1, "throw"));
        await Assert.ThrowsAsync<CommandRejectedException>(() => RingAllAsync(last: "reject"));
        var undeclared = await Assert.ThrowsAsync<CommandFailedException>(() => run.Client.Bell("a").CrackAsync());
        await RingAllAsync(last: "");

        Assert.Contains("[Publishes<Cracked>]", undeclared.Message, StringComparison.Ordinal);
        DikeEvent[] all = await run.Client.BellEvents().ReadHistoryAsync().ToArrayAsync();
        Assert.Equal("aabcde", string.Concat(all.Select(one => one.Key).Order()));
        Assert.Equal([1, 2], (await run.Client.BellEvents("a").ReadHistoryAsync().ToArrayAsync()).Times());

        Task RingAllAsync(string last) =>
            run.Client.TransactAsync(tx => Array.ForEach(["a", "b", "c", "d", "e"], key => tx.Bell(key).Ring(1, key == "e" ? last : "")));
    });

    [Fact]
    public Task Cursor_OfAnyEvent_GivesExactlyTheRest_AcrossPagesAndPartitions() => RunAsync(async run =>
    {
        await Task.WhenAll("abcde".Select(key => run.RingAsync($"{key}", 4, new string('x', 50_000))));

        foreach ((IDikeEventFeed<IBell> feed, int count) in new[] { (run.Client.BellEvents(), 20), (run.Client.BellEvents("c"), 4) })
        {
            DikeEvent[] all = await feed.ReadHistoryAsync().ToArrayAsync();
            Assert.Equal(count, all.DistinctBy(one => one.Id).Count());
            Assert.All(all.GroupBy(one => one.Key), key => Assert.Equal([1, 2, 3, 4], key.Times()));
            for (int read = 1; read <= count; read += 3)
            {
                DikeEvent[] rest = await feed.ReadHistoryAsync(all[read - 1].Cursor).ToArrayAsync();
                Assert.Equal(all.Skip(read).Select(one => one.Id).Order(), rest.Select(one => one.Id).Order());
            }
        }
    });

    [Fact]
    public Task Cursor_ThatIsDamagedOrOfAnotherFeed_IsRefused() => RunAsync(async run =>
    {
        string good = await run.Client.BellEvents("a").GetCursorAsync();
        string[] others = [await run.Client.BellEvents("b").GetCursorAsync(), await run.Client.BellEvents().GetCursorAsync()];
        IEnumerable<string> edited = good.Select((letter, at) => good.Remove(at, 1).Insert(at, letter == 'B' ? "C" : "B"));

        foreach (string bad in edited.Concat([.. others, good[..^1], good + "A", "0", " ", "ü\ud800", "null"]))
        {
            Assert.Equal(DikeCursorProblem.Invalid, await ProblemAsync(run.Client.BellEvents("a"), bad));
        }
    });

    [Fact]
    public Task Cursor_AtTheTrimPoint_Reads_AndAnOlderOneStartsOverWithoutAGap() => RunAsync(
        async run =>
        {
            IDikeEventFeed<IBell> feed = run.Client.BellEvents("a");
            await run.RingAsync("a", 15);
            DikeEvent[] early = await feed.ReadHistoryAsync().ToArrayAsync();
            await run.RingAsync("a", 10);
            List<int> kept = (await feed.ReadHistoryAsync().ToArrayAsync()).Times();

            Assert.Equal(kept, (await feed.ReadHistoryAsync(early[kept[0] - 2].Cursor).ToArrayAsync()).Times());
            Assert.Equal(DikeCursorProblem.Expired, await ProblemAsync(feed, early[kept[0] - 3].Cursor));
            DikeFeedStart<int> start = await feed.StartFromAsync(bell => bell.TimesAsync());
            await run.RingAsync("a");
            Assert.Equal(25, start.Value);
            Assert.Equal([26], (await feed.ReadHistoryAsync(start.Cursor).ToArrayAsync()).Times());
        },
        Tiny);

    [Fact]
    public Task Reader_OfAQuietKey_OutlivesTheEventsOfOthers_AndAFailover() => RunAsync(
        async run =>
        {
            ValueTask<DikeEvent> next = run.Client.BellEvents("quiet").ReadAsync().FirstAsync();
            for (int left = 30; left > 0; left--)
            {
                await run.RingAsync("busy", 2);
            }

            run.Cluster.LeaderOf(2)!.Kill();
            await run.RingAsync("quiet");

            Assert.Equal(new Rung(1, ""), (await next).Data);
        },
        Tiny,
        nodes: 3);

    [Fact]
    public Task Reader_OfAQuietKey_OutlivesABurstLargerThanTheRetention() => RunAsync(
        async run =>
        {
            ValueTask<DikeEvent> next = run.Client.BellEvents("quiet").ReadAsync().FirstAsync();
            await run.RingAsync("busy");
            await run.RingAsync("busy", 100);
            await run.RingAsync("quiet");

            Assert.Equal(new Rung(1, ""), (await next).Data);
        },
        Tiny);

    [Fact]
    public Task Events_OfAKeyThatKeepsNoState_WakeItsReader_HoweverManyTheyAre() => RunAsync(async run =>
    {
        await run.RingAsync("a", 1, "forget");
        ValueTask<DikeEvent[]> read = run.Client.BellEvents("a").ReadAsync().Skip(1).Take(5000).ToArrayAsync();
        await run.WaitAsync(1);

        await run.RingAsync("a", 5000, "forget");
        await run.WaitAsync(1);

        Assert.True(read.IsCompleted);
        Assert.Equal(Enumerable.Range(1, 5000), (await read).Times());
    });

    [Fact]
    public Task Batches_OfAQuietKey_BringAFreshCursor() => RunAsync(
        async run =>
        {
            ValueTask<DikeEventBatch> next = run.Client.BellEvents("quiet").ReadBatchesAsync().FirstAsync();
            await run.WaitAsync(1);
            await run.RingAsync("busy");

            DikeEventBatch batch = await next;

            Assert.Empty(batch.Events);
            Assert.Equal(await run.Client.BellEvents("quiet").GetCursorAsync(), batch.Cursor);
        },
        Tiny);

    [Fact]
    public Task StartFrom_WithAnythingButOneQueryOfAKey_IsRefused() => RunAsync(async run =>
    {
        IDikeEventFeed<IBell> feed = run.Client.BellEvents("a");

        await Assert.ThrowsAsync<InvalidOperationException>(() => run.Client.BellEvents().StartFromAsync(bell => bell.TimesAsync()));
        await Assert.ThrowsAsync<InvalidOperationException>(() => feed.StartFromAsync(_ => Task.FromResult(1)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => feed.StartFromAsync(bell => Task.WhenAll(bell.TimesAsync(), bell.TimesAsync())));
        await Assert.ThrowsAsync<InvalidOperationException>(() => feed.StartFromAsync(bell => Task.WhenAny(bell.RingAsync(1, ""))));
        Assert.Equal(0, await run.Client.Bell("a").TimesAsync());
    });

    [Fact]
    public Task Deploy_ConvertsRetainedEvents_ForReadersOfBothBuilds() => RunAsync(async run =>
    {
        ValueTask<DikeEvent[]> following = run.Client.BellEvents("a").ReadAsync().Take(3).ToArrayAsync();
        await run.RingAsync("a", 1, "old");
        Assert.Equal(new Chimed(1, "old"), (await run.Client.ChimeEvents("a").ReadHistoryAsync().SingleAsync()).Data);

        await run.DeployAsync<Chime>();
        await run.RingAsync("a", 1, "new");
        await run.Client.Bell("a").CrackAsync();

        (DikeEvent[] older, DikeEvent[] newer) = (await following, await run.Client.ChimeEvents().ReadHistoryAsync().ToArrayAsync());
        Assert.Equal([new Rung(1, "old"), new Rung(2, "new"), null], older.Select(one => one.Data));
        Assert.Equal([new Chimed(1, "old"), new Chimed(2, "new", "high"), new Cracked()], newer.Select(one => one.Data));
        Assert.Equal(older.Select(one => (one.Id, one.Type, one.Time)), newer.Select(one => (one.Id, one.Type, one.Time)));
    });

    [Fact]
    public Task Deploy_ThatLacksTheTypeOfARetainedEvent_IsRefused_UntilItMayDropThem() => RunAsync(
        async run =>
        {
            await run.RingAsync("a");
            await run.DeployAsync<Chime>();
            await run.Client.Bell("a").CrackAsync();

            var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => run.DeployAsync<Bell>());
            Assert.Matches("retained event Cracked of Bell 'a'.*Name = .*event:Cracked", refusal.Message);

            await run.DeployAsync<Bell>(bells => bells.DropMembers = "event:Cracked");
            await run.RingAsync("a");
            Assert.Equal([1, 2], (await run.Client.BellEvents().ReadHistoryAsync().ToArrayAsync()).Times());
        },
        Tiny);

    [Fact]
    public void Context_OfAUnitTest_ListsWhatWasPublished()
    {
        var context = CommandContext.ForTest();

        new Bell().Ring(2, "note", context);

        Assert.Equal([new Rung(1, "note"), new Rung(2, "note")], context.Published);
    }

    private static async Task<DikeCursorProblem> ProblemAsync(IDikeEventFeed<IBell> feed, string cursor) =>
        (await Assert.ThrowsAsync<DikeCursorException>(async () => await feed.ReadAsync(cursor).FirstAsync())).Problem;
}
