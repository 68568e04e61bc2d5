namespace Dike.Release;

/// <summary>Claims unique values, and formats numbers in the host's culture, which all replicas must stop doing at one slot.</summary>
internal sealed class FairCaller(IDikeClient client) : ICaller
{
    private readonly List<string> _stalls = [];
    private int _rounds;

    public long Progress => Volatile.Read(ref _rounds);

    public static async Task<ICaller[]> CreateAsync(IDikeClient client)
    {
        await FairNodes.RingsAsync(client);
        await Levels.ReachNewestAsync(client);
        return [.. await ClubCaller.CreateAsync(client), new FairCaller(client)];
    }

    public async Task RunAsync(Func<bool> isStopped)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await pace.WaitForNextTickAsync() && !isStopped())
        {
            IStall stall = client.Stall(KeyOf(_rounds));
            await ClubCaller.AcceptedAsync(() => stall.LabelAsync(1.5m));

            // A claim is aborted, and not applied, if its ring is without a leader for too long.
            await Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeAbortedException>(OpenAsync(stall)) is null, "a claim");
            await ClubCaller.AcceptedAsync(async () => _stalls.Add(await stall.ReadAsync()));
            Interlocked.Increment(ref _rounds);
        }
    }

    public async Task CheckTotalsAsync()
    {
        await Levels.ReachNewestAsync(client);
        foreach ((int round, string stall) in _stalls.Index())
        {
            Expect.Equal(stall, await client.Stall(KeyOf(round)).ReadAsync(), $"The stall of round {round}");
            Expect.Equal(KeyOf(round), await client.StallPartitions().OwnerOfSignAsync(KeyOf(round)), "The owner of a sign");
        }

        Expect.Equal(_rounds, await client.StallPartitions().ByGoods("tea").CountAsync(), "Indexed stalls");
        Console.WriteLine($"Fairs: {_rounds} stalls have kept their signs and labels, and the cluster has the newest feature level.");
    }

    private static string KeyOf(int round) => $"stall-{round}";

    private Task OpenAsync(IStall stall) => ClubCaller.AcceptedAsync(() => stall.OpenAsync(KeyOf(_rounds), ["Tea"]));
}
