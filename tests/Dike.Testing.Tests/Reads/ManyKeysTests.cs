using Dike.Client;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Indexes;
using Dike.Testing.Virtual;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Reads;

public sealed class ManyKeysTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1, 100, 1)]
    [InlineData(16, 1, 1)]
    [InlineData(16, 200, 16)]
    [InlineData(16, 0, 0)]
    [InlineData(1, 5_000, 5)]
    [InlineData(16, 5_000, 16)]
    public Task Read_TakesOneCallForEachPartition_AndEach1024Keys(int partitions, int count, int expected) => DikeSimulation.RunAsync(
        new DikeTestClusterOptions { IsCalm = true }.AddStateMachine<Author>(ring => ring.Partitions = partitions),
        seeds: 1,
        async run =>
        {
            int calls = 0;
            var process = new VirtualProcess("counter", run.Cluster.Loop, run.Cluster.Network);
            await using ClientShell shell = run.Cluster.CreateShell(process, () => calls++);
            shell.Open(run.Cluster.Nodes.Select(node => node.Address));
            IAuthorPartitions all = new DikeClient(shell, run.Time).AuthorPartitions();
            await run.Client.Author("0").RenameAsync("ann");
            await all.CountAsync();
            string[] keys = [.. Enumerable.Range(0, count).Select(number => $"{number}")];
            calls = 0;

            IReadOnlyList<DikeKeyResult<string>> results = await all.Keys([.. keys, .. keys]).GreetAsync("Hi");

            Assert.Equal(expected, calls);
            Assert.Equal([.. keys, .. keys], results.Select(result => result.Key));
            Assert.All(results, result => Assert.Equal(result.Key != "0", result.IsMissing));
        },
        _ => Task.CompletedTask);

    [SlowTheory]
    [InlineData(64 << 10)]
    [InlineData(4 << 20)]
    public async Task LargeValuesAndLongKeys_Arrive_AndOneBeyondAFrameFailsAlone(int frame)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(new DikeTestClusterOptions()
            .AddStateMachine<Author>(ring => ring.Partitions = 1)
            .Configure(node => (node.Limits.MaxFrameBytes, node.Limits.MaxCommandBytes) = (frame, 16 << 10)));
        string[] keys = [.. Enumerable.Range(0, 150).Select(number => $"{number}".PadRight(512, 'x'))];
        await Task.WhenAll(keys.Select(key => cluster.Client.Author(key).RenameAsync(key == keys[100] ? $"{frame}" : "30000")));

        IReadOnlyList<DikeKeyResult<byte[]>> results = await cluster.Client.AuthorPartitions().Keys(keys).PortraitAsync();

        Assert.IsType<ReplyFailedException>(results[100].Error);
        Assert.Equal(149, results.Count(result => result is { HasValue: true, Value.Length: 30_000 }));
    }

    [Fact]
    public async Task BadKeys_AreRefused_AndACancelEndsTheRead()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Author>(nodes: 1);
        IAuthorPartitions all = cluster.Client.AuthorPartitions();

        await Assert.ThrowsAsync<ArgumentNullException>("keys", () => all.Keys(null!).PortraitAsync());
        await Assert.AllAsync([null!, "", "\ud800", new string('x', 513)], async (string wrong) =>
            Assert.Matches("index 1", (await Assert.ThrowsAsync<ArgumentException>("keys", () => all.Keys(["a", wrong]).PortraitAsync())).Message));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => all.Keys(["a"]).PortraitAsync(new CancellationToken(canceled: true)));
        DikeKeyResult<byte[]> missing = Assert.Single(await all.Keys(["a"]).PortraitAsync());
        Assert.Matches("Author.Portrait of key 'a'.*not-found", Assert.Throws<CommandRejectedException>(() => missing.Value).Message);
    }

    [SlowFact]
    public async Task WithoutAQuorum_TheReadFailsWhole_UnlessItIsStale()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Scores>();
        await Task.WhenAll("abcdef".Select(key => cluster.Client.Scores($"{key}").SetAsync(key)));
        await cluster.VerifyReplicasAsync();
        await Task.WhenAll(cluster.Nodes.Take(2).Select(node => node.KillAsync()));
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));
        string[] keys = ["f", "none", "a"];

        var error = await Assert.ThrowsAsync<PartitionsFailedException>(() => cluster.Client.ScoresPartitions().Keys(keys).ReadAsync());
        var stale = await cluster.Client.ScoresPartitions(new() { Consistency = Consistency.Stale }).Keys(keys).ReadAsync();

        Assert.True(error.IsTransient);
        Assert.Equal(['f', 0, 'a'], stale.Select(result => result.Value));
    }

    [Fact]
    public Task CallerOfAnotherBuild_GetsConvertedValues() => DeployScript.RunAsync(1, async run =>
    {
        IReadOnlyList<DikeKeyResult<int>> results = await run.Client.IndexedFeeWalletPartitions().Keys(["none", "key"]).SpentAsync();

        Assert.Equal([0, 1001], results.Select(result => result.Value));
    });

    [Fact]
    public void Results_CanBeFaked()
    {
        Assert.Equal(5, DikeKeyResult.Of("a", 5).Value);
        Assert.True(DikeKeyResult.Missing<int>("a").IsMissing);
        Assert.False(DikeKeyResult.Rejected<int>("a", "private") is { IsMissing: true } or { HasValue: true });
    }
}
