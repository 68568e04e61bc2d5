using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using static Dike.TestCluster.Tests.Operations.Books;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class EventBackupTests : IDisposable
{
    private readonly Books _books = new();

    /// <summary>Key "a" has sold for 1 and 2, and "b" was emptied. The consumer has handled the first sale.</summary>
    private static byte[] Stored => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Backup", "format3-events.dikebak"));

    public void Dispose() => _books.Dispose();

    [SlowFact]
    public async Task Restore_KeepsEventsAndPositions_HoldsConsumers_AndRefusesCursors()
    {
        using var before = new Books();
        await using DikeTestCluster source = await before.StartAsync<Till>(), target = await _books.StartAsync<Till>(seed: 2);
        await SellAsync(source, 1);
        await source.Client.Admin.PauseConsumerAsync("books");
        await source.Client.Till("a", new() { IdempotencyKey = "once" }).SellAsync(2);
        await source.Client.Till("b").EmptyAsync();
        List<DikeEvent> events = await HistoryAsync(source.Client.TillEvents());
        byte[] file = await source.Client.BackUpAsync();

        BackupInfo info = await target.Client.RestoreAsync(file);
        await target.SnapshotAndRestoreAsync();
        DikeConsumerChange resumed = await target.Client.Admin.ResumeConsumerAsync("books");
        await SettleAsync(target);

        Assert.Equal((6, new BackupRing("Till", "Till", 4, 3, 1, 0) { Events = 3 }), (file[7], info.Rings.Single()));
        Assert.Matches("cursors are refused.*consumers are held in Till", string.Concat(info.Notices));
        Assert.Equal(events.Select(Facts), (await HistoryAsync(target.Client.TillEvents())).Select(Facts));
        await AssertReplacedAsync(target.Client.TillEvents(), events[0].Cursor);
        Assert.True(resumed.Before is [{ State: DikeConsumerState.Paused, IsHeld: true, Lag: 2 }]);
        Assert.Empty(_books.Events);

        await target.Client.Admin.ResumeEffectsAsync();
        await SettleAsync(target);
        Assert.Equal(events.Skip(1).Select(Facts), _books.Events.OrderBy(one => one.Key).Select(Facts));

        static object Facts(DikeEvent one) => (one.Id, one.Key, one.Sequence, one.Time, one.Data);
    }

    [Fact]
    public async Task RestoreIntoTheSameCluster_RefusesCursors()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>();
        await cluster.Client.Admin.CreateRingAsync("Till", 1, 3, "old");
        var old = new DikeCallOptions { Ring = "old" };
        await cluster.Client.Till("a", old).SellAsync(1);
        DikeEvent sold = (await HistoryAsync(cluster.Client.TillEvents("a", old))).Single();
        byte[] file = await cluster.Client.BackUpAsync(options: new() { Rings = { "old" }, AcceptWarnings = true });
        await cluster.Client.Admin.Cluster.DeleteRingAsync("old");
        await SettleAsync(cluster);

        BackupInfo info = await cluster.Client.RestoreAsync(file);

        Assert.Equal(["old", "Till"], info.PausedRings);
        await AssertReplacedAsync(cluster.Client.TillEvents("a", old), sold.Cursor);
        Assert.Equal(sold.Id, (await HistoryAsync(cluster.Client.TillEvents("a", old))).Single().Id);
    }

    [Fact]
    public async Task StoredBackup_WithALaterBuild_ConvertsOrDropsEachEvent()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<TillWithCurrencies>();

        await cluster.Client.RestoreAsync(Stored);
        await cluster.Client.Admin.ResumeEffectsAsync();
        await cluster.Client.Admin.ResumeConsumerAsync("books");
        await SettleAsync(cluster);

        List<DikeEvent> events = await HistoryAsync(cluster.Client.TillWithCurrenciesEvents());
        Assert.Equal([new TillWithCurrencies.Sold(1), new TillWithCurrencies.Sold(2)], events.Select(one => one.Data));
        Assert.Equal(Guid.Parse("a3b6d9b5-e785-4e7d-bd77-d9437358d341"), _books.Events.Single().Id);
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task StoredBackup_WithABuildThatLacksAType_IsRefusedUnchanged()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<TillWithoutEvents>(nodes: 1);

        ContractMismatchException refusal = await Assert.ThrowsAsync<ContractMismatchException>(() => cluster.Client.RestoreAsync(Stored));

        Assert.Matches("Nothing was restored.*retained event.*Removed", refusal.Message);
        Assert.Equal(0, await cluster.Client.TillWithoutEventsPartitions().CountAsync());
    }

    [Fact]
    public async Task StoredBackup_WithABuildThatLacksTheConsumer_ShowsItAsAbandoned()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Till>(nodes: 1);
        IDikeAdmin admin = cluster.Client.Admin;
        await cluster.Client.RestoreAsync(Stored);
        await SettleAsync(cluster);

        Assert.Matches("abandoned.*dike consumers remove books", (await admin.GetStatusAsync()).Single().Warnings[^1]);
        Assert.True((await admin.RemoveConsumerAsync("books")).Before is [{ IsAbandoned: true, IsHeld: true, Lag: 2 }]);
        Assert.True((await admin.GetConsumersAsync()).Consumers is [{ IsAbandoned: false, State: DikeConsumerState.Removed, Lag: 0 }]);
    }

    internal static async Task<List<DikeEvent>> HistoryAsync(IDikeEventFeed<object> feed, string? cursor = null) =>
        await feed.ReadHistoryAsync(cursor).OrderBy(one => one.Key).ToListAsync();

    private static async Task AssertReplacedAsync(IDikeEventFeed<object> feed, string cursor) =>
        Assert.Equal(DikeCursorProblem.Replaced, (await Assert.ThrowsAsync<DikeCursorException>(() => HistoryAsync(feed, cursor))).Problem);
}
