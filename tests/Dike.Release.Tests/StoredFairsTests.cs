using System.IO.Compression;
using System.Runtime.CompilerServices;
using Dike.Node;
using Dike.Storage.Lmdb.Tests;

namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="FairData"/> wrote when a release ran it. The clock continues from then, so nothing has expired.</summary>
public sealed class StoredFairsTests : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];
    private readonly TaskCompletionSource _problem = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ProblemLog _log;
    private NodeSetup _setup = NodeSetup.Fairs;
    private ResumedClock _clock = new(DateTimeOffset.UtcNow);
    private bool _isOfLevel7;

    public StoredFairsTests() => _log = NodeHost.LogOf(NodeSetup.Fairs, NoteProblem);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IDikeClient Client => _nodes[0].Client;

    [SlowTheory]
    [InlineData("61086c1-fairs-memory-stopped.zip", nameof(NodeSetup.None))]
    [InlineData("61086c1-fairs-memory-killed.zip", nameof(NodeSetup.None))]
    [InlineData("61086c1-fairs-disk-killed.zip", nameof(NodeSetup.RocksDb))]
    [InlineData("61086c1-fairs-lmdb-killed.zip", nameof(NodeSetup.Lmdb))]
    [InlineData("7b06f86-fairs-memory-stopped.zip", nameof(NodeSetup.None))]
    [InlineData("7b06f86-fairs-memory-killed.zip", nameof(NodeSetup.None))]
    [InlineData("7b06f86-fairs-disk-killed.zip", nameof(NodeSetup.RocksDb))]
    [InlineData("7b06f86-fairs-lmdb-killed.zip", nameof(NodeSetup.Lmdb))]
    public async Task Start_DataOfARelease_KeepsItsResultsAndContinuesAtTheNewestLevel(string archive, string store)
    {
        _setup |= Enum.Parse<NodeSetup>(store);
        if (_setup.HasFlag(NodeSetup.Lmdb))
        {
            LmdbLibrary.Require();
        }

        string[] report = await LoadReportAsync(archive);
        await ZipFile.ExtractToDirectoryAsync(PathOf(archive), _directory, Token);
        await WatchAsync(StartAsync(maxLevel: null, TwoOfThree.ServeAsync));
        await WatchAsync(AssertReportAsync(report));
        await StopAsync();

        // The second start reads the release's records followed by this build's.
        await WatchAsync(StartAsync(Levels.Newest));
        await WatchAsync(Levels.ReachNewestAsync(Client));
        await WatchAsync(AssertReportAsync(report));
        await WatchAsync(FairStage.ServeAsync(Client.Booth(FairStage.All[1].Later), levelOfCallers: _isOfLevel7 ? 7 : 8));
        await WatchAsync(FinishAsync());
    }

    [SlowTheory]
    [InlineData("61086c1-fairs-backup.dikebak", 5)]
    [InlineData("7b06f86-fairs-backup.dikebak", 6)]
    public async Task Restore_BackupOfARelease_KeepsItsResultsAndContinuesAtTheNewestLevel(string file, byte format)
    {
        byte[] backup = await File.ReadAllBytesAsync(PathOf(file), Token);
        Assert.Equal([.. "DIKEBAK"u8, format], backup[..8]);
        string[] report = await LoadReportAsync(file);
        await WatchAsync(StartAsync(Levels.Newest));
        await WatchAsync(Levels.ReachNewestAsync(Client));
        await Client.Admin.Cluster.WaitAsync(cancellationToken: Token).WaitAsync(Expect.Timeout, Token);
        await Client.Admin.Cluster.SplitRingAsync(nameof(Stall), FairData.StallPartitions, cancellationToken: Token);

        await WatchAsync(DikeBackup.RestoreAsync(Client, new MemoryStream(backup), cancellationToken: Token));

        await WatchAsync(AssertReportAsync(report));
        await Expect.EventuallyAsync(async () => (await Client.Admin.ResumeEffectsAsync(null, Token)).Problems.IsEmpty, "the effects to resume");
        await WatchAsync(FinishAsync());
    }

    [Fact]
    public async Task Start_OverdueEarlySignalsOfARelease_AreKeptAndReachTheirWorkflow()
    {
        const string Archive = "61086c1-fairs-memory-killed.zip";
        await LoadReportAsync(Archive);
        _clock = new ResumedClock(_clock.GetUtcNow().AddDays(2));
        await ZipFile.ExtractToDirectoryAsync(PathOf(Archive), _directory, Token);
        await StartAsync(Levels.Newest);
        await Levels.ReachNewestAsync(Client);
        await Expect.EventuallyAsync(async () => (await ReadDeadLettersAsync()).Length == 2 * FairStage.All.Length, "the dead letters of the coins");
        foreach (FairStage stage in FairStage.All)
        {
            await Client.KeptTab(stage.Early).StartRunAsync(Token);
            await Client.KeptTab(stage.Early).SignalAsync(new Cue(), Token);
        }

        await Client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters) { Ring = nameof(KeptTab) }, Token);
        foreach (FairStage stage in FairStage.All)
        {
            Assert.Equal(100, await Client.KeptTab(stage.Early).WaitForRunAsync(Token).WaitAsync(Expect.Timeout, Token));
        }

        async Task<DikeOutboxEntry[]> ReadDeadLettersAsync() =>
            [.. (await Client.Admin.GetOutboxAsync(new(OutboxParts.DeadLetters) { Ring = nameof(KeptTab) }, cancellationToken: Token)).Entries];
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _log.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>The nodes' threads take the culture of the process, so it is set before any test runs.</summary>
    [ModuleInitializer]
    internal static void UseCultureOfTheRelease() => FairNodes.UseGermanCulture();

    private static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Data", name);

    private async Task<string[]> LoadReportAsync(string name)
    {
        string[] lines = await File.ReadAllLinesAsync(ClubData.ReportOf(PathOf(name)), Token);
        _clock = ResumedClock.After(lines[0]);
        _isOfLevel7 = name.StartsWith("61086c1", StringComparison.Ordinal);
        return lines[1..];
    }

    private async Task AssertReportAsync(string[] report)
    {
        RoutingTable table = await Client.Admin.GetRoutingTableAsync(Token);
        Assert.Equal(FairData.StallPartitions, table.Rings.Single(ring => ring.Name == nameof(Stall)).Partitions.Length);
        await Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(Client, ring)));
        Reports.AssertSameLines(report, await FairReport.ReadAsync(Client));
    }

    private async Task FinishAsync()
    {
        await Client.Admin.CreateRingAsync(nameof(Tout), partitions: 1, replicas: 1, cancellationToken: Token);
        foreach (FairStage stage in FairStage.All)
        {
            await FinishStallsAsync(stage);
            await FinishShowAsync(stage);
            await (_isOfLevel7 ? FinishEarlySignalsAsync(stage) : FinishUnreadSignalAsync(stage));
            await Client.Lamp(stage.Key).ConnectAsync(Token);
        }

        // Of 40 equal timers, level 7 has kept 32.
        int flashes = _isOfLevel7 ? 1_032 : 1_040;
        await Client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters) { Ring = nameof(Lamp) }, Token);
        foreach (FairStage stage in FairStage.All)
        {
            await Expect.EventuallyAsync(async () => await Client.Lamp(stage.Key).FlashesAsync(Token) == flashes, "the retried timers");
        }

        await Task.WhenAll((await Client.Admin.GetRoutingTableAsync(Token)).Rings.Select(ring => Expect.EqualReplicasAsync(Client, ring)));
    }

    private async Task FinishStallsAsync(FairStage stage)
    {
        IStall newcomer = Client.Stall($"{stage.Key}-newcomer");
        var refusal = await Assert.ThrowsAsync<CommandRejectedException>(() => newcomer.OpenAsync(stage.Stalls[0].ToUpperInvariant(), [], Token));
        Assert.Equal("Sign", refusal.UniqueName);
        await newcomer.OpenAsync(stage.Erased, [], Token);
        await newcomer.LabelAsync(1.5m, Token);
        Assert.EndsWith(" for 5.50', '1.5 EUR'", await newcomer.ReadAsync(Token), StringComparison.Ordinal);

        // The partition remembers the erased key.
        await Client.Tout(stage.Erased).AdvertiseAsync(Token);
        var letters = new OutboxFilter(OutboxParts.DeadLetters) { Ring = nameof(Stall) };
        await Expect.EventuallyAsync(
            async () => (await Client.Admin.GetOutboxAsync(letters, cancellationToken: Token)).Entries.Any(IsLateLabel), "the late message");

        bool IsLateLabel(DikeOutboxEntry entry) => entry.Key == stage.Erased && entry.LastError!.Contains("was erased", StringComparison.Ordinal);
    }

    private async Task FinishShowAsync(FairStage stage)
    {
        IShow show = Client.Show(stage.Key);
        await show.SignalAsync(new Cue(), Token);
        Assert.Equal(5, await show.UpdateAsync(new Booking(3), Token));
        string release = _isOfLevel7 ? "0.5" : "0.6";
        Assert.Equal($"{(await show.StatusAsync(Token)).Progress} from plank 7 of release {release}", await show.WaitForStageAsync(Token));
    }

    private async Task FinishEarlySignalsAsync(FairStage stage)
    {
        await Client.Tab(stage.Early).StartRunAsync(Token);
        await Client.Tab(stage.Early).SignalAsync(new Cue(), Token);
        Assert.Equal(100, (await Client.Tab(stage.Early).ResultAsync(Token)).Item2);
        await Client.KeptTab(stage.Early).StartRunAsync(Token);
        await Client.KeptTab(stage.Early).SignalAsync(new Cue(), Token);
        Assert.Equal(100, (await Client.KeptTab(stage.Early).ResultAsync(Token)).Item2);
    }

    /// <summary>The unread coin of 5 has started the next instance.</summary>
    private async Task FinishUnreadSignalAsync(FairStage stage)
    {
        await Client.Tab(stage.UnreadCoin).SignalAsync(new Coin(6), Token);
        await Client.Tab(stage.UnreadCoin).SignalAsync(new Cue(), Token);
        Assert.Equal(11, (await Client.Tab(stage.UnreadCoin).ResultAsync(Token)).Item2);
    }

    private void NoteProblem(string line)
    {
        bool isPauseOfRestore = line.StartsWith("Warning 2804:", StringComparison.Ordinal);
        if (!isPauseOfRestore)
        {
            _problem.TrySetException(new InvalidDataException(line));
        }
    }

    private async Task WatchAsync(Task work) => await await Task.WhenAny(_problem.Task, work);

    private async Task StartAsync(int? maxLevel, Func<string[], Task>? beforeLastNode = null)
    {
        var office = new Office();
        office.Open();
        await foreach ((int node, DikeListener listener, string[] seeds) in Listeners.BindAsync(beforeLastNode))
        {
            DikeNodeOptions options = NodeHost.Options(Path.Combine(_directory, ProcessCluster.NameOf(node)), listener, seeds, _log, _setup);
            options.Cluster.MaxFeatureLevel = maxLevel;
            options.Services = office;
            options.StateMachines.Add<Tout>();

            // A replay must take the release's rent from the log.
            FairNodes.SetRent(options, "5.50");
            _clock.Install(options);
            _nodes.Add(await DikeNode.StartAsync(options, Token));
        }

        // Any node may answer an admin call, so all must know the rings.
        await Task.WhenAll(_nodes.Select(node => node.Ready)).WaitAsync(Expect.Timeout, Token);
        await Task.WhenAll(_nodes.Select(node => FairNodes.RingsAsync(node.Client)));
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }
}
