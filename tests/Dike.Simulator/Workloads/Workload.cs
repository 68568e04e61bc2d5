using Dike.Node;
using Dike.Testing.Virtual;
using Dike.Wire;

namespace Dike.Testing.Workloads;

/// <summary>One seed of calls to whole nodes on faulty hardware. The seed also draws the cluster and its settings.</summary>
internal abstract class Workload
{
    private const int Callers = 4;

    private readonly DeterministicRandom _random;
    private readonly int _partitions;
    private bool _isWorking;
    private bool _isHeld;
    private bool _isCalm;

    protected Workload(int seed)
    {
        (Seed, _random) = (seed, new DeterministicRandom(unchecked((ulong)seed), 4));
        (_partitions, _isHeld) = (_random.Next(2, 7), _random.Next(3) == 0);
    }

    /// <summary>Takes the faults and the nodes' log, line by line.</summary>
    public Action<string>? Log { get; set; }

    /// <inheritdoc cref="DikeTestClusterOptions.OnDecided"/>
    public Action<Node.Groups.RingCore, Paxos.EntryBatch>? OnDecided { get; set; }

    /// <summary>The kind of each fault.</summary>
    public List<string> Faults { get; } = [];

    /// <summary>Whether its ring starts with one partition, and must have eight in the end.</summary>
    public bool Grows { get; set; }

    /// <summary>Whether all its rings start with one partition, in one log.</summary>
    public bool SharesLog { get; set; }

    public virtual int Acknowledged => History.Writes.Count(write => write.Outcome == Outcome.Applied);

    protected int Seed { get; }

    protected LogbookHistory History => field ??= new(HasDaybook ? Shelves.WithDaybook : Shelves.Logbooks);

    /// <summary>Whether the history also has keys of a second ring, whose machine no deploy changes.</summary>
    protected virtual bool HasDaybook => false;

    protected virtual string Machine => nameof(Logbook);

    protected virtual TimeSpan Length => TimeSpan.FromSeconds(8);

    protected virtual bool ChangesMembership => Seed % 3 == 0;

    protected virtual bool UpgradesDike => true;

    /// <summary>Whether each start of a node draws its store, whatever the seed.</summary>
    protected virtual bool MixesStores => false;

    /// <exception cref="DikeTestException">The seed has failed.</exception>
    public virtual async Task RunAsync()
    {
        DikeTestClusterOptions options = DrawCluster(((int[])[1, 3, 3, 3, 5])[_random.Next(5)]);
        options.ChangesMembership = ChangesMembership;
        options.OnDecided = OnDecided;
        (_isHeld, _isCalm) = (_isHeld && UpgradesDike, options.IsCalm);
        int checks = 0;
        Faults.AddRange(await SeededRun.RunAsync(options, Seed, WorkAsync, CheckAllAsync).ConfigureAwait(false));

        async Task CheckAllAsync(SimulationContext run)
        {
            bool isLast = ++checks == 2;

            // A node that has just started may not have heard of the level yet.
            for (int look = 0; isLast && run.Cluster.Nodes.Any(node => node.Runtime!.Parts.Local.Features.Active < FeatureLevels.Newest); look++)
            {
                run.Require(look < 100, "The feature level has not risen.");
                await PauseAsync(run, 100).ConfigureAwait(true);
            }

            if (Grows && isLast)
            {
                // Faults may defeat a split. A healed cluster must not.
                string? refusal = await new Splitter(run).InsistAsync(Machine, 8, attempts: 20).ConfigureAwait(true);
                run.Require(refusal is null, $"A healed cluster cannot split its ring. {refusal}");
            }

            await CheckAsync(run, isLast).ConfigureAwait(true);
            new Splitter(run).CheckHomes();
            await run.Cluster.UntilAsync("the copies of splits to be gone", () => !run.Cluster.Nodes.Any(Splitter.HasLeftovers)).ConfigureAwait(true);
            await RecordStores.CheckAsync(run).ConfigureAwait(true);
        }
    }

    /// <summary>Repeats what may be repeated until it ends with a result or a lasting error.</summary>
    public static async Task<T> RetryAsync<T>(SimulationContext run, Func<int, Task<T>> attempt)
    {
        TimeSpan deadline = run.Cluster.Loop.Elapsed + TimeSpan.FromMinutes(3);
        for (int number = 1; ; number++)
        {
            try
            {
                return await attempt(number).ConfigureAwait(true);
            }
            catch (DikeException error) when (error.IsTransient && run.Cluster.Loop.Elapsed < deadline)
            {
                await PauseAsync(run, 100).ConfigureAwait(true);
            }
        }
    }

    protected static Task PauseAsync(SimulationContext run, int mostMs) => Task.Delay(TimeSpan.FromMilliseconds(run.Random.Next(mostMs)), run.Time);

    /// <summary>The next call of one caller.</summary>
    protected abstract Task CallAsync(SimulationContext run);

    /// <summary>What an operator does meanwhile. The callers go on until it has ended.</summary>
    protected virtual Task OperateAsync(SimulationContext run) => Task.CompletedTask;

    /// <summary>Called when the cluster has healed, and last after all replicas were restored from snapshots.</summary>
    protected virtual Task CheckAsync(SimulationContext run, bool isLast) => History.CheckAsync(run);

    /// <summary>The partition count of the clusters that start from now on, which a backup must fit.</summary>
    protected int? RestoredPartitions { get; set; }

    /// <summary>Those of the <see cref="Daybook"/> in a restored cluster. An operator may have split it before the backup.</summary>
    protected int DaybookPartitions { get; set; } = 1;

    protected int Partitions => RestoredPartitions ?? (Grows || SharesLog ? 1 : _partitions);

    /// <summary>Whether an operator doubles the partitions of some ring.</summary>
    protected virtual bool Splits => Seed % 7 < 2;

    /// <summary>At 0 no change set is small enough, so copies slow their writers. At the largest, a deploy hands over a snapshot.</summary>
    private long LastSetBytes => ((long[])[0, 4 << 10, 4 << 10, 1 << 20, 1L << 30])[(uint)Seed / 5 % 5];

    protected virtual DikeTestClusterOptions DrawOptions(int nodes)
    {
        (int moves, int snapshotEvery) = (_random.Next(1, 4), _random.Next(2) == 0 ? 12 : 1000);

        // Heartbeats are most of a seed's work.
        var heartbeat = TimeSpan.FromMilliseconds(_random.Next(8) == 0 ? 50 : 125);
        var options = new DikeTestClusterOptions { Nodes = nodes, InjectsHardwareFaults = true, EvictsAtRandom = true, Log = Log };
        options.ConfigureNode += new RecordStores(Seed, MixesStores).Draw;
        return options
            .Configure(DeclareRing)
            .Configure(node => (node.HeartbeatInterval, node.Cluster.MaxMoves, node.SnapshotEverySlots) = (heartbeat, moves, snapshotEvery))
            .Configure(node => node.LastSetBytes = LastSetBytes)
            .Configure(DrawStart);
    }

    /// <summary>The drawn options, in the seed's layout.</summary>
    protected DikeTestClusterOptions DrawCluster(int nodes)
    {
        DikeTestClusterOptions options = DrawOptions(nodes);
        options.ConfigureNode += SharesLog ? ShareLog : null;
        return HasDaybook ? options.AddStateMachine<Daybook>() : options;
    }

    protected int PartitionsIn(BackupInfo backup) => backup.Rings.Single(ring => ring.Name == Machine).Partitions;

    protected virtual void AddMachine(StateMachineCollection machines) => machines.Add<Logbook>();

    protected Task CallUntilAsync(SimulationContext run, Task end) => Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
    {
        while (!end.IsCompleted)
        {
            await CallAsync(run).ConfigureAwait(true);
        }
    }).Append(end));

    private void ShareLog(VirtualNode node, DikeNodeOptions options)
    {
        options.StateMachines.SharesAll = true;
        foreach (string machine in options.StateMachines.Names.Where(name => name != Machine || RestoredPartitions is null))
        {
            StateMachineOptions ring = options.StateMachines.OptionsOf(machine);
            ring.Partitions = machine == nameof(Daybook) ? DaybookPartitions : 1;
            ring.Replicas = 3;
        }
    }

    private void DeclareRing(DikeNodeOptions node)
    {
        AddMachine(node.StateMachines);
        StateMachineOptions ring = node.StateMachines.OptionsOf(Machine);
        (ring.Partitions, ring.Replicas) = (Partitions, 3);
    }

    private void DrawStart(DikeNodeOptions node)
    {
        (node.Rehearse, node.Shards, node.Cluster.MaxFeatureLevel) = (false, _random.Next(4), _isHeld ? FeatureLevels.Floor : null);

        // Now and then a handler takes long enough to block its shard.
        node.SimulatedRoundTime = () => TimeSpan.FromMilliseconds(_random.Next(_isWorking && _random.Next(400) == 0 ? 2000 : 8));
    }

    private async Task WorkAsync(SimulationContext run)
    {
        while (!UpgradesDike && !run.Cluster.Nodes.All(node => node.Runtime?.Parts.Local.Features.Active == FeatureLevels.Newest))
        {
            await PauseAsync(run, 100).ConfigureAwait(true);
        }

        _isWorking = !_isCalm;
        Task operators = Task.WhenAll(Task.Delay(Length, run.Time), OperateAsync(run), UpgradeAsync(run), SplitAsync(run));
        await CallUntilAsync(run, operators).ConfigureAwait(true);
        _isWorking = false;
    }

    private async Task SplitAsync(SimulationContext run)
    {
        if (!Grows && !Splits)
        {
            return;
        }

        await PauseAsync(run, 3000).ConfigureAwait(true);
        var splitter = new Splitter(run) { AimsFaults = !_isCalm };
        if (!Grows)
        {
            await splitter.DoubleAnyAsync().ConfigureAwait(true);
            return;
        }

        await splitter.MaybeSeparateAsync(Machine).ConfigureAwait(true);
        await splitter.InsistAsync(Machine, 4, attempts: 6).ConfigureAwait(true);
        await splitter.InsistAsync(Machine, 8, attempts: 6).ConfigureAwait(true);
        await splitter.DoubleAnyAsync().ConfigureAwait(true);
    }

    private async Task UpgradeAsync(SimulationContext run)
    {
        if (!_isHeld)
        {
            return;
        }

        await PauseAsync(run, 4000).ConfigureAwait(true);
        _isHeld = false;
        while (run.Cluster.Nodes.FirstOrDefault(node => node.Options?.Cluster.MaxFeatureLevel is not null) is { } held)
        {
            run.Cluster.NoteFault("upgrade", held);
            held.Reboot();
            await PauseAsync(run, 1000).ConfigureAwait(true);
        }
    }
}
