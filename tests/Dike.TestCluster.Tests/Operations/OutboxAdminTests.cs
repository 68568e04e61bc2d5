using Dike.Testing;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class OutboxAdminTests
{
    private readonly Supplier _supplier = new();

    [Fact]
    public async Task List_DescribesSelectsAndBounds()
    {
        await using DikeTestCluster cluster = await _supplier.StartStuckAsync();
        IDikeAdmin admin = cluster.Client.Admin;

        OutboxReport all = await admin.GetOutboxAsync(), one = await admin.GetOutboxAsync(maxEntries: 1);

        Assert.Collection(
            all.Entries.Select(entry => $"{entry.Kind} {entry.Key} {entry.Method} {entry.PeerRing}/{entry.PeerKey} {entry.LastError}"),
            text => Assert.Matches("^Received shut Add Depot/a .*shut", text),
            text => Assert.Matches("^Effect a Buy / .*supplier is down", text),
            text => Assert.Matches("^Message a Add far/b There is no ring 'far'", text));
        Assert.Equal(1, all.Entries[1].Attempts);
        Assert.All(all.Entries, entry => Assert.InRange(entry.Age.TotalSeconds, 2, 10));
        Assert.True(one is { Entries: [{ IsDeadLetter: true }], Omitted: 2, Rings: [{ Messages: 1, Effects: 1, DeadLetters: 1 }], Problems: [] });
        Assert.Equal(all.Entries[1].Id, (await admin.GetOutboxAsync(new(OutboxParts.Effects))).Entries.Single().Id);
        Assert.Equal(all.Entries[2].Id, (await admin.GetOutboxAsync(new(OutboxParts.All) { PeerRing = "far" })).Entries.Single().Id);
    }

    [Fact]
    public async Task RetryAndDiscard_TouchOnlyWhatTheyName()
    {
        await using DikeTestCluster cluster = await _supplier.StartStuckAsync();
        IDikeAdmin admin = cluster.Client.Admin;
        OutboxReport before = await admin.GetOutboxAsync();
        _supplier.IsDown = false;
        await cluster.Client.Depot("shut").ShutAsync(false);

        await Assert.ThrowsAsync<ArgumentException>(() => admin.DiscardOutboxEntryAsync("1-0"));
        await Assert.ThrowsAsync<ArgumentException>(() => admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.All) { PeerRing = "" }));
        await Assert.ThrowsAsync<DikeConfigurationException>(() => admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.All) { Ring = "" }));
        Assert.True(await admin.DiscardOutboxEntryAsync(before.Entries[2].Id) is { Entries: 1, Partitions: 1, Problems: [] });
        Assert.True(await admin.DiscardOutboxEntryAsync(before.Entries[2].Id) is { Entries: 0, Partitions: 1, Problems: [] });
        Assert.True(await admin.RetryOutboxEntryAsync(before.Entries[0].Id) is { Entries: 1, Partitions: 1, Problems: [] });
        Assert.True(await admin.RetryAllOutboxEntriesAsync(new(OutboxParts.Effects)) is { Entries: 1, Partitions: 4, Problems: [] });
        await admin.CreateRingAsync("Depot", 1, 3, "far");
        await SettleAsync(cluster);

        Assert.Equal(before.Entries[1].EffectId, _supplier.Sales.Single());
        Assert.Equal(4, await cluster.Client.Depot("shut").StockAsync());
        Assert.Equal(0, await cluster.Client.Depot("b", new() { Ring = "far" }).StockAsync());
        Assert.Empty((await admin.GetOutboxAsync()).Entries);
        Assert.All(await admin.GetStatusAsync(), node => Assert.True(node is { Outboxes: [], Warnings: [] }));
    }

    [SlowFact]
    public async Task PartitionIsDown_ItIsNamed_AndTheOthersPause()
    {
        await using DikeTestCluster cluster = await _supplier.StartAsync();
        await cluster.Client.Admin.CreateRingAsync("Depot", 1, 1, "alone");
        await cluster.LeaderOf<Depot>("a", "alone").KillAsync();

        OutboxChange change = await cluster.Client.Admin.PauseEffectsAsync();
        await cluster.Client.Depot("a").OrderAsync(1);
        OutboxReport report = await cluster.Client.Admin.GetOutboxAsync();

        Assert.Matches("partition 0 of ring 'alone'", change.Problems.Single());
        Assert.Matches("partition 0 of ring 'alone'", report.Problems.Single());
        Assert.Equal((4, 4), (change.Partitions, report.Rings.Single().PausedPartitions));
        Assert.Empty(_supplier.Sales);
    }

    [Fact]
    public async Task Status_WarnsWithoutAFinding_AndAFullOutboxTakesOrders()
    {
        await using DikeTestCluster cluster = await _supplier.StartStuckAsync(node => node.Limits.MaxOutboxBytes = 4096);
        await cluster.Client.Admin.PauseEffectsAsync();
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Record.ExceptionAsync(() => cluster.Client.Depot("a").OrderAsync(1)).AsTask()));
        await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Depot("a").OrderAsync(1));
        await cluster.Client.Depot("a").AddAsync(1);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(65));

        IReadOnlyList<NodeStatus> nodes = await cluster.Client.Admin.GetStatusAsync();

        string warnings = string.Concat(nodes.SelectMany(node => node.Warnings));
        Assert.All(["dike outbox resume", "Dead letters: 1", "MaxOutboxBytes", "1 min.*no ring 'far'"], part => Assert.Matches(part, warnings));
        Assert.Empty(nodes.SelectMany(node => node.Findings));
        Assert.Equal(1, nodes.SelectMany(node => node.Outboxes).Sum(ring => ring.Messages));
        await cluster.Client.Admin.DiscardAllOutboxEntriesAsync(new(OutboxParts.Effects));
        await cluster.Client.Depot("a").OrderAsync(1);
    }
}
