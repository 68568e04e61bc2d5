using Dike.Node;
using Dike.Testing.Tests.Outbox;

namespace Dike.Testing.Tests.Memory;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Three nodes with fake heaps, of which one fills up.</summary>
public sealed class FullMemoryTests : IAsyncDisposable
{
    private static readonly string Large = new('x', 300);
    private readonly List<string> _log = [];
    private DikeTestCluster _cluster = null!;

    private IDikeClient Client => _cluster.Client;

    private DikeTestNode Leader => _cluster.LeaderOf<Page>("old");

    private DikeTestNode Follower => _cluster.Nodes.First(node => node != Leader);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Follower_WarnsFirst_ThenStopsGrowth_AndNeverReadsOrDeletes()
    {
        await StartAsync();
        IPage page = Client.Page("old");
        await UseAsync(Follower, 62);
        Assert.Contains("nearly full: live data takes 62 of 100 MiB", Assert.Single(await FindingsAsync()), StringComparison.Ordinal);
        Assert.Single(_log, line => line.Contains("nearly full", StringComparison.Ordinal));
        await page.AppendAsync("a");

        await UseAsync(Follower, 72);
        await RefusedAsync(Client.Page("new").AppendAsync("a"));
        await RefusedAsync(page.AppendAsync(Large));
        await page.AppendAsync("b");

        await UseAsync(Follower, 85);
        await RefusedAsync(page.AppendAsync("c"));
        Assert.Equal("ab", await page.ReadAsync());
        await page.DeleteAsync();

        await UseAsync(Follower, 30);
        Assert.Equal(300, await page.AppendAsync(Large));
        Assert.Empty(await FindingsAsync());
        await _cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task DeleteWithArguments_GetsThrough_AndACommandThatKeepsItsKeyOnlyOnce()
    {
        await StartAsync(node => node.StateMachines.Add<Folder>());
        await Client.Folder("a").OpenAsync();
        await Client.Folder("b").OpenAsync();
        await UseAsync(Follower, 85);

        await Client.Folder("a").LabelAsync("first");
        await RefusedAsync(Client.Folder("a").LabelAsync("second"));
        await RefusedAsync(Client.Folder("a").CloseAsync(Large));
        await Client.Folder("a").CloseAsync("no room");
        await Client.Folder("b").CloseAsync("no room");

        Assert.Equal("", await Client.Folder("a").ReadAsync());
    }

    [Fact]
    public async Task Repeat_GetsItsFirstResult()
    {
        await StartAsync();
        await Once("first").AppendAsync(Large);
        await UseAsync(Leader, 85);

        Assert.Equal(300, await Once("first").AppendAsync(Large));
        await Assert.ThrowsAsync<DikeOverloadedException>(() => Once("second").AppendAsync(Large));
        await Once("second").DeleteAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("once")]
    public async Task Transaction_WithANewKey_FailsWhole_WhicheverGroupCoordinates(string? idempotencyKey)
    {
        await StartAsync();
        string[] keys = ["a", "b", "c", "d", "e", "f"];
        await Task.WhenAll(keys.Select(key => Client.Page(key).AppendAsync("a")));
        await UseAsync(Follower, 72);

        DikeException[] errors = await Task.WhenAll(keys.Select(key => Assert.ThrowsAnyAsync<DikeException>(() => BothAsync(key, $"new-{key}"))));

        Assert.All(errors, error => Assert.Contains("The memory of node", error.Message, StringComparison.Ordinal));
        Assert.Equal([nameof(DikeAbortedException), nameof(DikeOverloadedException)], errors.Select(one => one.GetType().Name).Distinct().Order());
        await Client.TransactAsync(tx => keys.Select(key => tx.Page(key).Append("c")).ToArray());
        await UseAsync(Follower, 30);
        await Task.WhenAll(keys.Select(key => BothAsync(key, $"new-{key}")));
        Assert.All(await Task.WhenAll(keys.Select(key => Client.Page(key).ReadAsync())), text => Assert.Equal("acb", text));

        Task BothAsync(string one, string other) => Client.TransactAsync(
            tx => (tx.Page(one).Append("b"), tx.Page(other).Append("b")), new DikeCallOptions { IdempotencyKey = idempotencyKey?.Insert(0, one) });
    }

    [Fact]
    public async Task RefusedTransactions_LeaveNoIdempotencyKeys()
    {
        await StartAsync();
        await UseAsync(Follower, 85);
        await Task.WhenAll(Enumerable.Range(0, 12).Select(key => Assert.ThrowsAnyAsync<DikeException>(() => Client.TransactAsync(
            tx => (tx.Page($"a{key}").Append("b"), tx.Page($"b{key}").Append("b")), new DikeCallOptions { IdempotencyKey = $"{key}" }))));

        Assert.Equal(0, _cluster.Cluster.Replicas.Sum(replica => replica.AppliedRing.Sessions.Idempotency.Count));
    }

    [SlowFact]
    public async Task Restore_FailsWithTheCause_AndCanBeRepeated()
    {
        await StartAsync();
        await Client.Page("old").AppendAsync("a");
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);
        await _cluster.DisposeAsync();
        await StartAsync();
        await UseAsync(Follower, 72);

        var error = await Assert.ThrowsAnyAsync<DikeException>(() => DikeBackup.RestoreAsync(Client, new MemoryStream(backup.ToArray())));
        Assert.Contains("The memory of node", error.Message, StringComparison.Ordinal);

        await UseAsync(Follower, 30);
        await DikeBackup.RestoreAsync(Client, new MemoryStream(backup.ToArray()));
        Assert.Equal("a", await Client.Page("old").ReadAsync());
    }

    [Fact]
    public async Task HundredPercent_TurnsTheCheckOff()
    {
        await StartAsync(node => node.Limits.MaxMemoryPercent = 100);
        await UseAsync(Leader, 99);
        Assert.Equal((300, 0), (await Client.Page("old").AppendAsync(Large), Leader.Node.Heap!.LastFull.Number));
    }

    [SlowFact]
    public async Task Messages_WaitForMemory_UnlessTheyAreWhatFillsIt()
    {
        await StartAsync(node => node.StateMachines.Add<Till>().Add<Safe>());
        await Client.Till("key").SpreadAsync(0, 0);
        await UseAsync(Leader, 72);
        await Client.Till("key").BankAsync("Safe", "new", 1);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        Assert.Equal("", await Client.Safe("new").ContentAsync());

        await Client.Till("key").HoardAsync(3 << 20);
        await Client.Till("key").HoardAsync(3 << 20);
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));

        Assert.Equal("1 coins;", await Client.Safe("new").ContentAsync());
    }

    [Fact]
    public async Task IdempotencyTable_IsReportedBeforeItRefuses_UntilItsKeysExpire()
    {
        await StartAsync(node => (node.Limits.MaxIdempotencyBytes, node.Limits.IdempotencyRetention) = (4096, TimeSpan.FromMinutes(1)));
        for (int key = 0; key < 31; key++)
        {
            await Once($"{key}").AppendAsync("a");
        }

        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3));
        Assert.Matches(@"ring 'Page' is 9\d% full.*MaxIdempotencyBytes", Assert.Single(await FindingsAsync()));
        Assert.Single(_log, line => line.Contains("idempotency table", StringComparison.Ordinal));

        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
        Assert.Empty(await FindingsAsync());
    }

    private static async Task RefusedAsync(Task call)
    {
        var error = await Assert.ThrowsAsync<DikeOverloadedException>(() => call);
        Assert.Matches(@"The memory of node 'node-\d' is full", error.Message);
        Assert.Equal(Outcome.NotApplied, error.Outcome);
    }

    private IPage Once(string key) => Client.Page("old", new DikeCallOptions { IdempotencyKey = key });

    private async Task StartAsync(Action<DikeNodeOptions>? configure = null) => _cluster = await DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { Log = _log.Add, ConfigureNode = (node, _) => node.Heap = new FakeHeap() }
            .AddStateMachine<Page>(ring => ring.Partitions = 4)
            .Configure(node => configure?.Invoke(node)));

    private Task UseAsync(DikeTestNode node, int percent)
    {
        ((FakeHeap)node.Node.Heap!).LiveMiB = percent;
        return _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));
    }

    private async Task<IEnumerable<string>> FindingsAsync() => (await Client.Admin.GetStatusAsync()).SelectMany(node => node.Findings);
}
