using System.Collections.Concurrent;
using System.IO.Compression;
using Dike.Node;
using static Dike.Release.SubclassData;

namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="SubclassData"/> wrote when a release ran it.</summary>
public sealed class StoredSubclassTests : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];
    private readonly ConcurrentQueue<string> _problems = [];
    private readonly ProblemLog _log;

    public StoredSubclassTests() => _log = new ProblemLog(_problems.Enqueue);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("46062e8-subclass-stopped.zip", BalanceIfFailed)]
    [InlineData("46062e8-subclass-killed.zip", BalanceIfFailed)]
    [InlineData("502be2a-subclass-stopped.zip", BalanceIfStored)]
    [InlineData("502be2a-subclass-killed.zip", BalanceIfStored)]
    [InlineData("ed5e1bf-subclass-stopped.zip", BalanceIfStored)]
    [InlineData("ed5e1bf-subclass-killed.zip", BalanceIfStored)]
    [InlineData("3a05a94-subclass-stopped.zip", BalanceIfStored)]
    [InlineData("3a05a94-subclass-killed.zip", BalanceIfStored)]
    [InlineData("61086c1-subclass-stopped.zip", BalanceIfStored)]
    [InlineData("61086c1-subclass-killed.zip", BalanceIfStored)]
    [InlineData("7b06f86-subclass-stopped.zip", BalanceIfStored)]
    [InlineData("7b06f86-subclass-killed.zip", BalanceIfStored)]
    public async Task Start_LogOfARelease_KeepsItsResultsAndTakesNewSubclasses(string archive, int balance)
    {
        await ExtractAsync(archive);
        for (int start = 0; start < 3; start++)
        {
            IDikeClient client = await AddNodeAsync();
            await Levels.ReachNewestAsync(client);
            Assert.Equal(BalanceIfStored, await PayAsync(client, $"new-{start}"));
            Assert.Equal(BalanceIfStored, await BalanceAsync(client, "new-0"));
            Assert.Equal(balance, await BalanceAsync(client, Round));
            await StopAsync(kill: start == 0);
        }

        Assert.Empty(_problems);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("46062e8-subclass-killed.zip", BalanceIfFailed)]
    [InlineData("502be2a-subclass-killed.zip", BalanceIfStored)]
    public async Task Join_ReplaysTheLogLikeTheRelease_AndRemembersIt(string archive, int balance)
    {
        await ExtractAsync(archive);
        using DikeListener second = DikeListener.Bind("127.0.0.1:0");
        IDikeClient client = await AddNodeAsync(loggedLevel: 3, next: second);
        await AddNodeAsync(loggedLevel: 3, listener: second);
        await AddNodeAsync(loggedLevel: 3);
        await client.Admin.Cluster.SetReplicasAsync(nameof(Wallet), 3, Token);
        await client.Admin.Cluster.WaitAsync(cancellationToken: Token).WaitAsync(Expect.Timeout, Token);

        Assert.Equal(balance, await PayAsync(client, "held"));
        await CompareAsync(client);

        await _nodes[2].AbortAsync();
        _nodes.RemoveAt(2);
        await AddNodeAsync();
        await CompareAsync(client);
        Assert.Empty(_problems);
    }

    [Fact]
    public async Task Start_NewLogAtALowLevel_TakesSubclasses()
    {
        IDikeClient client = await AddNodeAsync(loggedLevel: 1);
        await client.Admin.CreateRingAsync(nameof(Wallet), partitions: 1, replicas: 1, cancellationToken: Token);
        Assert.Equal(BalanceIfStored, await PayAsync(client, Round));
        await StopAsync(kill: true);
        Assert.Equal(BalanceIfStored, await BalanceAsync(await AddNodeAsync(), Round));
    }

    [Theory]
    [InlineData("46062e8-subclass-killed.zip", "0.1", BalanceIfFailed)]
    [InlineData("502be2a-subclass-stopped.zip", "0.2", BalanceIfStored)]
    public async Task Start_ReleaseIsUnknown_HaltsUntilTheSettingNamesIt(string archive, string release, int balance)
    {
        await ExtractAsync(archive);
        File.Delete(Path.Combine(_directory, ProcessCluster.NameOf(0), "contracts.dike"));
        for (int start = 0; start < 2; start++)
        {
            _problems.Clear();
            await AddNodeAsync();
            await Expect.EventuallyAsync(
                () => Task.FromResult(_problems.Any(line => line.Contains("Wallet:LoggedBy", StringComparison.Ordinal))), "the halt");
            await StopAsync(kill: false);
        }

        Assert.Equal(balance, await BalanceAsync(await AddNodeAsync(loggedBy: release), Round));
        await StopAsync(kill: true);
        Assert.Equal(balance, await BalanceAsync(await AddNodeAsync(), Round));
    }

    [Fact]
    public async Task Start_SettingNamesNoRelease_IsRefused()
    {
        DikeConfigurationException refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => AddNodeAsync(loggedBy: "1"));
        Assert.Contains("give 0.1 or 0.2", refusal.Message, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(kill: true);
        _log.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private Task ExtractAsync(string archive) =>
        ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", archive), _directory, Token);

    private async Task<IDikeClient> AddNodeAsync(
        int? loggedLevel = null, string? loggedBy = null, DikeListener? listener = null, DikeListener? next = null)
    {
        string directory = Path.Combine(_directory, ProcessCluster.NameOf(_nodes.Count));
        listener ??= DikeListener.Bind("127.0.0.1:0");
        IEnumerable<string> seeds = next is null ? _nodes.Take(1).Select(node => node.Address) : [listener.Address, next.Address];
        DikeNodeOptions options = NodeHost.Options(directory, listener, seeds, _log);
        options.LogAt(loggedLevel ?? Levels.Newest);
        options.StateMachines.OptionsOf(nameof(Wallet)).LoggedBy = loggedBy;
        _nodes.Add(await DikeNode.StartAsync(options, Token));
        await _nodes[^1].Ready.WaitAsync(Expect.Timeout, Token);
        return _nodes[^1].Client;
    }

    private async Task StopAsync(bool kill)
    {
        await Task.WhenAll(_nodes.Select(node => kill ? node.AbortAsync() : node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }
}
