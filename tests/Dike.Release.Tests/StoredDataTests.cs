using System.IO.Compression;
using Dike.Node;

namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="StoredData"/> and <see cref="GrownData"/> wrote when a release ran them.</summary>
public sealed class StoredDataTests : IAsyncDisposable
{
    private static readonly DikeCallOptions Remote = new() { Ring = StoredKeys.RemoteRing };
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "while-a-node-is-down" };

    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("46062e8-stopped.zip")]
    [InlineData("46062e8-killed.zip")]
    [InlineData("502be2a-stopped.zip")]
    [InlineData("502be2a-killed.zip")]
    [InlineData("ed5e1bf-stopped.zip")]
    [InlineData("ed5e1bf-killed.zip")]
    [InlineData("3a05a94-stopped.zip")]
    [InlineData("3a05a94-killed.zip")]
    [InlineData("61086c1-stopped.zip")]
    [InlineData("61086c1-killed.zip")]
    [InlineData("61086c1-level3-killed.zip")]
    [InlineData("61086c1-level4-killed.zip")]
    [InlineData("7b06f86-stopped.zip")]
    [InlineData("7b06f86-killed.zip")]
    [InlineData("7b06f86-level7-killed.zip")]
    public Task Start_DataOfARelease_OpensWhole(string archive) => OpenTwiceAsync(archive, ServeAsync, AssertDataAsync);

    [SampledTheory]
    [InlineData("502be2a-grown-stopped.zip")]
    [InlineData("502be2a-grown-killed.zip")]
    [InlineData("ed5e1bf-grown-stopped.zip")]
    [InlineData("ed5e1bf-grown-killed.zip")]
    [InlineData("3a05a94-grown-stopped.zip")]
    [InlineData("3a05a94-grown-killed.zip")]
    [InlineData("61086c1-grown-stopped.zip")]
    [InlineData("61086c1-grown-killed.zip")]
    [InlineData("7b06f86-grown-stopped.zip")]
    [InlineData("7b06f86-grown-killed.zip")]
    public Task Start_GrownClusterOfARelease_OpensWhole(string archive) => OpenTwiceAsync(archive, TwoOfThree.ServeAsync, AssertGrownAsync);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task OpenTwiceAsync(string archive, Func<string[], Task> beforeLastNode, Func<IDikeClient, int, Task> assert)
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", archive), _directory, Token);
        var problem = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var log = new ProblemLog(line => problem.TrySetException(new InvalidDataException(line)));

        IDikeClient client = await StartAsync(log, maxLevel: null, beforeLastNode);
        await await Task.WhenAny(problem.Task, assert(client, 1));
        await StopAsync();

        // The second start reads the release's records followed by this build's.
        client = await StartAsync(log, Levels.Newest);
        await await Task.WhenAny(problem.Task, Levels.ReachNewestAsync(client));
        await await Task.WhenAny(problem.Task, assert(client, 2));
        await StopAsync();
    }

    /// <summary>Release 0.1 had no idempotency keys.</summary>
    private async Task ServeAsync(string[] running)
    {
        await TwoOfThree.ServeAsync(running);
        Assert.Equal(5, await _nodes[0].Client.Account("newcomer", Once).DepositAsync(5, "caller", Token));
    }

    private static async Task AssertGrownAsync(IDikeClient client, int start)
    {
        foreach (string key in Enumerable.Range(0, GrownData.Accounts).Select(GrownData.KeyOf))
        {
            await Expect.EventuallyAsync(async () => await client.Account(key).DepositedByAsync("timer", Token) > 0, "the pending timer");
            Assert.Equal(70 + GrownData.TimerAmount + start, await client.Account(key).DepositAsync(1, "caller", Token));
            Assert.Equal(30 + start, await client.Account(key, new() { Ring = GrownData.FirstRing }).DepositAsync(1, "caller", Token));
        }

        ClusterStatus status = await client.Admin.Cluster.WaitAsync(cancellationToken: Token).WaitAsync(Expect.Timeout, Token);
        Assert.Equal([4, 4, 4], status.Nodes.Select(node => node.Replicas));
        RoutingTable table = await client.Admin.GetRoutingTableAsync(Token);
        Assert.Equal(["Account", GrownData.FirstRing], table.Rings.Select(ring => ring.Name));
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(client, ring)));
    }

    private static async Task AssertDataAsync(IDikeClient client, int start)
    {
        RoutingTable table = RoutingTable.Empty;
        await Expect.EventuallyAsync(async () => (table = await client.Admin.GetRoutingTableAsync(Token)).Rings.Length == 2, "both rings");

        await AssertStageAsync(client, new StoredKeys(table, "snapshot"));
        await AssertStageAsync(client, new StoredKeys(table, "tail"));
        Assert.Equal(5, await client.Account("newcomer", Once).DepositAsync(5, "caller", Token));
        var filler = new StoredKeys(table, "filler");
        Assert.Equal(128 + start, await client.Account(filler.Payer).DepositAsync(1, "caller", Token));
        Assert.Equal(128 + start, await client.Account(filler.Payee).DepositAsync(1, "caller", Token));
        Assert.Equal(1 + start, await client.Account(filler.RemotePayee, Remote).DepositAsync(1, "caller", Token));
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(client, ring)));
    }

    private static async Task AssertStageAsync(IDikeClient client, StoredKeys keys)
    {
        // The first query waits for the prepared transaction, which commits now that its third group is back.
        Assert.Equal(21, await client.Account(keys.Payee).BalanceAsync(Token));
        Assert.Equal(20, await client.Account(keys.Payee).DepositedByAsync("transfer", Token));
        Assert.Equal(70, await client.Account(keys.Payer).BalanceAsync(Token));
        Assert.Equal(100, await client.Account(keys.Payer).DepositedByAsync("caller", Token));
        Assert.Equal(10, await client.Account(keys.RemotePayee, Remote).BalanceAsync(Token));

        IAccount saver = client.Account(keys.Saver);
        await Expect.EventuallyAsync(async () => await saver.BalanceAsync(Token) != 2, "the pending timer");
        Assert.Equal(42, await saver.DepositedByAsync("timer", Token));
    }

    private async Task<IDikeClient> StartAsync(ProblemLog log, int? maxLevel, Func<string[], Task>? beforeLastNode = null)
    {
        await foreach ((int node, DikeListener listener, string[] seeds) in Listeners.BindAsync(beforeLastNode))
        {
            string directory = Path.Combine(_directory, ProcessCluster.NameOf(node));
            DikeNodeOptions options = NodeHost.Options(directory, listener, seeds, log);
            options.Cluster.MaxFeatureLevel = maxLevel;
            _nodes.Add(await DikeNode.StartAsync(options, Token));
        }

        return _nodes[0].Client;
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }
}
