namespace Dike.Release;

/// <summary>Runs procedures and sends messages in a shared log. It is the only writer of its keys, so it knows every correct reply.</summary>
internal sealed class MarketCaller(IDikeClient client) : ICaller
{
    private const int Stock = 1_000_000;
    private const int Price = 3;
    private const string Key = "caller";

    private readonly List<Guid> _receipts = [];
    private int _rounds;

    public long Progress => Volatile.Read(ref _rounds);

    public static async Task<ICaller[]> CreateAsync(IDikeClient client)
    {
        ICaller[] others = await FairCaller.CreateAsync(client);
        await MarketNodes.RingsAsync(client);
        await client.Ware(Key).OfferAsync(Key, Price, Stock);
        await client.Purse(Key).DepositAsync(Price * Stock);
        return [.. others, new MarketCaller(client)];
    }

    public async Task RunAsync(Func<bool> isStopped)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await pace.WaitForNextTickAsync() && !isStopped())
        {
            IReceipt receipt = client.Receipt(KeyOf(_rounds));
            int left = Stock - _rounds - 1;
            await ClubCaller.AcceptedAsync(async () => Expect.Equal(Price * left, await receipt.BuyAsync(Key, Key, 1), "The balance after a sale"));
            await ClubCaller.AcceptedAsync(async () => Expect.Equal((Price * left, left), await receipt.AuditAsync(Key, Key), "The audit"));
            await ClubCaller.AcceptedAsync(async () => _receipts.Add((await receipt.ReadAsync()).Id));

            // The builds differ in what this stores, so the replicas agree only if the feature level decides.
            await ClubCaller.AcceptedAsync(() => client.Receipt($"lazy-{_rounds}").RecordLazilyAsync([Key]));
            await ClubCaller.AcceptedAsync(() => client.Purse(Key).TipAsync("tipped", 1));
            await ClubCaller.AcceptedAsync(() => client.Purse(Key).GiveSoonAsync("given"));
            Interlocked.Increment(ref _rounds);
        }
    }

    public async Task CheckTotalsAsync()
    {
        foreach ((int round, Guid id) in _receipts.Index())
        {
            Expect.Equal(id, (await client.Receipt(KeyOf(round)).ReadAsync()).Id, $"The receipt of round {round}");
        }

        await MarketStage.BalanceAsync(client.Purse("tipped"), _rounds);
        await MarketStage.BalanceAsync(client.Purse("given"), 5 * _rounds);
        Console.WriteLine($"Markets: {_rounds} rounds of procedures and messages in a shared log were applied exactly once.");
    }

    private static string KeyOf(int round) => $"receipt-{round}";
}
