namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ParkedEventTests : ConsumerScript
{
    private static readonly OutboxFilter Parked = new(OutboxParts.DeadLetters) { PeerRing = "consumer:ear" };

    [Fact]
    public Task BadEvents_BecomeDeadLetters_ThatOutliveTheRetention_AndCanBeRetriedOrDiscarded() => RunAsync(async () =>
    {
        Ear.IsBad = one => one.Data is Rung { Times: 3 or 4 };
        await Run.RingAsync("a", 10);
        DikeEvent third = await Run.Client.BellEvents().ReadHistoryAsync().ElementAtAsync(2);
        await Run.RingAsync("a", 50);
        await IdleAsync();
        await Run.Cluster.SnapshotAndRestoreAsync(Run.Nodes);

        Assert.Equal(Enumerable.Range(1, 60).Except([3, 4]), Ear.Heard.Times());
        Assert.True(await StatusAsync() is { Lag: 0, ParkedEvents: 2, LastError: null, MissedUntil: null, TrimmedUntil: not null });
        Assert.Matches("Dead letters: 2", await WarningsAsync());
        Assert.Contains(Run.Log, line => line.Contains("the event is parked", StringComparison.Ordinal));
        DikeOutboxEntry[] letters = [.. (await Admin.GetOutboxAsync(Parked)).Entries];
        Assert.True(letters[0] is { Kind: OutboxEntryKind.Event, IsDeadLetter: true, Key: "a", Method: "consumer:ear", LastError: "off key" });

        Ear.IsBad = _ => false;
        await Admin.RetryOutboxEntryAsync(letters[0].Id);
        await Admin.DiscardOutboxEntryAsync(letters[1].Id);
        await IdleAsync();

        DikeEvent retried = Ear.Heard.Skip(58).Single();
        Assert.Equal((third.Id, third.Sequence, third.Time, third.Data), (retried.Id, retried.Sequence, retried.Time, retried.Data));
        Assert.Equal(third.Id, letters[0].EffectId);
        Assert.Empty(await WarningsAsync());
    });

    [Fact]
    public Task Retry_WaitsForAPause_AndIfItFails_HoldsNothingUp() => RunAsync(async () =>
    {
        await ParkAsync(100);
        Ear.FailsAt = one => one.Key == "a";
        await Admin.PauseConsumerAsync("ear");
        await Admin.RetryAllOutboxEntriesAsync(Parked);
        await Run.Cluster.SnapshotAndRestoreAsync(Run.Nodes);
        Assert.DoesNotContain((await Admin.GetOutboxAsync()).Entries, letter => letter.IsDeadLetter);

        await Admin.ResumeConsumerAsync("ear");
        await Run.RingAsync("b");
        await IdleAsync();

        Assert.Equal("b", Ear.Heard.Single().Key);
        Assert.Equal(100, (await Admin.GetOutboxAsync()).Entries.Count(letter => letter.LastError == "System.IO.IOException: deaf"));
        await Run.Cluster.UntilAsync("quiet groups", () => Run.Cluster.Replicas.All(replica => replica.Log.IsQuiet));
    });

    [Fact]
    public Task Deploy_ConvertsAParkedEvent_AndDropsOneOfARemovedType() => RunAsync(async () =>
    {
        await ParkAsync(2);
        Run.Configure = (_, node) => node.StateMachines.AddConsumer<Chime, Listener>("ear");
        await Run.DeployAsync<Chime>(ring => ring.Partitions = 1);
        await Admin.RetryOutboxEntryAsync((await Admin.GetOutboxAsync()).Entries[0].Id);
        await IdleAsync();
        Assert.Equal(new Chimed(1, ""), Ear.Heard.Single().Data);

        Run.Configure = null;
        await Run.DeployAsync<MuteBell>(ring => ring.Partitions = 1);
        Assert.True(await Admin.GetOutboxAsync() is { Entries: [], Problems: [] });
    });

    private async Task ParkAsync(int count)
    {
        Ear.IsBad = _ => true;
        await Run.RingAsync("a", count);
        await IdleAsync();
        Ear.IsBad = _ => false;
    }
}
