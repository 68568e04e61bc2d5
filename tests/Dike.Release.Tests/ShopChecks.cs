namespace Dike.Release.Tests;

/// <summary>Knows every value that <see cref="ShopData"/> stored, before and after its pending work is done.</summary>
internal sealed class ShopChecks(IDikeClient client, Outside outside, bool hasTransactions)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static Item[] HeldItems => [.. ShopStage.All.Select(stage => stage.Held)];

    private Item[] ReservedItems => hasTransactions ? [.. ShopStage.All.Select(stage => stage.Reserved)] : [];

    public static async Task AssertIdleTillsAsync(IDikeClient client)
    {
        for (int number = 0; number < ShopData.IdleTills; number++)
        {
            Assert.Equal((1, number / 100m, 0), await client.Till(ShopData.IdleTill(number)).ReadAsync(Token));
        }
    }

    public async Task FinishPendingWorkAsync()
    {
        Dictionary<Guid, Item> unpaid = [];
        foreach (ShopStage stage in ShopStage.All)
        {
            unpaid.Add(Assert.Single(await client.Shop(stage.Key).UnpaidAsync(Token)), stage.Held);
            Assert.Equal([ReceiptOf(stage.Done)], await client.Shop(stage.Key).ReceiptsAsync(Token));
            await client.Account(stage.Debtor).DepositAsync(10, "caller", Token);
        }

        await AssertWaitingAsync();
        outside.Open();
        await client.Admin.CreateRingAsync(nameof(Account), partitions: 1, replicas: 3, ShopStage.MissingRing, Token);
        Assert.Empty((await client.Admin.ResumeEffectsAsync(nameof(Shop), Token)).Problems);
        Assert.Empty((await client.Admin.ResumeConsumerAsync(nameof(Outside.Search), nameof(Shop), Token)).Problems);
        Assert.Equal(4, (await client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters), Token)).Entries);

        await AssertFinishedAsync();
        Assert.All(unpaid, effect => Assert.Equal(effect.Value, outside.Charges[effect.Key]));
    }

    public async Task AssertFinishedAsync()
    {
        await AssertIdleTillsAsync(client);
        if (hasTransactions)
        {
            await AssertTransactionsAsync();
        }

        await Expect.EventuallyAsync(async () => await OutboxAsync() is { Entries: [], Problems: [] }, "empty outboxes");
        foreach (ShopStage stage in ShopStage.All)
        {
            await AssertStageAsync(stage);
        }

        // The same effect may run twice, but only under one id.
        Assert.Equal(ByName([.. HeldItems, .. ReservedItems]), ByName(outside.Charges.Values));
        Assert.Equal(ShopStage.All.Select(stage => stage.Owed), ByName(outside.Reminders.Values));

        await Expect.EventuallyAsync(async () => await ConsumersAsync() is [{ Lag: 0 }, { Lag: 0 }], "the consumers");
        ShopStage tail = ShopStage.All[1];
        Assert.Equal(ByName([.. HeldItems, tail.Done, .. ReservedItems]), ConsumedBy(nameof(Outside.Ledger)));
        Assert.Equal(ByName([tail.Held, .. ReservedItems]), ConsumedBy(nameof(Outside.Search)));
    }

    private static string ReceiptOf(Item item) => $"{item.Name}: paid {item.Cents}";

    private static Item[] ByName(IEnumerable<Item> items) => [.. items.OrderBy(item => item.Name, StringComparer.Ordinal)];

    private async Task AssertWaitingAsync()
    {
        OutboxReport outbox = await OutboxAsync();
        Assert.Empty(outbox.Problems);
        foreach (ShopStage stage in ShopStage.All)
        {
            IEnumerable<string> entries =
                from entry in outbox.Entries
                where (entry.Key == stage.Key || entry.Key == stage.Debtor) && entry.PeerRing != nameof(Till)
                select $"{entry.Ring} {entry.Kind} {entry.Method}{(entry.IsDeadLetter ? " dead" : "")}";
            Assert.Equal(
                ["Account Received Withdraw dead", "Shop Effect Charge", "Shop Effect Remind dead", "Shop Message Deposit"], entries.Order());
        }

        DikeConsumerStatus[] consumers = await ConsumersAsync();
        Assert.Equal([DikeConsumerState.Running, DikeConsumerState.Paused], consumers.OrderBy(one => one.Name).Select(one => one.State));
        Assert.Empty(outside.Consumed);
    }

    private async Task AssertStageAsync(ShopStage stage)
    {
        ITill till = client.Till(stage.Key);
        await Expect.EventuallyAsync(async () => (await till.ReadAsync(Token)).Sales > 2, "the pending timer");
        Assert.Equal((3, 19.99m + 5.01m + 0.5m, 31_000), await till.ReadAsync(Token));
        Assert.Equal(100 + 1 + 10 + 2, await client.Fare(stage.Key).PaidAsync(Token));

        Assert.Empty(await client.Shop(stage.Key).UnpaidAsync(Token));
        Assert.Equal([ReceiptOf(stage.Done), ReceiptOf(stage.Held)], await client.Shop(stage.Key).ReceiptsAsync(Token));
        await AssertSuppliedAsync(client.Account(stage.Key), stage.Done);
        await AssertSuppliedAsync(client.Account(stage.Key, new() { Ring = ShopStage.MissingRing }), stage.Held);
        await Expect.EventuallyAsync(async () => await client.Account(stage.Debtor).BalanceAsync(Token) < 10, "the retried message");
        Assert.Equal(10 - stage.Owed.Cents, await client.Account(stage.Debtor).BalanceAsync(Token));
        Assert.Equal([new Ordered(stage.Done, 1), new Ordered(stage.Held, 2)], await EventsAsync(stage.Key));
    }

    /// <summary>The prepared transactions commit, now that their third group is back.</summary>
    private async Task AssertTransactionsAsync()
    {
        RoutingTable table = await client.Admin.GetRoutingTableAsync(Token);
        foreach (ShopStage stage in ShopStage.All)
        {
            ITill till = client.Till(stage.Locked);
            await Expect.EventuallyAsync(async () => (await till.ReadAsync(Token)).Sales > 1, "the message behind the lock");
            Assert.Equal((2, 7.25m + 0.25m, 0), await till.ReadAsync(Token));
            IAccount payee = client.Account(new StoredKeys(table, stage.Key).RemotePayee, new() { Ring = StoredKeys.RemoteRing });
            Assert.Equal(10, await payee.BalanceAsync(Token));

            IShop shop = client.Shop(stage.Locked);
            await Expect.EventuallyAsync(async () => await shop.UnpaidAsync(Token) is [], "the effect of the transaction");
            Assert.Equal([ReceiptOf(stage.Reserved)], await shop.ReceiptsAsync(Token));
            await AssertSuppliedAsync(client.Account(stage.Locked), stage.Reserved);
            Assert.Equal([new Ordered(stage.Reserved, 1)], await EventsAsync(stage.Locked));
        }
    }

    private static async Task AssertSuppliedAsync(IAccount supplier, Item item)
    {
        await Expect.EventuallyAsync(async () => await supplier.BalanceAsync(Token) > 0, $"the message for {item.Name}");
        Assert.Equal((item.Cents, item.Cents), (await supplier.BalanceAsync(Token), await supplier.DepositedByAsync(item.Name, Token)));
    }

    /// <summary>Events may come twice, but only under one id.</summary>
    private Item[] ConsumedBy(string consumer) =>
        ByName(outside.Consumed.Where(one => one.Consumer == consumer).DistinctBy(one => one.Event.Id)
            .Select(one => ((Ordered)one.Event.Data!).Item));

    private async Task<List<object?>> EventsAsync(string key) =>
        await client.ShopEvents(key).ReadHistoryAsync(cancellationToken: Token).Select(one => one.Data).ToListAsync(Token);

    private Task<OutboxReport> OutboxAsync() => client.Admin.GetOutboxAsync(cancellationToken: Token);

    private async Task<DikeConsumerStatus[]> ConsumersAsync() => [.. (await client.Admin.GetConsumersAsync(nameof(Shop), Token)).Consumers];
}
