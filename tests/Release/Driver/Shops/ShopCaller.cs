namespace Dike.Release;

/// <summary>Places orders, each of which leaves a message, an effect and an event.</summary>
/// <param name="client">The client.</param>
/// <param name="ring">The shop's ring.</param>
/// <param name="supplierRing">Where its messages go.</param>
internal sealed class ShopCaller(IDikeClient client, string ring, string supplierRing) : ICaller
{
    private const string Key = "shop";
    private const string PausedRing = "paused";

    private readonly DikeCallOptions _options = new() { Ring = ring };
    private int _orders;

    public long Progress => Volatile.Read(ref _orders);

    /// <summary>The work of the first caller is done at once. That of the second stays pending until the upgrade is over.</summary>
    public static async Task<ICaller[]> CreateAsync(IDikeClient client)
    {
        await client.Admin.CreateRingAsync(nameof(Shop), partitions: 1, replicas: 3);
        await client.Admin.CreateRingAsync(nameof(Shop), partitions: 1, replicas: 3, PausedRing);
        await Expect.EventuallyAsync(async () => (await client.Admin.PauseEffectsAsync(PausedRing)).Problems.IsEmpty, "the pause");
        return [new ShopCaller(client, nameof(Shop), nameof(Account)), new ShopCaller(client, PausedRing, ShopStage.MissingRing)];
    }

    public async Task RunAsync(Func<bool> isStopped)
    {
        // Unpaced, the pending work would fill the outbox.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (await pace.WaitForNextTickAsync() && !isStopped())
        {
            // A node that is stopping may refuse a call as overloaded, which guarantees that the call was not applied.
            await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeOverloadedException>(OrderAsync()) is null, "an accepted order");
        }
    }

    public async Task CheckTotalsAsync()
    {
        IShop shop = client.Shop(Key, _options);
        if (ring == PausedRing)
        {
            Expect.Equal(_orders, (await shop.UnpaidAsync()).Length, "Pending effects");
            await client.Admin.CreateRingAsync(nameof(Account), partitions: 1, replicas: 3, supplierRing);
            await client.Admin.ResumeEffectsAsync(ring);
        }

        await Expect.EventuallyAsync(IsIdleAsync, $"the outbox and the consumers of {ring}");
        Item[] items = [.. Enumerable.Range(1, _orders).Select(ItemOf)];
        long supplied = await client.Account(Key, new() { Ring = supplierRing }).BalanceAsync();
        Expect.Equal(items.Sum(item => item.Cents), supplied, $"Messages of {ring}");
        IEnumerable<string> receipts = items.Select(item => $"{item.Name}: paid {item.Cents}");
        Expect.Equal(true, receipts.Order().SequenceEqual((await shop.ReceiptsAsync()).Order()), $"One result for each effect of {ring}");
        List<object?> events = await client.ShopEvents(Key, _options).ReadHistoryAsync().Select(one => one.Data).ToListAsync();
        Expect.Equal(true, events.SequenceEqual(items.Select((item, index) => new Ordered(item, index + 1))), $"All events of {ring}, in order");
        Console.WriteLine($"Ring {ring}: {_orders} messages, effects and events, each once.");
    }

    private static Item ItemOf(int number) => new("item", number);

    private async Task OrderAsync()
    {
        Expect.Equal(_orders + 1, await client.Shop(Key, _options).OrderAsync(ItemOf(_orders + 1), Key, supplierRing), $"Order in {ring}");
        Interlocked.Increment(ref _orders);
    }

    private async Task<bool> IsIdleAsync() =>
        await client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.All) { Ring = ring }) is { Entries: [], Problems: [] }
        && (await client.Admin.GetConsumersAsync(ring)).Consumers is [{ Lag: 0 }, { Lag: 0 }];
}
