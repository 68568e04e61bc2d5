using System.IO.Compression;
using Dike.Node;
using Dike.Storage.Lmdb.Tests;

namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="MarketData"/> wrote when a release ran it. The clock continues from then, so no timer is due.</summary>
public sealed class StoredMarketsTests : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("dike-test-").FullName;
    private readonly List<DikeNode> _nodes = [];
    private readonly TaskCompletionSource _problem = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Office _office = new();
    private readonly ProblemLog _log;
    private NodeSetup _setup = NodeSetup.Markets | NodeSetup.KeepsWayBack;
    private ResumedClock _clock = new(DateTimeOffset.UtcNow);

    public StoredMarketsTests() => _log = NodeHost.LogOf(NodeSetup.Tallies, NoteProblem);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IDikeClient Client => _nodes[0].Client;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("7b06f86-markets-memory-killed.zip", nameof(NodeSetup.None))]
    [InlineData("7b06f86-markets-memory-stopped.zip", nameof(NodeSetup.None))]
    [InlineData("7b06f86-markets-disk-killed.zip", nameof(NodeSetup.RocksDb))]
    [InlineData("7b06f86-markets-disk-stopped.zip", nameof(NodeSetup.RocksDb))]
    [InlineData("7b06f86-markets-lmdb-killed.zip", nameof(NodeSetup.Lmdb))]
    public async Task Start_DataOfARelease_KeepsItsResultsAndContinuesAtTheNewestLevel(string archive, string store)
    {
        _setup |= NodeSetup.Tallies | Enum.Parse<NodeSetup>(store);
        if (_setup.HasFlag(NodeSetup.Lmdb))
        {
            LmdbLibrary.Require();
        }

        string[] report = await LoadReportAsync(archive);
        await ZipFile.ExtractToDirectoryAsync(PathOf(archive), _directory, Token);
        await WatchAsync(StartAsync(TwoOfThree.ServeAsync));
        await WatchAsync(AssertReportAsync(report));
        await WatchAsync(new MarketChecks(Client).AssertCopiedKeysAsync());
        Assert.Equal(8, (await Client.Admin.GetStatusAsync(Token)).Max(node => node.FeatureLevel?.Active));

        await WatchAsync(RestartTwoDaysLaterAsync());
        await WatchAsync(new MarketChecks(Client).FinishAsync());
        await WatchAsync(new MarketChecks(Client).AssertCopiedKeysAsync());

        // The dormant ring has kept its key.
        await StopAsync();
        await WatchAsync(StartAsync(more: machines => machines.AddRing<Lamp>()));
        Assert.Equal(1_000, await Client.Lamp(MarketData.Dormant).FlashesAsync(Token));
        await WatchAsync(CompareReplicasAsync());
    }

    [SlowTheory]
    [InlineData("7b06f86-markets-backup.dikebak")]
    public async Task Restore_BackupOfARelease_KeepsItsResultsAndContinuesAtTheNewestLevel(string file)
    {
        byte[] backup = await File.ReadAllBytesAsync(PathOf(file), Token);
        Assert.Equal("DIKEBAK\x06"u8.ToArray(), backup[..8]);
        string[] report = await LoadReportAsync(file);
        await WatchAsync(StartAsync());
        await WatchAsync(Levels.ReachNewestAsync(Client));

        await WatchAsync(DikeBackup.RestoreAsync(Client, new MemoryStream(backup), cancellationToken: Token));

        await WatchAsync(AssertReportAsync(report));
        await Expect.EventuallyAsync(async () => (await Client.Admin.ResumeEffectsAsync(null, Token)).Problems.IsEmpty, "the effects to resume");
        await WatchAsync(RestartTwoDaysLaterAsync());
        await WatchAsync(new MarketChecks(Client).FinishAsync());
        await WatchAsync(CompareReplicasAsync());
    }

    /// <summary>The reports above would also agree if the release had lacked these faults. Then they would guard no old rule.</summary>
    [Theory]
    [InlineData("receipt tail-lazy: 2 for [10, 20, 40]")]
    [InlineData("receipt tail-listed: 0 for []")]
    [InlineData("receipt tail-summed: 30 for []")]
    [InlineData("purse tail-paid-twice: 100")]
    [InlineData("purse tail-revived: 5")]
    [InlineData("purse tail-forgotten-timer: 0")]
    [InlineData("purse tail-erased-effect: 0")]
    [InlineData("loan tail-forgotten-loan: NotStarted")]
    [InlineData("voucher tail-voucher: 0")]
    [InlineData("folder tail-root-2: /tail-docs")]
    [InlineData("seating tail-unseated: Completed in seat ''")]
    public async Task LogTail_OfRelease6_HasAResultThatLevel9Changes(string result) =>
        Assert.Contains(await LoadReportAsync("7b06f86-markets-memory-killed.zip"), line => line.StartsWith(result, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _log.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Data", name);

    private async Task<string[]> LoadReportAsync(string name)
    {
        string[] lines = await File.ReadAllLinesAsync(ClubData.ReportOf(PathOf(name)), Token);
        _clock = ResumedClock.After(lines[0]);
        return lines[1..];
    }

    private async Task AssertReportAsync(string[] report)
    {
        await CompareReplicasAsync();
        Reports.AssertSameLines(report, await MarketReport.ReadAsync(Client));
    }

    /// <summary>The check of one ring covers its whole log.</summary>
    private async Task CompareReplicasAsync() => await Task.WhenAll((await Client.Admin.GetRoutingTableAsync(Token)).Rings
        .Where(ring => ring.Name is nameof(Purse) or nameof(Account)).Select(ring => Expect.EqualReplicasAsync(Client, ring)));

    /// <summary>The day of waiting is over then, so the level rises without a setting.</summary>
    private async Task RestartTwoDaysLaterAsync()
    {
        await StopAsync();
        _clock = new ResumedClock(_clock.GetUtcNow().AddDays(2));
        _office.Open();
        await StartAsync();
        await Levels.ReachNewestAsync(Client);
    }

    private void NoteProblem(string line)
    {
        bool isPauseOfRestore = line.StartsWith("Warning 2804:", StringComparison.Ordinal);

        // From level 9, the root folders have one value.
        bool isOfRootFolders = line.Contains("of the values of 'Path'", StringComparison.Ordinal);
        if (!isPauseOfRestore && !isOfRootFolders)
        {
            _problem.TrySetException(new InvalidDataException(line));
        }
    }

    private async Task WatchAsync(Task work) => await await Task.WhenAny(_problem.Task, work);

    private async Task StartAsync(Func<string[], Task>? beforeLastNode = null, Action<StateMachineCollection>? more = null)
    {
        await foreach ((int node, DikeListener listener, string[] seeds) in Listeners.BindAsync(beforeLastNode))
        {
            DikeNodeOptions options = NodeHost.Options(Path.Combine(_directory, ProcessCluster.NameOf(node)), listener, seeds, _log, _setup);
            options.Services = _office;
            more?.Invoke(options.StateMachines);
            _clock.Install(options);
            _nodes.Add(await DikeNode.StartAsync(options, Token));
        }

        // Any node may answer an admin call, so all must know the rings.
        await Task.WhenAll(_nodes.Select(node => node.Ready)).WaitAsync(Expect.Timeout, Token);
        await Task.WhenAll(_nodes.Select(node => MarketNodes.RingsAsync(node.Client)));
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }
}
