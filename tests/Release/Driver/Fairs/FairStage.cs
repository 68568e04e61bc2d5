namespace Dike.Release;

/// <summary>The keys of one stage of <see cref="FairData"/>, and the commands that write them.</summary>
internal sealed record FairStage(string Key)
{
    public static FairStage[] All { get; } = [new("snapshot"), new("tail")];

    /// <summary>Stalls that stay open. Each one's sign is its key.</summary>
    public string[] Stalls => [.. Enumerable.Range(0, 4).Select(number => $"{Key}-stall-{number}")];

    /// <summary>A stall that was erased although it had rejected a payment, and was then paid again.</summary>
    public string Erased => $"{Key}-erased";

    /// <summary>A booth whose callers have given up. The next stage, or else the next build, serves them.</summary>
    public string Later => $"{Key}-later";

    /// <summary>A key without an instance. In 0.5, Tab and KeptTab keep its coins of 30 and 70. In the hasty tabs, its coin has expired.</summary>
    public string Early => $"{Key}-early";

    /// <summary>A tab that has ended with an unread signal that can start an instance.</summary>
    public string UnreadCoin => $"{Key}-unread-coin";

    /// <summary>A tab that has ended with another unread signal.</summary>
    public string UnreadCue => $"{Key}-unread-cue";

    /// <summary>Returns once a timer has failed for each length.</summary>
    public static async Task FailTimersAsync(ILamp lamp, IEnumerable<int> lengths)
    {
        foreach (int length in lengths)
        {
            await lamp.FlashSoonAsync(length);
        }

        await lamp.MarkSoonAsync();
        await Expect.EventuallyAsync(async () => await lamp.FlashesAsync() > 0, "the timers");
    }

    /// <summary>Up to level 7, the callers' client has released only the ticket that says so.</summary>
    public static async Task ServeAsync(IBooth booth, int levelOfCallers)
    {
        await booth.ServeAsync();
        Expect.Equal(levelOfCallers <= 7 ? "[open][lapsed]" : "[lapsed][lapsed]", await booth.ServedAsync(), "Tickets of callers who gave up");
    }

    public static Task EntryAsync(IDikeClient client, string ring, Func<DikeOutboxEntry, bool> match) => Expect.EventuallyAsync(
        async () => (await client.Admin.GetOutboxAsync(new OutboxFilter(OutboxParts.All) { Ring = ring })).Entries.Any(match),
        $"an entry in the outbox of {ring}");

    public async Task WriteAsync(IDikeClient client)
    {
        await GiveUpAsync(client.Booth(Key));
        await GiveUpAsync(client.Booth(Later));
        await WriteShowAsync(client);
        await WriteStallsAsync(client);
        await FailTimersAsync(client.Lamp(Key), Enumerable.Repeat(1, 40));
        await WriteTabsAsync(client);

        // By now, the client has released the tickets that lapse.
        await ServeAsync(client.Booth(Key), Levels.Newest);
    }

    private static async Task GiveUpAsync(IBooth booth)
    {
        using var patience = new CancellationTokenSource();
        Task first = booth.WaitAsync(patience.Token);
        await Expect.EventuallyAsync(async () => await booth.WaitingAsync() == 1, "the first ticket");
        Task second = booth.WaitBrieflyAsync(patience.Token);
        await Expect.EventuallyAsync(async () => await booth.WaitingAsync() == 2, "the second ticket");
        await patience.CancelAsync();
        await Task.WhenAll(first, second).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteShowAsync(IDikeClient client)
    {
        await client.Show(Key).StartStageAsync();
        Expect.Equal(2, await client.Show(Key).UpdateAsync(new Booking(2)), "Seats");
        await EntryAsync(client, nameof(Show), entry => entry.Key == Key && entry.LastError is not null);
    }

    private async Task WriteStallsAsync(IDikeClient client)
    {
        foreach (string key in Stalls.Append(Erased))
        {
            await client.Stall(key).OpenAsync(key, ["Tea", Key]);
            await client.Stall(key).LabelAsync(1.5m);
        }

        Task taken = client.Stall(Stalls[0]).OpenAsync(Stalls[1].ToUpperInvariant(), []);
        Expect.Equal("Sign", (await Expect.ErrorOfAsync<CommandRejectedException>(taken))?.UniqueName, "The rule of a taken sign");

        await client.Stall(Stalls[0]).PayAsync(Erased);
        await EntryAsync(client, nameof(Stall), entry => entry.IsDeadLetter && entry.Key == Erased);
#if MARKETS
        // From release 0.6, the rejected payment would stop the erasure.
        string letter = (await client.Admin.GetOutboxAsync(new(OutboxParts.DeadLetters))).Entries.Single(entry => entry.Key == Erased).Id;
        await client.Admin.DiscardOutboxEntryAsync(letter);
#endif
        await client.Stall(Erased).CloseAsync();
        await client.Stall(Stalls[1]).PayAsync(Erased);
        await EntryAsync(client, nameof(Stall), entry => entry.IsDeadLetter && entry.Key == Erased);
    }

    private async Task WriteTabsAsync(IDikeClient client)
    {
#if MARKETS
        // From release 0.6, these tabs take no early signals, and an unread coin starts the next instance.
        foreach (Coin coin in (Coin[])[new(30), new(70), new(5)])
        {
            await client.Tab(UnreadCoin).SignalOrStartAsync(coin);
        }

        await client.Tab(UnreadCoin).SignalAsync(new Cue());
        await client.Tab(UnreadCue).SignalOrStartAsync(new Coin(30));
        await client.Tab(UnreadCue).SignalAsync(new Cue());
        await client.Tab(UnreadCue).SignalAsync(new Cue());
        await client.Tab(UnreadCue).SignalAsync(new Coin(70));
#else
        foreach (Coin coin in (Coin[])[new(30), new(70)])
        {
            await client.Tab(Early).SignalAsync(coin);
            await client.KeptTab(Early).SignalAsync(coin);
            await client.Tab(UnreadCue).SignalAsync(new Cue());
            await client.Tab(UnreadCue).SignalOrStartAsync(coin);
            await client.Tab(UnreadCoin).SignalOrStartAsync(coin);
        }

        await client.Tab(UnreadCoin).SignalOrStartAsync(new Coin(5));
        await client.Tab(UnreadCoin).SignalAsync(new Cue());
        Expect.Equal(Workflows.WorkflowPhase.Completed, (await client.Tab(UnreadCoin).StatusAsync()).Phase, "The phase of a tab");
#endif

        await client.HastyTab(Early).SignalAsync(new Coin(30));
        await client.HastyKeptTab(Early).SignalAsync(new Coin(30));
        await EntryAsync(client, nameof(HastyTab), entry => entry.IsDeadLetter && entry.Key == Early);
        await EntryAsync(client, nameof(HastyKeptTab), entry => entry.IsDeadLetter && entry.Key == Early);
    }
}
