using Dike.Node;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>
/// Transactions, commands and queries on ledgers. Of five seeds, one has no faults, one has those of the other workloads, and three have
/// <see cref="LeaderFaults"/>.
/// </summary>
internal sealed class LedgerWorkload(int seed) : Workload(seed)
{
    private readonly DeterministicRandom _random = new(unchecked((ulong)seed), 41);
    private readonly List<Task> _calls = [];
    private LedgerMix _mix = null!;
    private LedgerCallers _callers = null!;
    private SynchronizationContext? _context;

    public override int Acknowledged => Audit.Writes.Values.Count(write => write.Acknowledgement is not null);

    protected override string Machine => nameof(Ledger);

    protected override TimeSpan Length => TimeSpan.FromSeconds(IsCalm ? 1.2 : 4);

    protected override bool ChangesMembership => Seed % 15 == 1;

    protected override bool UpgradesDike => !IsCalm && Seed % 2 == 0;

    private bool IsCalm => Seed % 5 == 0;

    private bool AimsAtLeaders => Seed % 5 > 1;

    private LedgerAudit Audit => field ??= new LedgerAudit(IsCalm);

    protected override void AddMachine(StateMachineCollection machines) => machines.Add<Ledger>();

    protected override DikeTestClusterOptions DrawOptions(int nodes)
    {
        // Only among five nodes can one group lose its quorum while others work.
        DikeTestClusterOptions options = base.DrawOptions(AimsAtLeaders && _random.Next(4) == 0 ? 5 : nodes);
        (options.IsCalm, options.Services) = (IsCalm, Audit);
        options.InjectsHardwareFaults = !IsCalm && (!AimsAtLeaders || _random.Next(3) == 0);
        if (_random.Next(2) == 0)
        {
            options.AddStateMachine<LargeLedger>(ring => (ring.Partitions, ring.Replicas) = (2, 3));
        }

        if (Seed % 4 != 0)
        {
            options.Configure(MakeStatesLarge);
        }

        if (IsCalm || _random.Next(3) > 0)
        {
            options.NodeLatency = TimeSpan.FromMilliseconds(_random.Next(1, IsCalm ? 4 : 8));
            options.Configure(node => node.SimulatedRoundTime = null);
        }

        if (AimsAtLeaders)
        {
            options.CreateFaults = cluster => new LeaderFaults(cluster, Aim);
            options.Configure(node => node.Client.Timeout = 2 * LeaderFaults.VoteTimeout);
        }

        return options;
    }

    protected override async Task OperateAsync(SimulationContext run)
    {
        VirtualCluster cluster = run.Cluster;
        while (cluster.Rings.Length < cluster.Settings.StateMachines.Names.Count)
        {
            await PauseAsync(run, 100).ConfigureAwait(true);
        }

        _mix = new LedgerMix(run.Random, cluster.Rings);
        (_callers, _context) = (new LedgerCallers(run, _mix, Audit, IsCalm), SynchronizationContext.Current);
        cluster.Note($"Nodes: {cluster.Nodes.Length}. Keys: {_mix.Keys.Length}. Busy: {string.Join(", ", _mix.Busy.Select(key => key.Name))}.");
        int faults = cluster.Faults.Count;
        for (TimeSpan end = cluster.Loop.Elapsed + Length; cluster.Loop.Elapsed < end;)
        {
            if (!AimsAtLeaders && (cluster.Faults.Count > faults || run.Random.Next(IsCalm ? 10 : 60) == 0))
            {
                Burst();
            }

            faults = cluster.Faults.Count;
            await PauseAsync(run, 20).ConfigureAwait(true);
        }

        _context = null;
        await Task.WhenAll(_calls).ConfigureAwait(true);
    }

    /// <summary>It does not wait for the answer, so that healthy groups get calls while others are stuck.</summary>
    protected override Task CallAsync(SimulationContext run)
    {
        Start(writes: 1, mostOpen: 12);
        return PauseAsync(run, 600);
    }

    protected override async Task CheckAsync(SimulationContext run, bool isLast)
    {
        await (isLast ? _callers.RepeatAsync() : Task.CompletedTask).ConfigureAwait(true);
        for (int look = 0; run.Cluster.Replicas.FirstOrDefault(replica => !replica.AppliedRing.Transactions.IsIdle) is { } busy; look++)
        {
            run.Require(look < 600, $"Group {busy.Description.Group} keeps locks, waiters or records of transactions.");
            await PauseAsync(run, 100).ConfigureAwait(true);
        }

        long[][] ledgers = await Task.WhenAll(_mix.Keys.Select(key => RetryAsync(run, _ => key.EntriesAsync(run.Client)))).ConfigureAwait(true);
        string? failure = Audit.Check(_mix.Keys.Select(key => key.Name).Zip(ledgers).ToDictionary());
        run.Require(failure is null, $"{failure}");
    }

    /// <summary>Snapshots then write a ledger of a few entries in steps, and are spaced by their size.</summary>
    private static void MakeStatesLarge(DikeNodeOptions node)
    {
        node.StateMachines.Find(nameof(Ledger))?.LargeStateBytes = 64;
        node.StateMachines.Find(nameof(LargeLedger))?.LargeStateBytes = 64;
    }

    private int[] Aim()
    {
        if (_context is null)
        {
            return [];
        }

        EventLoop.RunUnder(_context, Burst);
        return [.. _callers.Open.SelectMany(write => write.Keys, (_, key) => key.Group)];
    }

    private void Burst() => Start(writes: _random.Next(2, 9), mostOpen: 32);

    private void Start(int writes, int mostOpen)
    {
        // Without faults, the queue of a busy key must stay too short to cause an abort.
        for (; _context is not null && writes > 0 && _callers.Open.Count < (IsCalm ? 8 : mostOpen); writes--)
        {
            _calls.AddRange(_callers.WriteAsync(), _callers.ReadChainAsync());
        }
    }
}
