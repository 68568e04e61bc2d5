#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Handlers;

public sealed class HandlerLoggerTests : IDisposable
{
    private readonly RecordedLines _lines = new();

    public void Dispose() => _lines.Dispose();

    [Fact]
    public async Task Command_LogsOnce_DespiteRollbacksRepeatsAndRestarts()
    {
        await using DikeTestCluster cluster = await StartAsync();
        var once = new DikeCallOptions { IdempotencyKey = "once" };

        await cluster.Client.Stall("a", once).SellAsync("tea");
        await cluster.Client.Stall("a").SellAsync("jam");
        await Assert.ThrowsAsync<CommandRejectedException>(() => cluster.Client.Stall("a").SellAsync("reject"));
        await Assert.ThrowsAsync<CommandFailedException>(() => cluster.Client.Stall("a").SellAsync("throw"));
        await cluster.Client.Stall("a", once).SellAsync("tea");
        await cluster.RunUntilIdleAsync();
        foreach (DikeTestNode node in cluster.Nodes)
        {
            await node.KillAsync();
            await node.RestartAsync();
        }

        await cluster.VerifyReplicasAsync();
        (_, Dictionary<string, object?> properties, string scopes) = _lines.All.First();
        Assert.Equal("Stall.Sell of key 'a'", scopes);
        Assert.Equal(["Stall", "Sell", "tea", "1"], ((string[])["DikeMachine", "DikeMethod", "Item", "Sales"]).Select(name => properties[name]));
        Assert.Equal(
            ["a: Sold tea after 1", "a: Sold jam after 1, 0, 1", "a: Sold reject after 1, 0, 1, 0, 1", "a: Sold throw after 1, 0, 1, 0, 1"],
            _lines.Take());
    }

    [Fact]
    public async Task TimersMessagesAndQueries_LogOnce()
    {
        await using DikeTestCluster cluster = await StartAsync();

        await cluster.Client.Stall("a").OrderAsync("b");
        await cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        await cluster.Client.Stall("a").TotalAsync();
        await cluster.Client.StallPartitions().Keys(["c"]).TotalAsync();
        await cluster.RunUntilIdleAsync();

        Assert.Equal(["b: Sold message after 1", "a: Sold timer after 1", "a: Summed", "c: Summed"], _lines.Take());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Transactions_LogWhatCommits_OrTheCommandThatRefuses(int seed)
    {
        await using DikeTestCluster cluster = await StartAsync(seed);
        var random = new Random(seed);
        List<string> expected = [];

        // Few keys, so that attempts meet busy groups and are repeated.
        await Task.WhenAll(Enumerable.Range(0, 60).Select(async number =>
        {
            string[] keys = [.. "abcdef".OrderBy(_ => random.Next()).Take(3).Select(key => $"{key}")];
            string last = ((string[])["reject", "throw", $"{number}"])[Math.Min(random.Next(5), 2)];
            Exception? error = await Record.ExceptionAsync(() => cluster.Client.TransactAsync(transaction =>
                Array.ForEach(keys, key => transaction.Stall(key).Sell(key == keys[2] ? last : $"{number}"))));
            Assert.True(error is null or CommandRejectedException or CommandFailedException, $"{error}");
            lock (expected)
            {
                expected.AddRange((error is null ? keys : keys[2..]).Select(key => $"{key}: Sold {last}"));
            }
        }));
        await cluster.RunUntilIdleAsync();

        Assert.Equal(expected.Order(), _lines.Take().Select(line => line.Split(" after")[0]).Order());
    }

    [Fact]
    public async Task LazyArgumentsFiltersAndAThrowingProvider_LeaveReplicasEqual()
    {
        await using DikeTestCluster cluster = await StartAsync();
        _lines.Throws = true;

        int first = await cluster.Client.Stall("a").AbuseAsync();
        await cluster.RunUntilIdleAsync();
        await cluster.Nodes[0].RestartAsync();

        Assert.InRange(first, 103, 199);
        Assert.Equal(2 * first, await cluster.Client.Stall("a").AbuseAsync());
        await cluster.VerifyReplicasAsync();
        Assert.Equal(2, _lines.Take().Count(line => line.StartsWith("a: This line could not be formatted", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task ScopesAreKept_ALoopIsCut_AndAReplyDelegateStillLogs()
    {
        await using DikeTestCluster cluster = await StartAsync();

        await cluster.Client.Stall("a").ChatAsync(1_500);
        await cluster.RunUntilIdleAsync();

        Assert.Equal("Stall.Chat of key 'a' > Chat of 1500", _lines.All.First(line => line.Text == "Line 0").Scopes);
        string[] lines = _lines.Take();
        Assert.Equal(1_002, lines.Length);
        Assert.Contains(": Replied", lines);
        Assert.Single(lines, line => line.Contains("the rest were dropped", StringComparison.Ordinal));
    }

    [Fact]
    public void UnitTest_GetsTheLines()
    {
        new Stall().Sell("tea", CommandContext.ForTest().WithLogger(_lines));
        new Stall().Total(QueryContext.ForTest().WithLogger(_lines));
        new Stall().Sell("unseen", CommandContext.ForTest());

        Assert.Equal([": Sold tea after 1", ": Summed"], _lines.Take());
    }

    private Task<DikeTestCluster> StartAsync(int seed = 1) =>
        DikeTestCluster.StartAsync(new DikeTestClusterOptions { Seed = seed, LoggerFactory = _lines }.AddStateMachine<Stall>());
}
