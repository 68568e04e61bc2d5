using Dike.Testing;
using static Dike.TestCluster.Tests.Operations.Books;
using static Dike.TestCluster.Tests.Operations.Supplier;

namespace Dike.TestCluster.Tests.Operations;

public sealed class ConsumerAdminTests : IDisposable
{
    private readonly Books _books = new();

    public void Dispose() => _books.Dispose();

    [Fact]
    public async Task PoisonousEvent_IsNamedAndReported_AndOnlyItIsSkipped()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>();
        IDikeAdmin admin = cluster.Client.Admin;
        Assert.True(await admin.PauseConsumerAsync("books") is { ChangedPartitions: 4, Problems: [] });
        await SellAsync(cluster, 1, -2, 3);
        Assert.True(await admin.GetConsumersAsync() is { Consumers: [{ State: DikeConsumerState.Paused, Lag: 3, Partitions: 4 }], Problems: [] });
        Assert.Matches("dike consumers resume books", await WarningsAsync(cluster));

        await admin.ResumeConsumerAsync("books");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await SettleAsync(cluster);

        DikeConsumerStatus stuck = (await admin.GetConsumersAsync()).Consumers.Single();
        List<DikeEvent> events = await cluster.Client.TillEvents("a").ReadHistoryAsync().ToListAsync();
        Assert.True(stuck is { Lag: 2, OldestAge.Minutes: 1, IsAbandoned: false, FailingEvents: [{ Key: "a", Type: "Sold", Attempts: > 1 }] });
        Assert.Equal(events[1].Id, stuck.FailingEvents[0].Id);
        Assert.Equal(2, (await admin.GetStatusAsync()).SelectMany(node => node.Consumers).Sum(one => one.Lag));
        Assert.Matches("^Consumer 'books' of ring 'Till': It is failing.*negative$", await WarningsAsync(cluster));
        Assert.Single(_books.Lines, line => line.StartsWith("2513 ", StringComparison.Ordinal));

        Assert.Equal(0, (await admin.SkipConsumerEventAsync("books", events[2].Id)).ChangedPartitions);
        Assert.Equal(1, (await admin.SkipConsumerEventAsync("books", events[1].Id)).ChangedPartitions);
        await SettleAsync(cluster);
        Assert.Equal([1, 3], _books.Amounts);
        Assert.Empty(await WarningsAsync(cluster));
    }

    [Fact]
    public async Task Orders_ReachOnlyRingsThatHaveTheName_AndRemoveNeedsOne()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>(node => node.StateMachines.Add<Depot>());
        IDikeAdmin admin = cluster.Client.Admin;
        await admin.CreateRingAsync("Depot", 1, 3, "other");
        await admin.CreateRingAsync("Till", 1, 3, "old");

        Assert.Matches("no consumer 'boks'.*Consumers: books", await RefusalAsync(admin.PauseConsumerAsync("boks")));
        Assert.Matches("in ring 'other'", await RefusalAsync(admin.PauseConsumerAsync("books", "other")));
        Assert.Matches("Till, old.*--ring", await RefusalAsync(admin.RemoveConsumerAsync("books")));
        await admin.RemoveConsumerAsync("books", "old");
        await admin.PauseConsumerAsync("books");

        Assert.Equal(
            ["Till books Paused", "old books Removed"],
            (await admin.GetConsumersAsync()).Consumers.Select(one => $"{one.Ring} {one.Name} {one.State}"));

        static async Task<string> RefusalAsync(Task order) => (await Assert.ThrowsAsync<DikeConfigurationException>(() => order)).Message;
    }

    [SlowFact]
    public async Task RingWithoutALeader_IsReported_AndMakesARemoveAmbiguous()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>();
        IDikeAdmin admin = cluster.Client.Admin;
        await admin.CreateRingAsync("Till", 1, 1, "old");
        await SettleAsync(cluster);
        await cluster.LeaderOf<Till>("a", "old").KillAsync();

        await Assert.ThrowsAsync<DikeUnavailableException>(() => admin.RemoveConsumerAsync("books"));
        DikeConsumerChange change = await admin.PauseConsumerAsync("books");

        Assert.Equal(4, change.ChangedPartitions);
        Assert.Matches("ring 'old'", change.Problems.Single());
    }

    [Fact]
    public async Task PinnedEvents_WarnBeforeCommandsAreRefused_AndARemoveFreesThem()
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>(node => node.Limits.MaxOutboxBytes = 4 << 10);
        IDikeAdmin admin = cluster.Client.Admin;
        await admin.PauseConsumerAsync("books");
        await SellAsync(cluster, [.. Enumerable.Range(1, 37)]);
        Assert.Matches(@"Its events take 8\d% of Dike:Limits:MaxOutboxBytes", await WarningsAsync(cluster));
        await SellAsync(cluster, 38, 39, 40);
        await Assert.ThrowsAsync<DikeOverloadedException>(() => cluster.Client.Till("a").SellAsync(0));

        Assert.Equal(40, (await admin.RemoveConsumerAsync("books")).Before.Single().Lag);
        await SellAsync(cluster, 41);
        Assert.Empty(await WarningsAsync(cluster));
        Assert.Empty(_books.Events);

        await admin.ResumeConsumerAsync("books");
        await SettleAsync(cluster);
        Assert.Empty(_books.Events);

        await admin.AcceptConsumerGapAsync("books");
        await SettleAsync(cluster);
        Assert.Equal(Enumerable.Range(23, 19), _books.Amounts);
    }

    [Theory]
    [InlineData("resume", 1)]
    [InlineData("remove", 0)]
    [InlineData("force", 0)]
    public async Task Delete_WaitsForAConsumer_UntilTheOperatorActs(string action, int handled)
    {
        await using DikeTestCluster cluster = await _books.StartAsync<Till>();
        IDikeAdmin admin = cluster.Client.Admin;
        await admin.CreateRingAsync("Till", 2, 3, "old");
        await admin.PauseConsumerAsync("books");
        await cluster.Client.Till("a", new() { Ring = "old" }).SellAsync(1);
        await admin.Cluster.DeleteRingAsync("old");
        Assert.True(await OutboxDeletionTests.ExistsLaterAsync(cluster));

        await (action switch
        {
            "resume" => admin.ResumeConsumerAsync("books"),
            "remove" => admin.RemoveConsumerAsync("books", "old"),
            _ => admin.Cluster.DeleteRingAsync("old", force: true),
        });

        Assert.False(await OutboxDeletionTests.ExistsLaterAsync(cluster));
        Assert.Equal(handled, _books.Events.Count);
    }

    private static async Task<string> WarningsAsync(DikeTestCluster cluster) =>
        string.Join('\n', (await cluster.Client.Admin.GetStatusAsync()).SelectMany(node => node.Warnings));
}
