using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>
/// A ring grows from one partition to four and to eight, under transactions with a second ring, retries, deferred replies and scans. A
/// second client reads, because its routes go stale at another time.
/// </summary>
internal sealed class GrowthWorkload(int seed) : Workload(seed)
{
    private const string Other = "other";

    private readonly HashSet<string> _listed = [];
    private IDikeClient? _reader;
    private bool _hasOther;
    private int _lastKey;

    protected override TimeSpan Length => TimeSpan.FromSeconds(4);

    /// <summary>Most seeds grow the ring of another workload, so that its checkers judge what a split does to its feature.</summary>
    public static Workload Draw(int seed)
    {
        // A prime, because the workloads draw their variants from the seed's remainders too.
        Workload workload = (seed % 17) switch
        {
            0 or 1 => new OutboxWorkload(seed),
            2 or 3 => new FeedWorkload(seed),
            4 => new WorkflowWorkload(seed),
            5 => new LedgerWorkload(seed),
            6 => new IndexWorkload(seed),
            7 => new UniqueWorkload(seed),
            8 => new TimeWorkload(seed),
            9 => new SessionWorkload(seed),
            10 => new ErasureWorkload(seed),
            11 => new IdempotencyWorkload(seed),
            12 => new BackupWorkload(seed),
            _ => new GrowthWorkload(seed),
        };
        workload.Grows = true;
        return workload;
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        var process = new VirtualProcess("reader", run.Cluster.Loop, run.Cluster.Network);
        _reader = new DikeClient(run.Cluster.CreateShell(process), process.Time);
        int replicas = run.Cluster.Nodes.Length < 3 ? 1 : 3;
        await RetryAsync(run, async _ =>
        {
            await run.Client.Admin.CreateRingAsync(nameof(Logbook), 2, replicas, Other).ConfigureAwait(true);
            return true;
        }).ConfigureAwait(true);
        _hasOther = true;
    }

    protected override Task CallAsync(SimulationContext run)
    {
        LogbookCall call = History.Draw(run, Enum.GetValues<CallKind>());
        if (call.Kind == CallKind.Count)
        {
            return History.CallAsync(run, call with { Client = _reader });
        }

        return run.Random.Next(8) switch
        {
            0 => AddKeysAsync(run),
            1 => ScanAsync(run),
            2 or 3 when call.Kind != CallKind.AppendAndCompute => SendUntilAnsweredAsync(run, call with { IdempotencyKey = $"entry-{call.Entry}" }),
            4 when _hasOther => History.CallAsync(run, History.Draw(run, CallKind.Transaction) with { OtherRing = Other }),
            _ => History.CallAsync(run, call),
        };
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        foreach ((LogbookCall call, _, int[]? places) in History.Writes.Where(write => isLast && write.Call.IdempotencyKey is not null))
        {
            int[] again = await RetryAsync(run, _ => call.SendAsync(run.Client)).ConfigureAwait(true);
            run.Require(again.SequenceEqual(places!), $"Entry {call.Entry} got place {places![0]}, and its repeat {again[0]}.");
        }

        await History.CheckAsync(run).ConfigureAwait(true);
        await ScanAsync(run).ConfigureAwait(true);
    }

    private Task SendUntilAnsweredAsync(SimulationContext run, LogbookCall call) => History.CallAsync(run, call, () =>
        RetryAsync(run, attempt => call.SendAsync(run.Client, TimeSpan.FromMilliseconds(attempt * run.Random.Next(200, 1500)))));

    /// <summary>One transaction, which was planned for one partition and may find several.</summary>
    private async Task AddKeysAsync(SimulationContext run)
    {
        string[] keys = [.. Enumerable.Range(0, 5).Select(_ => $"listed {++_lastKey}")];
        try
        {
            await run.Client.TransactAsync(all => Array.ForEach(keys, key => all.Logbook(key).Append(0))).ConfigureAwait(true);
            _listed.UnionWith(keys);
        }
        catch (DikeException error) when (error.IsTransient)
        {
            run.Cluster.Note($"Key {keys[0]}: {error.Message}");
        }
    }

    /// <summary>It dawdles, so that it spans splits.</summary>
    private async Task ScanAsync(SimulationContext run)
    {
        string[] before = [.. _listed];
        List<string> found = [];
        try
        {
            await foreach ((string key, int entries) in run.Client.LogbookPartitions().CountAsync().ConfigureAwait(true))
            {
                run.Require(entries == 1 || !key.StartsWith("listed", StringComparison.Ordinal), $"The key '{key}' has {entries} entries.");
                found.Add(key);
                await PauseAsync(run, 60).ConfigureAwait(true);
            }
        }
        catch (DikeException error) when (error.IsTransient)
        {
            run.Cluster.Note($"A scan: {error.Message}");
            return;
        }

        run.Require(found.Distinct().Count() == found.Count, $"A scan has given a key twice: {string.Join(", ", found)}.");
        run.Require(!before.Except(found).Any(), $"A scan has missed {string.Join(", ", before.Except(found))}.");
    }
}
