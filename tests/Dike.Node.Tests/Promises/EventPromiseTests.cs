using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Feeds and consumers get all events, in order for each key.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class EventPromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task Feeds_GiveEachEventOnce_InOrder()
    {
        IDikeEventFeed<IWitness> feed = cluster.ClientOf(1).WitnessEvents();
        string cursor = await feed.GetCursorAsync();
        Task<List<DikeEvent>> reading = feed.ReadAsync(cursor).Where(one => Outside.IsOf("feed", one.Key)).Take(Calls).ToListAsync().AsTask();

        await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("feed", call)).AnnounceAsync(call));

        List<DikeEvent> events = await reading.WaitAsync(TestCluster.Bound);
        RequireInOrder(events, Calls);

        // A cursor from the middle continues with exactly the rest.
        List<DikeEvent> rest = await feed.ReadHistoryAsync(events[Calls / 2].Cursor).Where(one => Outside.IsOf("feed", one.Key)).ToListAsync();
        Assert.Equal(events.Skip((Calls / 2) + 1).Select(one => one.Id).Order(), rest.Select(one => one.Id).Order());
    }

    [Fact]
    public async Task ValueAndCursor_AreFromOneInstant()
    {
        await cluster.CallAsync(Calls / 2, async (dike, call) =>
        {
            string key = KeyOf("start-from", call % 16);
            IDikeEventFeed<IWitness> feed = dike.WitnessEvents(key);
            DikeFeedStart<long> start = await feed.StartFromAsync(witness => witness.AnnouncementsAsync());
            await dike.Witness(key).AnnounceAsync(call);
            DikeEvent next = await feed.ReadHistoryAsync(start.Cursor).FirstAsync();
            Assert.Equal(start.Value + 1, ((Announced)next.Data!).Position);
        });
    }

    [Fact]
    public async Task Consumers_GetEachEvent_InOrder_AsTheFeedHasIt()
    {
        await cluster.CallAsync(Calls, (dike, call) => dike.Witness(KeyOf("consume", call), RingOf(call)).AnnounceAsync(call));

        DikeEvent[] consumed = await ConsumedAsync("consume", Calls);

        RequireInOrder(consumed, Calls);
        Assert.Equal((await cluster.Client.EventsAsync("consume")).Select(Describe).Order(), consumed.Select(Describe).Order());
        RingRoute ring = await cluster.RouteAsync();
        RequireAll("a batch is of one partition", cluster.Outside.BatchesOf("consume"), batch =>
            batch.DistinctBy(one => (one.Ring, ring.PartitionOf(one.Key))).Count() == 1);

        static string Describe(DikeEvent one) => $"{one.Id} {one.Ring} {one.Key} {one.Type} {one.Sequence} {one.Time:O} {one.Data}";
    }

    [Fact]
    public async Task LaterEvents_PassAParkedOne()
    {
        int[] numbers = [.. Enumerable.Range(1, FewCalls).Select(number => number % 37 == 0 ? -number : number)];
        await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf("park", call), RingOf(call)).AnnounceAsync(numbers[call]));

        DikeEvent[] consumed = await ConsumedAsync("park", numbers.Count(number => number > 0));

        Assert.Equal(numbers.Where(number => number > 0), consumed.Select(one => ((Announced)one.Data!).Number).Order());
    }

    [Fact]
    public async Task Erase_RemovesOnlyItsKeysEarlierEvents()
    {
        await cluster.CallAsync(FewCalls, (dike, call) => dike.Witness(KeyOf("erase-events", call), RingOf(call)).AnnounceAsync(call));
        DikeEvent[] before = await cluster.Client.EventsAsync("erase-events");
        string[] erased = KeysOf("erase-events")[..(Keys / 2)];

        await Task.WhenAll(erased.Select(key => cluster.Client.Witness(key).EraseAsync(FewCalls)));

        var after = (await cluster.Client.EventsAsync("erase-events")).ToLookup(one => ((Announced)one.Data!).Number == FewCalls);
        IEnumerable<DikeEvent> kept = before.Where(one => one.Ring != Rings[0] || !erased.Contains(one.Key));
        Assert.Equal(kept.Select(one => one.Id).Order(), after[false].Select(one => one.Id).Order());
        Assert.Equal(erased.Order(), after[true].Select(one => one.Key).Order());
    }

    private static void RequireInOrder(IReadOnlyCollection<DikeEvent> events, int count)
    {
        Assert.Equal(Enumerable.Range(0, count), events.Select(one => ((Announced)one.Data!).Number).Order());
        DikeEvent[][] keys = [.. events.GroupBy(one => (one.Ring, one.Key)).Select(key => key.ToArray())];
        RequireAll("a key has no gap", keys.SelectMany(key => key.Index()), one => ((Announced)one.Item.Data!).Position == one.Index + 1);
        RequireAll("sequences rise and time goes on", keys.SelectMany(key => key.Neighbours()), pair =>
            pair.Later.Sequence > pair.Earlier.Sequence && pair.Later.Time >= pair.Earlier.Time);
    }

    /// <summary>The first delivery of each event, because events can come twice.</summary>
    private Task<DikeEvent[]> ConsumedAsync(string test, int count) => Eventually.GetAsync(
        () => Task.FromResult(cluster.Outside.BatchesOf(test).SelectMany(batch => batch).DistinctBy(one => one.Id).ToArray()),
        events => events.Length >= count,
        $"{count} events");
}
