namespace Dike.Node.Tests.Running;

public sealed class ShardIsolationTests
{
    private const string Ring = nameof(Turnstile);

    private int? _shards = 2;

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SlowHandler_HoldsUpOnlyItsShard(bool isCommand)
    {
        await using TestCluster cluster = await StartAsync(1);
        await using DikeClient client = await cluster.ConnectAsync();
        using var gate = new HandlerGate();

        Task<long> slow = isCommand ? At(client, 0).AddAsync(gate.Name) : At(client, 0).ReadAsync(gate.Name);
        await gate.Reached;
        Task<long> sameShard = At(client, 2).AddAsync("");

        Assert.Equal([0, 2], await BlockedPartitionsAsync(client));
        Assert.Equal(1, await At(client, 1).AddAsync(""));
        Assert.Equal(1, await At(client, 1).ReadAsync(""));
        Assert.False(sameShard.IsCompleted);
        gate.Dispose();
        Assert.Equal((isCommand ? 1 : 0, 1), (await slow, await sameShard));
    }

    [SlowFact]
    public async Task SlowHandler_WithDefaultSettings_LeavesHandshakesAndAdminCallsWorking()
    {
        _shards = null;
        await using TestCluster cluster = await StartAsync(1);
        using var gate = new HandlerGate();
        Task<long> slow = At(cluster.Client, 0).AddAsync(gate.Name);
        await gate.Reached;

        await using DikeClient late = await cluster.ConnectAsync();
        Assert.Contains(0, await BlockedPartitionsAsync(late));
        Assert.Single((await late.Admin.Cluster.GetStatusAsync()).Nodes);

        gate.Dispose();
        Assert.Equal(1, await slow);
    }

    [SlowFact]
    public async Task BlockedLeader_IsReplaced_WhileItsNodeVotesForOtherShards_AndComesBack()
    {
        await using TestCluster cluster = await StartAsync(3);
        await using DikeClient client = await cluster.ConnectAsync();
        using var gate = new HandlerGate();
        Task<long> slow = At(client, 0).ReadAsync(gate.Name);
        await gate.Reached;

        Assert.Equal(1, await At(client, 0).AddAsync(""));
        await BlockedPartitionsAsync(client);
        int healthy = (await client.Admin.GetStatusAsync()).ToList().FindIndex(node => node.Groups.All(group => group.Problem is null));
        await cluster.StopNodeAsync(healthy);
        Assert.Equal(1, await At(client, 1).AddAsync(""));

        gate.Dispose();
        Assert.InRange(await slow, 0, 1);
        Assert.Equal(2, await At(client, 0).AddAsync(""));
    }

    [SlowFact]
    public async Task CallsBeyondTheLimit_ForABusyShard_AreNotApplied()
    {
        await using TestCluster cluster = await StartAsync(1, maxInFlight: 16);
        using var gate = new HandlerGate();
        await using DikeClient client = await cluster.ConnectAsync();
        Task<long> slow = At(client, 0).ReadAsync(gate.Name);
        await gate.Reached;
        List<Task<long>> held = [];
        for (int call = 0; call < 16; call++)
        {
            held.Add(At(client, 0).AddAsync(""));
            await At(client, 1).ReadAsync("");
        }

        DikeException refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => client.Turnstile(KeyOf(0), TestCluster.InVain).AddAsync(""));
        gate.Dispose();
        await Task.WhenAll([slow, .. held]);

        Assert.Equal(Outcome.NotApplied, refusal.Outcome);
        Assert.Equal(16, await At(client, 0).ReadAsync(""));
    }

    [Fact]
    public async Task Shards_ChangeAtEachRestart_AndEveryCommandCountsOnce()
    {
        await using TestCluster cluster = await StartAsync(1);
        long expected = 0;
        foreach (int next in (int[])[3, 0, 1])
        {
            await Task.WhenAll(Enumerable.Range(0, 400).Select(call => At(cluster.Client, call % 4).AddAsync("")));
            await cluster.StopNodeAsync(0);
            (_shards, expected) = (next, expected + 100);
            await cluster.StartAllAsync();

            long[] counts = await Task.WhenAll(Enumerable.Range(0, 4).Select(partition => At(cluster.Client, partition).ReadAsync("")));
            Assert.All(counts, count => Assert.Equal(expected, count));
        }
    }

    private static string KeyOf(int partition) => Enumerable.Range(0, 99).Select(n => $"k{n}").First(key => KeyRing.PartitionOf(key, 4) == partition);

    private static ITurnstile At(IDikeClient client, int partition) => client.Turnstile(KeyOf(partition));

    private static Task<List<int>> BlockedPartitionsAsync(DikeClient client) => Eventually.GetAsync(
        async () => (await client.Admin.GetStatusAsync()).SelectMany(node => node.Groups)
            .Where(group => group.Problem?.StartsWith("Shard ", StringComparison.Ordinal) == true).Select(group => group.Partition).ToList(),
        partitions => partitions.Count > 0,
        "a blocked shard");

    private async Task<TestCluster> StartAsync(int nodes, int maxInFlight = 4096)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) =>
        {
            (options.Shards, options.Limits.MaxInFlight) = (_shards, maxInFlight);
            options.StateMachines.Add<Turnstile>();
        });
        await cluster.Client.Admin.CreateRingAsync(Ring, 4, nodes);
        await cluster.Client.Admin.Cluster.WaitAsync(status => status.IsBalanced);
        return cluster;
    }
}
