using System.Collections.Immutable;
using Dike.Client;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Testing.Checkers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Testing.Virtual;

/// <summary>Production nodes on one event loop, and what tests do with them. Its methods start and continue on the loop's thread.</summary>
internal sealed class VirtualCluster : IServiceProvider, IDisposable
{
    private const int DefaultPartitions = 4;
    private const int DefaultShards = 2;
    private const int MostComparisons = 3;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);

    private readonly DikeTestClusterOptions _options;
    private readonly ProblemLog _problems;
    private readonly DikeClient _admin;
    private readonly string[] _founders;
    private readonly List<VirtualNode> _everyNode;
    private readonly DeterministicRandom _evictions;
    private readonly DeterministicRandom _repeats;
    private readonly List<Func<VirtualNode, RingCore, bool>> _allowedStalls = [];

    public VirtualCluster(DikeTestClusterOptions options, int seed, TimeSpan latency)
    {
        if (options.Nodes is not (1 or 3 or 5))
        {
            throw new ArgumentOutOfRangeException(nameof(options), options.Nodes, "A test cluster has 1, 3 or 5 nodes.");
        }

        (_options, Seed, Latency, Services) = (options, seed, latency, options.Services);
        _problems = new ProblemLog(options.LoggerFactory ?? NullLoggerFactory.Instance, options.Log is { } log ? text => log(Stamp(text)) : null);
        Hardware = new DeterministicRandom(unchecked((ulong)seed), 6);
        _evictions = new DeterministicRandom(unchecked((ulong)seed), 17);
        _repeats = new DeterministicRandom(unchecked((ulong)seed), 31);
        Loop = new EventLoop(options.StartTime, seed);
        Attempts = new VirtualAttempts(Loop);
        Nodes = [.. Enumerable.Range(1, options.Nodes).Select(number => new VirtualNode(number, this))];
        (_founders, _everyNode) = ([.. Nodes.Select(node => node.Address)], [.. Nodes]);
        Settings = CreateOptions(Nodes[0]);
        OptionsCheck.Validate(Settings);
        var admin = new VirtualProcess("admin", Loop, Network);
        _admin = new DikeClient(CreateShell(admin), admin.Time);
    }

    public int Seed { get; }

    /// <summary>The longest time of a sync, and of a frame between nodes.</summary>
    public TimeSpan Latency { get; }

    public EventLoop Loop { get; }

    public VirtualNetwork Network { get; } = new();

    public VirtualAttempts Attempts { get; }

    /// <summary>Whether about every other effect that succeeds runs once more.</summary>
    public bool RepeatsEffects { get; init; }

    /// <summary>Whether nodes run the real journal, lose power, and report to <see cref="Agreement"/>.</summary>
    public bool HasFaultyHardware { get; init; }

    /// <summary>Decides what disks keep.</summary>
    public DeterministicRandom Hardware { get; }

    public AgreementChecker Agreement { get; } = new();

    public List<(string Kind, string Line)> Faults { get; } = [];

    /// <summary>The nodes that should run. One that is given up is taken out.</summary>
    public ImmutableArray<VirtualNode> Nodes { get; set; }

    public IDikeClusterAdmin Admin => _admin.Admin.Cluster;

    /// <summary>The options that all nodes share.</summary>
    public DikeNodeOptions Settings { get; }

    /// <summary>The services of reply delegates and effects. A web host brings its own after the cluster has started.</summary>
    public IServiceProvider? Services { get; set; }

    public bool IsWhole => !Network.IsPartitioned && Nodes.All(node => node.Process is not null || node.IsRebooting);

    public bool RunsDelegates => Nodes.Any(node => node.Runtime?.Member?.Replies.IsBusy == true);

    public IEnumerable<RingCore> Replicas => Nodes.SelectMany(node => node.Replicas);

    public ImmutableArray<RingRoute> Rings =>
        Nodes.Select(node => node.Shard?.Routes ?? RoutingTable.Empty).MaxBy(routes => (routes.Version, routes.Rings.Length))!.Rings;

    /// <summary>The time until an effect is tried again: zero or less while outbox work is under way, and null if none is to come.</summary>
    public TimeSpan? UntilOutboxWork => Attempts.Age is not null ? TimeSpan.Zero
        : Nodes.Min(node => node.Replicas.SelectMany(one => new[] { one.Outbox.NextDueMs, one.Feed.NextDueMs }).Min() - node.Process?.MonotonicMs)
            * TimeSpan.FromMilliseconds(1);

    /// <summary>Enough for an election.</summary>
    public TimeSpan Failover => 4 * Settings.ElectionTimeout;

    public object? GetService(Type serviceType) => Services?.GetService(serviceType);

    /// <summary>The group whose log has a group's entries. The <see cref="Agreement"/> knows only those.</summary>
    public int LogOf(int group) => Nodes.Select(node => node.Runtime?.Parts.Maps.Current?.Find(group)?.Group).Max() ?? group;

    public void Dispose()
    {
        Loop.End();
        foreach (VirtualNode node in _everyNode)
        {
            node.Kill();
        }

        _problems.Dispose();
    }

    public DikeNodeOptions CreateOptions(VirtualNode node)
    {
        var options = new DikeNodeOptions { Client = { Timeout = TimeSpan.FromSeconds(30) }, Rehearse = true, Services = this };
        _options.Apply(options);

        // A test with a host's production settings must not write to its store.
        options.Backups.Location = "";
        _options.ConfigureNode?.Invoke(node, options);

        // A seed must repeat on any number of cores.
        options.Shards ??= DefaultShards;
        options.SimulatedRoundTime ??= () => Loop.Jitter(Latency / 4);
        options.EvictsNow ??= _options.EvictsAtRandom ? () => _evictions.Next(3) == 0 : null;
        options.RepeatsEffect ??= RepeatsEffects ? () => _repeats.Next(2) == 0 : null;

        // The virtual network has no TLS, so a host's production settings must not ask for it.
        (options.Tls, options.Access) = (new(), new() { ShowData = options.Access.ShowData });
        options.Cluster.Secret = null;
        options.Insecure = true;
        options.Node = new NodeOptions { Name = node.Name, Listen = node.Address, DataDirectory = "in-memory", Zone = node.Zone };
        (options.LoggerFactory, options.DiskProbeInterval, options.CollectionPause) = (_problems, TimeSpan.Zero, TimeSpan.Zero);
        options.GrowsWithoutSeeds = true;
        options.Cluster.Seeds.Clear();
        foreach (string seed in node.Seeds ?? _founders)
        {
            options.Cluster.Seeds.Add(seed);
        }

        foreach (string name in options.StateMachines.Names)
        {
            StateMachineOptions machine = options.StateMachines.OptionsOf(name);
            if (!_options.KeepsUnsizedRings || !options.StateMachines.IsAddedRing(name))
            {
                machine.Partitions ??= options.StateMachines.Connections.Any(names => names.Contains(name)) ? 1 : DefaultPartitions;
            }

            machine.Replicas ??= _founders.Length;
        }

        return options;
    }

    public ClientShell CreateShell(VirtualProcess process, Action? onCall = null)
    {
        var settings = new ClientSettings(
            [.. Settings.Cluster.Seeds], Settings.Client.Timeout, Settings.Client.MaxInFlight, Settings.Limits.MaxInternalFrameBytes,
            Settings.Cluster.Name)
        {
            MaxQueuedBytes = Settings.Client.MaxQueuedBytes,
            MaxWatches = Settings.Client.MaxWatches,
        };
        return new ClientShell(settings, _problems.CreateLogger<DikeClient>(), process) { OnCall = onCall };
    }

    /// <summary>Starts nodes, those that run anew, and waits until they have caught up.</summary>
    public async Task StartAsync(params IReadOnlyList<VirtualNode> nodes)
    {
        foreach (VirtualNode node in nodes)
        {
            await node.StartAsync().ConfigureAwait(false);
        }

        await SettleAsync().ConfigureAwait(false);
    }

    /// <summary>An empty node that joins when it is started.</summary>
    public VirtualNode AddNode(string zone = "")
    {
        var node = new VirtualNode(_everyNode.Count + 1, this) { Zone = zone, Seeds = [.. Nodes.Select(seed => seed.Address)] };
        _everyNode.Add(node);
        Nodes = Nodes.Add(node);
        return node;
    }

    /// <summary>Waits for a status. It fails once the directory has not changed for a long time.</summary>
    public async Task<ClusterStatus> WaitAsync(string what, Func<ClusterStatus, bool> condition)
    {
        (long version, TimeSpan since) = (0, Loop.Elapsed);
        return await Admin.WaitAsync(status =>
        {
            ThrowIfBroken();
            (version, since) = status.Version > version ? (status.Version, Loop.Elapsed) : (version, since);
            return Loop.Elapsed - since < 60 * Failover
                ? condition(status)
                : throw new DikeTestException(Seed, $"Waited in vain for {what}: {status.WaitsFor}.{string.Concat(Nodes.Select(Describe))}");
        }).ConfigureAwait(false);
    }

    public Task<ClusterStatus> BalanceAsync() =>
        WaitAsync("a balanced cluster", status => status.IsBalanced && Nodes.All(node => status.Nodes.Any(one => one.Name == node.Name)));

    public void Partition(IReadOnlyList<VirtualNode> side)
    {
        foreach ((VirtualNode inside, VirtualNode outside) in side.SelectMany(_ => Nodes.Except(side), (one, other) => (one, other)))
        {
            Network.Cut(inside.Name, outside.Name);
        }
    }

    /// <summary>Waits until every replica votes and has what its leader had decided. A cluster that is not whole gets time for an election.</summary>
    public Task SettleAsync()
    {
        Dictionary<int, Slot> goals = [];
        return !IsWhole ? Loop.DelayAsync(Failover) : UntilAsync("all replicas to catch up", () =>
            Settings.StateMachines.Names.All(name => Rings.Any(ring => ring.Name == name) || IsLeftToRestore(name))
            && Rings.SelectMany(ring => ring.Partitions).Select(partition => partition.Group).Prepend(0).All(HasCaughtUp));

        bool IsLeftToRestore(string name) => Settings.Cluster.WaitForRestore && Settings.StateMachines.TakesRestoredCount(name);

        bool HasCaughtUp(int group)
        {
            if (LeaderOf(group)?.ReplicaOf(group) is not { Log.Members.Keeper.IsBusy: false, Log.Replica.IsTransferring: false } leader)
            {
                return false;
            }

            goals.TryAdd(group, leader.Log.Replica.Decided);
            return leader.Log.Members.Current.All(member => NodeOf(member).ReplicaOf(group) is { } replica
                && replica.Log.Leadership.LeaderNode == leader.Log.Leadership.LeaderNode
                && ((replica.HasCaughtUp && replica.AppliedRing.Applied >= goals[group])
                    || (replica is { Log.Deploy.Status.Stage: DeployStage.Standby, Log.Members.Role: ReplicaRole.Voter }
                        && replica.Log.Replica.Decided >= goals[group])));
        }
    }

    /// <summary>The node that leads a group and that a majority follows, or null. A leader that was just cut off does not count.</summary>
    public VirtualNode? LeaderOf(int group) => Nodes.FirstOrDefault(node =>
        node.ReplicaOf(group) is { IsLeader: true, Log.Members.Current: var members }
        && 2 * members.Count(
            one => !Network.IsCut(node.Name, one.Node) && NodeOf(one).ReplicaOf(group)?.Log.Leadership.LeaderNode == node.Name) > members.Length);

    /// <summary>Restarts the running nodes one by one, each from fresh snapshots.</summary>
    public async Task SnapshotAndRestoreAsync(IReadOnlyList<VirtualNode> nodes)
    {
        await SettleAsync().ConfigureAwait(false);
        foreach (VirtualNode node in nodes.Where(node => node.Runtime is not null))
        {
            await node.SnapshotAsync().ConfigureAwait(false);
            await StartAsync(node).ConfigureAwait(false);
        }
    }

    /// <summary>Skips to the next timer or retry, but for a margin in which the nodes get over the pause.</summary>
    public void SkipAtMost(TimeSpan time)
    {
        long? timer = Replicas.Min(replica => replica.NextTimerDue) - Loop.Now.UtcTicks;
        TimeSpan idle = new TimeSpan(new[] { time.Ticks, timer, UntilOutboxWork?.Ticks }.Min()!.Value) - (Failover * 0.75);
        if (idle > Failover)
        {
            // A new leader would retry at once.
            foreach (VirtualNode node in UntilOutboxWork is null ? [] : Nodes)
            {
                node.Shard?.ExpectPause();
            }

            Loop.Skip(idle);
        }
    }

    /// <summary>Lets time pass, and skips the stretches in which nothing is due.</summary>
    public async Task AdvanceAsync(TimeSpan time)
    {
        DateTimeOffset end = Loop.Now + time;
        while (end - Loop.Now > Failover)
        {
            await Loop.DelayAsync(Failover).ConfigureAwait(false);
            SkipAtMost(end - Loop.Now);
        }

        // A timer runs at its leader's next tick.
        await Loop.DelayAsync(end - Loop.Now + Settings.HeartbeatInterval + Poll).ConfigureAwait(false);
    }

    public async Task VerifyReplicasAsync()
    {
        await SettleAsync().ConfigureAwait(false);
        foreach (RingRoute ring in Rings)
        {
            for (int partition = 0; partition < ring.Partitions.Length; partition++)
            {
                IReadOnlyList<ReplicaCheck> checks = await CompareAsync(ring.Name, partition).ConfigureAwait(false);
                if (checks.Any(check => !check.IsCompared || check.StateHash != checks[0].StateHash))
                {
                    string hashes = string.Join(", ", checks.Select(check => $"{check.Node} {check.StateHash ?? "no answer"}"));
                    string text = $"The replicas of ring '{ring.Name}', partition {partition}, differ: {hashes}.";
                    throw new DikeTestException(Seed, DivergenceReport.AddTo(text, Nodes));
                }
            }
        }
    }

    public async Task UntilAsync(string what, Func<bool> condition)
    {
        TimeSpan deadline = Loop.Elapsed + (30 * Failover);
        while (!condition())
        {
            ThrowIfBroken();
            if (Loop.Elapsed > deadline)
            {
                string running = string.Join(", ", Nodes.Where(node => node.Runtime is not null).Select(node => node.Name).DefaultIfEmpty("none"));
                _options.Log?.Invoke(string.Concat(Nodes.Select(Describe)));
                throw new DikeTestException(
                    Seed, $"Waited in vain for {what}. A group needs a connected majority of its replicas. Running nodes: {running}.");
            }

            await Loop.DelayAsync(Poll).ConfigureAwait(false);
        }
    }

    public void Note(string text) => _options.Log?.Invoke(Stamp(text));

    public void NoteDecided(RingCore replica, Paxos.EntryBatch batch) => _options.OnDecided?.Invoke(replica, batch);

    public string Describe() => string.Concat(Nodes.Select(Describe));

    /// <summary>Records a fault. Its first word is its kind.</summary>
    public void NoteFault(string what, params VirtualNode[] nodes)
    {
        Faults.Add((what.Split(' ')[0], Stamp($"{what} {string.Join(", ", nodes.Select(node => node.Name))}")));
        _options.Log?.Invoke(Faults[^1].Line);
    }

    public void Fail(string text) => _problems.First ??= (text, null);

    /// <summary>Fails the run if a task fails that nobody awaits.</summary>
    public void Attend(Task task) => _ = task.ContinueWith(
        failed => Fail(failed.Exception!.InnerException!),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>Lets the replicas that meet a condition lack their group's version. Any other stall still fails the run.</summary>
    public void AllowStalls(Func<VirtualNode, RingCore, bool> condition)
    {
        _problems.AllowsStalls = true;
        _allowedStalls.Add(condition);
    }

    public void AllowHalts() => _problems.AllowsHalts = true;

    public void ThrowIfBroken()
    {
        if (Agreement.Failure is { } failure)
        {
            Fail(failure);
        }

        if (_problems.AllowsStalls)
        {
            FailOnOtherStalls();
        }

        if (_problems.First is var (text, error))
        {
            throw new DikeTestException(Seed, DivergenceReport.AddTo(text, Nodes), error);
        }
    }

    /// <summary>Looks at the replicas, because a node can log a stall while it starts, when they cannot be reached yet.</summary>
    private void FailOnOtherStalls()
    {
        foreach (VirtualNode node in _everyNode)
        {
            foreach (RingCore replica in node.Logs)
            {
                if (replica.Log.Loop.StalledReason is { } reason && !_allowedStalls.Exists(isAllowed => isAllowed(node, replica)))
                {
                    Fail($"The replica of group {replica.Description.Group} on {node.Name} has stalled. {reason}");
                }
            }
        }
    }

    /// <summary>A change of leader can drop the comparison's entry, and a snapshot can carry a replica past it. Then it is repeated.</summary>
    private async Task<IReadOnlyList<ReplicaCheck>> CompareAsync(string ring, int partition)
    {
        for (int attempt = 1; ; attempt++)
        {
            IReadOnlyList<ReplicaCheck> checks = await _admin.Admin.CompareReplicasAsync(ring, partition).ConfigureAwait(false);
            ThrowIfBroken();
            if (attempt == MostComparisons || checks.All(check => check.IsCompared))
            {
                return checks;
            }
        }
    }

    private static string Describe(VirtualNode node) => string.Concat(node.Logs.Select(replica =>
        $"\n  group {replica.Description.Group} on {node.Name}: {replica.Log.Members.Role} in configuration {replica.Log.Members.Configuration} "
        + $"({string.Join(", ", replica.Log.Members.Current.Select(member => member.Node))}), "
        + $"applied {replica.AppliedRing.Applied} of {replica.Log.Replica.Last}, "
        + $"leader {replica.Log.Leadership.LeaderNode ?? "none"}. {replica.Log.Members.Keeper.Obstacle} {replica.Log.Deploy.Status?.Text}"));

    private void Fail(Exception error) => _problems.First ??= ((error as DikeTestException)?.Reason ?? error.Message, error);

    private string Stamp(string text) => FormattableString.Invariant($"  {Loop.Elapsed.TotalSeconds:0.000} s: {text}");

    private VirtualNode NodeOf(Member member) => _everyNode.First(node => node.Name == member.Node);
}
