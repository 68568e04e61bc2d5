using System.IO.Compression;
using Dike.Node;
using Dike.Testing;

namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="ShopData"/> wrote when a release ran it. No node accepts a replay.</summary>
public sealed class StoredShopsTests : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SlowTheory]
    [InlineData("ed5e1bf-shops-disk-stopped.zip", true)]
    [InlineData("ed5e1bf-shops-disk-killed.zip", true)]
    [InlineData("ed5e1bf-shops-memory-killed.zip", false)]
    [InlineData("3a05a94-shops-disk-stopped.zip", true)]
    [InlineData("3a05a94-shops-disk-killed.zip", true)]
    [InlineData("3a05a94-shops-memory-killed.zip", false)]
    [InlineData("61086c1-shops-disk-stopped.zip", true)]
    [InlineData("61086c1-shops-disk-killed.zip", true)]
    [InlineData("61086c1-shops-memory-killed.zip", false)]
    [InlineData("61086c1-level5-shops-memory-killed.zip", false)]
    [InlineData("7b06f86-shops-disk-stopped.zip", true)]
    [InlineData("7b06f86-shops-disk-killed.zip", true)]
    [InlineData("7b06f86-shops-memory-killed.zip", false)]
    [InlineData("7b06f86-level7-shops-disk-killed.zip", true)]
    public async Task Start_DataOfARelease_OpensWholeAndDoesItsPendingWork(string archive, bool isOnDisk)
    {
        await ZipFile.ExtractToDirectoryAsync(PathOf(archive), _directory, Token);
        NodeSetup setup = NodeSetup.Shops | (isOnDisk ? NodeSetup.RocksDb : NodeSetup.None);
        var problem = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using ProblemLog log = NodeHost.LogOf(setup, line => problem.TrySetException(new InvalidDataException(line)));
        var outside = new Outside();

        var checks = new ShopChecks(await StartAsync(setup, log, outside, TwoOfThree.ServeAsync), outside, hasTransactions: true);
        await await Task.WhenAny(problem.Task, checks.FinishPendingWorkAsync());
        await Expect.EventuallyAsync(HaveTheirBuildsRevisionAsync, "the schemas of this release, which a later deploy converts without a guess");
        await StopAsync();

        // The second start reads the release's records followed by this build's.
        checks = new ShopChecks(await StartAsync(setup, log, outside), outside, hasTransactions: true);
        await await Task.WhenAny(problem.Task, checks.AssertFinishedAsync());
        RoutingTable table = await _nodes[0].Client.Admin.GetRoutingTableAsync(Token);
        await await Task.WhenAny(problem.Task, Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(_nodes[0].Client, ring))));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("ed5e1bf-shops-backup.dikebak", 3)]
    [InlineData("3a05a94-shops-backup.dikebak", 3)]
    [InlineData("61086c1-shops-backup.dikebak", 5)]
    [InlineData("7b06f86-shops-backup.dikebak", 5)]
    public async Task Restore_BackupOfARelease_KeepsFirstResultsAndDoesItsPendingWork(string file, byte format)
    {
        byte[] header = [.. "DIKEBAK"u8, format];
        Assert.Equal(header, (await File.ReadAllBytesAsync(PathOf(file), Token))[..8]);
        var outside = new Outside();
        DikeTestClusterOptions options = new DikeTestClusterOptions { Services = outside }
            .AddStateMachine<Account>().AddStateMachine<Shop>(ShopNodes.KeepEvents).AddStateMachine<Till>().AddStateMachine<Fare>()
            .AddConsumer<Shop, Outside.Ledger>(nameof(Outside.Ledger)).AddConsumer<Shop, Outside.Search>(nameof(Outside.Search));
        await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(PathOf(file), options);

        foreach (ShopStage stage in ShopStage.All)
        {
            Assert.Equal(2, await cluster.Client.Till(stage.Key, ShopData.Sale).SellAsync(5.01m, Token));
        }

        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        await new ShopChecks(cluster.Client, outside, hasTransactions: false).FinishPendingWorkAsync();
        await cluster.VerifyReplicasAsync();
    }

    [Theory]
    [InlineData("ed5e1bf-former-backup.dikebak")]
    [InlineData("3a05a94-former-backup.dikebak")]
    [InlineData("61086c1-former-backup.dikebak")]
    [InlineData("7b06f86-former-backup.dikebak")]
    public async Task Restore_BackupOfFormerMachines_MigratesAsTheReleaseDid(string file)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(
            PathOf(file), new DikeTestClusterOptions().AddStateMachine<Till>().AddStateMachine<Fare>());

        await ShopChecks.AssertIdleTillsAsync(cluster.Client);
        foreach (ShopStage stage in ShopStage.All)
        {
            Assert.Equal((1, 19.99m, 30_000), await cluster.Client.Till(stage.Key).ReadAsync(Token));
            Assert.Equal(101, await cluster.Client.Fare(stage.Key).PaidAsync(Token));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Data", file);

    private async Task<IDikeClient> StartAsync(NodeSetup setup, ProblemLog log, Outside outside, Func<string[], Task>? beforeLastNode = null)
    {
        await foreach ((int node, DikeListener listener, string[] seeds) in Listeners.BindAsync(beforeLastNode))
        {
            DikeNodeOptions options = NodeHost.Options(Path.Combine(_directory, ProcessCluster.NameOf(node)), listener, seeds, log, setup);
            options.Services = outside;
            _nodes.Add(await DikeNode.StartAsync(options, Token));
        }

        // Any node may answer an admin call, so all must know the rings.
        await Expect.EventuallyAsync(HaveOneDirectoryAsync, "the directory");
        await Levels.ReachNewestAsync(_nodes[0].Client);
        return _nodes[0].Client;
    }

    private async Task<bool> HaveOneDirectoryAsync()
    {
        IReadOnlyList<NodeStatus> nodes = await _nodes[0].Client.Admin.GetStatusAsync(Token);
        GroupStatus[] replicas = [.. nodes.SelectMany(node => node.Groups).Where(group => group is { Group: 0, Leader: not null, Applied: > 0 })];
        return replicas.Length == ProcessCluster.Size && replicas.All(group => group.Applied == replicas.Max(other => other.Decided));
    }

    private async Task<bool> HaveTheirBuildsRevisionAsync() => (await _nodes[0].Client.Admin.GetStatusAsync(Token)).SelectMany(node => node.Groups)
        .All(group => string.IsNullOrEmpty(group.Revision) || group.Revision == group.BuildRevision);

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }
}
