using System.Collections.Concurrent;
using System.IO.Compression;
using Dike.Node;

namespace Dike.Release.Tests;

/// <summary>Grows what <see cref="SingleNodeData"/> wrote when a release ran it.</summary>
public sealed class SingleNodeGrowthTests : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];
    private readonly DikeListener[] _first = [DikeListener.Bind("127.0.0.1:0"), DikeListener.Bind("127.0.0.1:0")];
    private int _deposits = SingleNodeData.Deposits;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory]
    [InlineData("46062e8-single.zip")]
    [InlineData("502be2a-single.zip")]
    [InlineData("ed5e1bf-single.zip")]
    [InlineData("3a05a94-single.zip")]
    [InlineData("61086c1-single.zip")]
    [InlineData("7b06f86-single.zip")]
    public async Task Grow_ToThreeAndFiveNodes_KeepsTheDataWithoutTheFirstNode(string archive)
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", archive), _directory, Token);
        ConcurrentQueue<string> problems = [];
        using var log = new ProblemLog(problems.Enqueue);
        await AddNodeAsync(log);
        await using DikeClient client = await DikeClient.ConnectAsync([_nodes[0].Address], new() { Timeout = Expect.Timeout }, Token);
        IDikeClusterAdmin admin = client.Admin.Cluster;
        await Levels.ReachNewestAsync(client);

        foreach (int size in (int[])[3, 5])
        {
            await AddNodeAsync(log);
            await AddNodeAsync(log);
            await admin.SetReplicasAsync("Account", size, Token);
            await DepositAsync(client);
            ClusterStatus status = await admin.WaitAsync(cancellationToken: Token).WaitAsync(Expect.Timeout, Token);

            Assert.Equal(Enumerable.Repeat(SingleNodeData.Partitions, size), status.Nodes.Select(node => node.Replicas));
            Assert.Equal(size, status.Directory.Members.Length);
            IReadOnlyList<PartitionCheck> checks = await admin.CheckAsync(cancellationToken: Token);
            Assert.Equal(SingleNodeData.Partitions, checks.Count(check => check.Agrees && check.Replicas.Length == size));
        }

        Assert.True(problems.IsEmpty, string.Join('\n', problems));
        await _nodes[0].AbortAsync();
        await DepositAsync(client);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        Array.ForEach(_first, listener => listener.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    private async Task DepositAsync(DikeClient client)
    {
        _deposits++;
        foreach (IAccount account in SingleNodeData.Keys.Select(key => client.Account(key)))
        {
            await Expect.EventuallyAsync(async () => await account.DepositedByAsync("timer", Token) > 0, "the pending timer");
            Assert.Equal(SingleNodeData.TimerAmount + _deposits, await account.DepositAsync(1, "caller", Token));
        }
    }

    private async Task AddNodeAsync(ProblemLog log)
    {
        string directory = Path.Combine(_directory, ProcessCluster.NameOf(_nodes.Count));
        DikeListener listener = _first.ElementAtOrDefault(_nodes.Count) ?? DikeListener.Bind("127.0.0.1:0");
        _nodes.Add(await DikeNode.StartAsync(NodeHost.Options(directory, listener, _first.Select(one => one.Address), log), Token));
        await _nodes[^1].Ready.WaitAsync(Expect.Timeout, Token);
    }
}
