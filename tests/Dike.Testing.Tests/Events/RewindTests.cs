using Dike.Node.Replicated;
using Dike.Outboxes;
using Dike.Wire;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class RewindTests : ConsumerScript
{
    [Fact]
    public Task Rewind_RepeatsTheEventsFromItsTime_AndParksNoneTwice() => RunAsync(async () =>
    {
        Ear.IsBad = one => one.Data is Rung { Times: 4 };
        await Run.RingAsync("a", 2);
        await Run.RingAsync("a", 3);
        await IdleAsync();
        Assert.Matches("Nothing was changed.*not paused", await RefusalAsync(Admin.RewindConsumerAsync("ear", null)));

        await Admin.PauseConsumerAsync("ear");
        Assert.True(await Admin.RewindConsumerAsync("ear", Ear.Heard[2].Time) is { ChangedPartitions: 1, Problems: [] });
        Assert.True(await Admin.RewindConsumerAsync("ear", DateTimeOffset.MaxValue) is { ChangedPartitions: 0, Before: [{ Lag: 3 }] });
        await Admin.ResumeConsumerAsync("ear");
        await IdleAsync();

        Assert.Equal([1, 2, 3, 5, 3, 5], Ear.Heard.Times());
        Assert.Single((await Admin.GetOutboxAsync()).Entries);
    });

    [Fact]
    public Task Rewind_PastTheRetention_IsRefused_ByClientAndLog_UnlessItAsksForTheOldest() => RunAsync(async () =>
    {
        await Run.RingAsync("a", 60);
        await IdleAsync();
        await Admin.PauseConsumerAsync("ear");

        Assert.Matches("cannot go back that far", await RefusalAsync(Admin.RewindConsumerAsync("ear", Ear.Heard[0].Time)));
        var order = new ConsumerOrder(ConsumerAction.Rewind, "ear", From: Ear.Heard[0].Time.UtcTicks);
        OutboxChange late = await new OutboxCalls(Admin, new(OutboxParts.None) { Ring = "Bell" }, default)
            .OrderAsync(SystemCommandKind.ConsumerOrder, order.Write, (_, _) => true);
        Assert.Matches("no longer retained", late.Problems.Single());

        await Admin.RewindConsumerAsync("ear", null);
        await Run.Cluster.SnapshotAndRestoreAsync(Run.Nodes);
        await Admin.ResumeConsumerAsync("ear");
        await IdleAsync();
        Assert.Equal((await Run.Client.BellEvents().ReadHistoryAsync().ToListAsync()).Times(), Ear.Heard.Skip(60).Times());
        Assert.Null((await StatusAsync()).MissedUntil);
    });

    [Fact]
    public Task LateProgress_DoesNotUndoARewind() => RunAsync(async () =>
    {
        await Run.RingAsync("a", 3);
        await IdleAsync();
        AppliedRing applier = Run.Cluster.Replicas.Single(replica => replica.AppliedRing.Events.IsUsed).AppliedRing;
        ConsumerPosition before = applier.Events.Find("ear")!;
        await Admin.PauseConsumerAsync("ear");
        await Admin.RewindConsumerAsync("ear", null);

        FeedCommand[] late = [new Consumed("ear", before.Through), new ConsumerProgress(before, [(before.Through, "bad")])];

        Assert.All(late, entry => Assert.False(entry.Apply(applier.Events, applier.Outbox)));
        Assert.True(await StatusAsync() is { Lag: 3, ParkedEvents: 0 });
    });
}
