using System.IO.Compression;
using Dike.Node;

namespace Dike.Release;

/// <summary>Opens an archive or a backup of <see cref="ClubData"/> on three nodes in this process. A problem in their logs fails the call.</summary>
internal sealed class StoredClubs : IAsyncDisposable
{
    private readonly string _directory;
    private readonly string _file;
    private readonly ProblemLog _log;
    private readonly Office _office = new();
    private readonly List<DikeNode> _nodes = [];
    private readonly TaskCompletionSource _problem = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public StoredClubs(string directory, string file)
    {
        _directory = directory;
        _file = file;
        _log = NodeHost.LogOf(Setup, NoteProblem);
    }

    private bool IsBackup => _file.EndsWith(".dikebak", StringComparison.Ordinal);

    private NodeSetup Setup =>
        NodeSetup.Clubs | (Path.GetFileName(_file).Contains("-disk-", StringComparison.Ordinal) ? NodeSetup.RocksDb : NodeSetup.None);

    private IDikeClient Client => _nodes[0].Client;

    /// <summary>Starts the nodes on the data, and waits until all its pending work is done.</summary>
    /// <param name="beforeLastNode">Runs on an archive while two of its nodes have started.</param>
    public async Task OpenAsync(Func<string[], Task>? beforeLastNode = null)
    {
        if (!IsBackup)
        {
            await ZipFile.ExtractToDirectoryAsync(_file, _directory);
        }

        await WatchAsync(StartAsync(IsBackup ? null : beforeLastNode));
        if (IsBackup)
        {
            await using FileStream backup = File.OpenRead(_file);
            var options = new RestoreOptions();
#if FAIRS
            // The passes have expired since the backup, as the report expects.
            options.AcceptWarnings = true;
#endif
            await WatchAsync(DikeBackup.RestoreAsync(Client, backup, options));
        }

        await WatchAsync(FinishAsync());
    }

    public async Task RestartAsync()
    {
        await StopAsync();
        await WatchAsync(StartAsync());
    }

    /// <summary>Returns the <see cref="ClubReport"/>, once the schedules have shown that they continue, and the replicas agree.</summary>
    public async Task<string[]> ReadAsync()
    {
        await WatchAsync(Task.WhenAll(ClubStage.All.Select(TicksAsync)));
        RoutingTable table = await Client.Admin.GetRoutingTableAsync();
        await WatchAsync(Task.WhenAll(table.Rings.Select(ring => Expect.EqualReplicasAsync(Client, ring))));
        Task<string[]> report = ClubReport.ReadAsync(Client, _office);
        await WatchAsync(report);
        return await report;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _log.Dispose();
    }

    private void NoteProblem(string line)
    {
        bool isPauseOfRestore = IsBackup && line.StartsWith("Warning 2804:", StringComparison.Ordinal);
        if (!isPauseOfRestore)
        {
            _problem.TrySetException(new InvalidDataException(line));
        }
    }

    private async Task WatchAsync(Task work) => await await Task.WhenAny(_problem.Task, work);

    private async Task StartAsync(Func<string[], Task>? beforeLastNode = null)
    {
        await foreach ((int node, DikeListener listener, string[] seeds) in Listeners.BindAsync(beforeLastNode))
        {
            DikeNodeOptions options = NodeHost.Options(Path.Combine(_directory, ProcessCluster.NameOf(node)), listener, seeds, _log, Setup);
            options.Services = _office;
            _nodes.Add(await DikeNode.StartAsync(options));
        }

        // Any node may answer an admin call, so all must know the rings.
        await Task.WhenAll(_nodes.Select(node => node.Ready)).WaitAsync(Expect.Timeout);
        await Task.WhenAll(_nodes.Select(node => ClubNodes.RingsAsync(node.Client)));
#if FAIRS
        await Levels.ReachNewestAsync(Client);
#endif
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        _nodes.Clear();
    }

    private async Task FinishAsync()
    {
        // A request must time out before its ring appears.
        await Task.WhenAll(ClubStage.All.Select(OverdueTimersAsync));
        await Expect.EventuallyAsync(async () => (await OutboxAsync(OutboxParts.DeadLetters)).Problems.IsEmpty, "all outboxes");
        IEnumerable<string> letters = (await OutboxAsync(OutboxParts.DeadLetters)).Entries.Select(entry => $"{entry.Ring} {entry.Kind}");
        Expect.Equal(
            "Raffle Event 2, Raffle Timer 2, Trip Timer 4",
            string.Join(", ", letters.Order(StringComparer.Ordinal).CountBy(letter => letter).Select(kind => $"{kind.Key} {kind.Value}")),
            "Dead letters");

        _office.Open();
        await Client.Admin.CreateRingAsync(nameof(Raffle), partitions: 1, replicas: 3, Trip.MissingRing);
        await Expect.EventuallyAsync(async () => (await Client.Admin.ResumeEffectsAsync()).Problems.IsEmpty, "the effects to resume");
        foreach (ClubStage stage in ClubStage.All)
        {
            await Client.Raffle(stage.Key).DonatePrizeAsync();
            await Task.WhenAll(Enum.GetValues<Plot>().Select(plot => new StoredTrip(Client, stage, plot).FinishAsync()));
        }

        // The retries of the workflows have dropped their dead letters.
        Expect.Equal(4, (await Client.Admin.RetryAllOutboxEntriesAsync(new OutboxFilter(OutboxParts.DeadLetters))).Entries, "Retried entries");
        await Expect.EventuallyAsync(async () => await OutboxAsync(OutboxParts.All) is { Entries: [], Problems: [] }, "empty outboxes");
        await Expect.EventuallyAsync(() => Task.FromResult(_office.Served.Values.Count(IsEvent) >= ClubStage.All.Length), "the parked events");

        static bool IsEvent(string work) => work.StartsWith("event", StringComparison.Ordinal);
    }

    private Task OverdueTimersAsync(ClubStage stage) => Expect.EventuallyAsync(
        async () =>
        {
            string[] origins = [ClubStage.LastTimer, "cron", "expiry of a pass with ab", $"invitation of {stage.Mover}"];
            Drawing[] drawings = await Client.Raffle(stage.Key).DrawingsAsync();
            CommandRejectedException? expired = await Expect.ErrorOfAsync<CommandRejectedException>(Client.Pass(stage.Key).StampsAsync());
            return !origins.Except(drawings.Select(one => one.Origin)).Any() && expired is { RejectionCode: "not-found" };
        },
        $"the overdue timers of {stage.Key}");

    private async Task TicksAsync(ClubStage stage)
    {
        IRaffle raffle = Client.Raffle(stage.Key);
        long ticks = await raffle.TicksAsync();
        await Expect.EventuallyAsync(async () => await raffle.TicksAsync() > ticks, $"the next run of the schedule of {stage.Key}");
    }

    private Task<OutboxReport> OutboxAsync(OutboxParts parts) => Client.Admin.GetOutboxAsync(new OutboxFilter(parts));
}
