using Dike.Workflows;

namespace Dike.Release;

/// <summary>Draws in commands, transactions, timers and messages, and starts workflows that end only after the upgrade.</summary>
internal sealed class ClubCaller(IDikeClient client) : ICaller
{
    private const int RoundsPerTrip = 10;

    private readonly List<string> _replies = [];
    private readonly Dictionary<string, string> _drawnByTrip = [];
    private int _rounds;

    public long Progress => Volatile.Read(ref _rounds);

    public static async Task<ICaller[]> CreateAsync(IDikeClient client)
    {
        await ClubNodes.RingsAsync(client);
        return [.. await ShopCaller.CreateAsync(client), new ClubCaller(client)];
    }

    public async Task RunAsync(Func<bool> isStopped)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await pace.WaitForNextTickAsync() && !isStopped())
        {
            IRaffle raffle = client.Raffle(KeyOf(_rounds));
            await AcceptedAsync(async () => _replies.Add(await raffle.DrawAsync("command")));
            await AcceptedAsync(() => raffle.DrawLaterAsync("timer", TimeSpan.Zero));
            await AcceptedAsync(() => raffle.DrawAtAsync(KeyOf(_rounds), "message"));
            await AcceptedAsync(() => client.TransactAsync(parts =>
            {
                parts.Raffle(KeyOf(_rounds)).Draw("part");
                parts.Member(KeyOf(_rounds)).Join("Oslo", _rounds);
            }));
            if (_rounds % RoundsPerTrip == 0)
            {
                await StartTripAsync(KeyOf(_rounds));
            }

            Interlocked.Increment(ref _rounds);
        }
    }

    public async Task CheckTotalsAsync()
    {
        foreach ((int round, string reply) in _replies.Index())
        {
            Drawing[] drawings = [];
            await Expect.EventuallyAsync(async () => (drawings = await client.Raffle(KeyOf(round)).DrawingsAsync()).Length >= 4, "all drawings");
            Expect.Equal("command message part timer", string.Join(' ', drawings.Select(one => one.Origin).Order()), $"Drawings of round {round}");
            Expect.Equal(reply, drawings[0].Values, $"The values of round {round}");
        }

        foreach ((string key, string drawn) in _drawnByTrip)
        {
            await client.Trip(key).SignalAsync(new Approval("ann"));
            string result = await client.Trip(key).WaitForTravelAsync().WaitAsync(Expect.Timeout);
            Expect.Equal($"{drawn} | ann", result[..result.LastIndexOf(" | ", StringComparison.Ordinal)], $"The result of trip {key}");
        }

        Expect.Equal(_rounds, await client.MemberPartitions().ByCity("Oslo").CountAsync(), "Indexed members");
        Console.WriteLine($"Clubs: {_rounds} rounds of drawings and {_drawnByTrip.Count} workflows have kept their values.");
    }

    /// <summary>A node that is stopping may refuse a call as overloaded, which guarantees that the call was not applied.</summary>
    public static Task AcceptedAsync(Func<Task> call) =>
        Expect.EventuallyAsync(async () => await Expect.ErrorOfAsync<DikeOverloadedException>(call()) is null, "an accepted call");

    private static string KeyOf(int round) => $"round-{round}";

    private async Task StartTripAsync(string key)
    {
        await AcceptedAsync(() => client.Trip(key).StartTravelAsync(Plot.Race, ""));
        await AcceptedAsync(async () =>
        {
            WorkflowStatus status = await client.Trip(key).StatusAsync();
            _drawnByTrip.Add(key, status.Progress!);
        });
    }
}
