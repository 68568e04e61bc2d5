using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>
/// A ring grows from one partition to four and to eight, under retries, deferred replies, scans, and the transactions and messages of a
/// second ring. A second client reads, because its routes go stale at another time.
/// </summary>
internal sealed class GrowthWorkload(int seed) : Workload(seed)
{
    private const int Readers = 2;

    private readonly HashSet<string> _listed = [];
    private readonly List<string> _sent = [];
    private IDikeClient? _reader;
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

    /// <summary>Rings are created in the order of their names, so the couriers coordinate the transactions of both.</summary>
    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Logbook>().Add<Courier>(ring =>
    {
        ring.Partitions = 2;
        ring.Replicas = 3;
    });

    protected override Task OperateAsync(SimulationContext run)
    {
        var process = new VirtualProcess("reader", run.Cluster.Loop, run.Cluster.Network);
        _reader = new DikeClient(run.Cluster.CreateShell(process), process.Time);
        return Task.WhenAll(Enumerable.Range(0, Readers).Select(_ => ReadAsync(run)));
    }

    protected override Task CallAsync(SimulationContext run)
    {
        LogbookCall call = History.Draw(run, CallKind.Transaction, CallKind.AppendLater, CallKind.AppendAndCompute, CallKind.Append, CallKind.Append);
        return run.Random.Next(10) switch
        {
            0 or 1 => AddKeysAsync(run),
            2 => ScanAsync(run),
            3 or 4 when call.Kind != CallKind.AppendAndCompute => SendUntilAnsweredAsync(run, call with { IdempotencyKey = $"entry-{call.Entry}" }),
            5 => SendKeysAsync(run),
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

        // Idleness does not wait for timers, and a clock that was ahead has put them off by seconds.
        await run.Cluster.UntilAsync("the couriers' timers", () => !run.Cluster.Replicas.Any(IsDelivering)).ConfigureAwait(true);
        await run.RunUntilIdleAsync().ConfigureAwait(true);
        _listed.UnionWith(_sent);
        await ScanAsync(run).ConfigureAwait(true);
    }

    private static bool IsDelivering(RingCore replica) =>
        replica is { Machine: nameof(Courier), Log.Members.Role: Paxos.ReplicaRole.Voter, AppliedRing.Timers.Count: > 0 };

    /// <summary>A node whose clock is far ahead gives its clients sessions that every group refuses. No other session may be refused.</summary>
    private static bool HasSessionOfWrongClock(SimulationContext run, DikeException error) =>
        error is SessionExpiredException && error.CommandId.SessionStart > (run.Time.GetUtcNow() + SessionTable.MaxLead).UtcTicks;

    /// <summary>It hurries while a partition is sealed, which is when a stale answer is possible.</summary>
    private async Task ReadAsync(SimulationContext run)
    {
        for (int left = 60; left > 0; left--)
        {
            bool isSplitting = run.Cluster.Replicas.Any(replica => replica.AppliedRing.Tables.Seal is not null);
            await PauseAsync(run, isSplitting ? 30 : 600).ConfigureAwait(true);
            await History.CallAsync(run, History.Draw(run, CallKind.Count) with { Client = _reader }).ConfigureAwait(true);
        }
    }

    private string[] DrawKeys() => [.. Enumerable.Range(0, 5).Select(_ => $"listed {++_lastKey}")];

    private async Task SendKeysAsync(SimulationContext run)
    {
        string[] keys = DrawKeys();
        try
        {
            await run.Client.Courier(keys[0]).DeliverAsync(keys).ConfigureAwait(true);
            _sent.AddRange(keys);
        }
        catch (DikeException error) when (error.IsTransient || HasSessionOfWrongClock(run, error))
        {
            run.Cluster.Note($"Key {keys[0]}: {error.Message}");
        }
    }

    private Task SendUntilAnsweredAsync(SimulationContext run, LogbookCall call) => History.CallAsync(run, call, () =>
        RetryAsync(run, attempt => call.SendAsync(run.Client, TimeSpan.FromMilliseconds(attempt * run.Random.Next(200, 1500)))));

    /// <summary>One transaction, which was planned for one partition and may find several.</summary>
    private async Task AddKeysAsync(SimulationContext run)
    {
        string[] keys = DrawKeys();
        bool spansRings = run.Random.Next(2) == 0;
        try
        {
            await run.Client.TransactAsync(all =>
            {
                Array.ForEach(keys, key => all.Logbook(key).Append(0));
                if (spansRings)
                {
                    all.Courier(keys[0]).Witness();
                }
            }).ConfigureAwait(true);
            _listed.UnionWith(keys);
        }
        catch (DikeException error) when (error.IsTransient || HasSessionOfWrongClock(run, error))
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
                await PauseAsync(run, 20).ConfigureAwait(true);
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
