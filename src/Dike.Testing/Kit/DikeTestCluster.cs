using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>
/// A cluster of production nodes in memory, without ports or disk. Its clock is virtual and moves only while the test waits for the cluster,
/// so a busy machine causes no election and no timeout. Thread-safe.
/// </summary>
public sealed class DikeTestCluster : IAsyncDisposable
{
    private static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(200);

    private readonly ClusterPump _pump;

    private DikeTestCluster(DikeTestClusterOptions options)
    {
        Cluster = new VirtualCluster(options, options.Seed, Latency);
        _pump = new ClusterPump(Cluster);
        Nodes = [.. Cluster.Nodes.Select(node => new DikeTestNode(node, Cluster, _pump))];
    }

    /// <summary>A client that reaches every running node, also during a partition. Its calls time out after 30 virtual seconds.</summary>
    public IDikeClient Client => _pump.Client;

    /// <summary>The nodes, named <c>node-1</c> and so on.</summary>
    public IReadOnlyList<DikeTestNode> Nodes { get; private set; }

    /// <summary>The seed of this cluster.</summary>
    public int Seed => Cluster.Seed;

    /// <summary>The virtual time, which handlers see as <see cref="CommandContext.Time"/>.</summary>
    public DateTimeOffset Now => Cluster.Loop.Now;

    internal VirtualCluster Cluster { get; }

    /// <summary>Starts a cluster with the ring of one state machine.</summary>
    /// <typeparam name="T">The class, marked with <see cref="StateMachineAttribute"/>.</typeparam>
    /// <param name="nodes">1, 3 or 5.</param>
    /// <param name="seed">Decides delays and what handlers draw from their context.</param>
    /// <param name="services">Where reply delegates and effects get their services.</param>
    /// <returns>The cluster, ready for calls.</returns>
    public static Task<DikeTestCluster> StartAsync<T>(int nodes = 3, int seed = 1, IServiceProvider? services = null)
        where T : class, IStateMachine<T> =>
        StartAsync(new DikeTestClusterOptions { Nodes = nodes, Seed = seed, Services = services }.AddStateMachine<T>());

    /// <summary>Starts a cluster with a ring for each registered state machine.</summary>
    /// <param name="options">Describes the cluster.</param>
    /// <returns>The cluster, ready for calls.</returns>
    public static async Task<DikeTestCluster> StartAsync(DikeTestClusterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var started = new DikeTestCluster(options);
        try
        {
            await started._pump.RunAsync(() => started.Cluster.StartAsync(started.Cluster.Nodes)).ConfigureAwait(false);
            return started;
        }
        catch
        {
            await started.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Starts a cluster and restores a backup into it, to test that this build migrates the data of an earlier one.
    /// The rings get the partition counts of the backup, and the clock starts at its creation instead of at the start time of the options.
    /// </summary>
    /// <param name="path">The backup file. It is read into memory.</param>
    /// <param name="options">Describes the cluster, which needs all machines of the backup.</param>
    /// <returns>The cluster, ready for calls.</returns>
    /// <exception cref="ContractMismatchException">This build cannot migrate the backup. The message says what to add.</exception>
    public static async Task<DikeTestCluster> StartFromBackupAsync(string path, DikeTestClusterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        using var backup = new MemoryStream(await File.ReadAllBytesAsync(path).ConfigureAwait(false));
        BackupInfo info = await DikeBackup.VerifyAsync(backup).ConfigureAwait(false);
        DikeTestCluster started = await StartAsync(options.For(info)).ConfigureAwait(false);
        try
        {
            backup.Position = 0;
            await DikeBackup.RestoreAsync(started.Client, backup, new RestoreOptions { AcceptWarnings = true }).ConfigureAwait(false);
            return started;
        }
        catch
        {
            await started.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The node that leads the group of a key, after an election if one is needed.</summary>
    /// <typeparam name="T">The state machine.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="ring">The ring, if it is not named like the machine.</param>
    /// <returns>The leader.</returns>
    /// <exception cref="DikeTestException">The group has no quorum, or the ring does not exist.</exception>
    public DikeTestNode LeaderOf<T>(string key, string? ring = null)
        where T : class, IStateMachine<T>
    {
        ArgumentNullException.ThrowIfNull(key);
        ring ??= T.Contract.Name;
        VirtualNode? leader = null;
        _pump.RunAsync(() => Cluster.UntilAsync($"ring '{ring}' to exist and have a leader for key '{key}'", IsElected)).GetAwaiter().GetResult();
        return Nodes.First(node => node.Node == leader);

        bool IsElected() => Cluster.Rings.FirstOrDefault(route => route.Name == ring) is { } found
            && (leader = Cluster.LeaderOf(found.Partitions[found.PartitionOf(key)].Group)) is not null;
    }

    /// <summary>Starts one more node. To drain or remove nodes, use <see cref="IDikeAdmin.Cluster"/>.</summary>
    /// <param name="zone">Its failure domain, or empty.</param>
    /// <returns>The node, once it has joined and, if all nodes run, has its share of the replicas.</returns>
    public async Task<DikeTestNode> AddNodeAsync(string zone = "")
    {
        DikeTestNode? added = null;
        await _pump.RunAsync(async () =>
        {
            added = new DikeTestNode(Cluster.AddNode(zone), Cluster, _pump);
            Nodes = [.. Nodes, added];
            await added.Node.StartAsync().ConfigureAwait(false);
            await Cluster.WaitAsync($"{added.Name} to join", status => (status.IsBalanced || status.IsPaused || !Cluster.IsWhole)
                && status.Nodes.Any(node => node.Name == added.Name && node.State == NodeState.Active)).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return added!;
    }

    /// <summary>Cuts some nodes off from all others. They still reach each other. Partitions add up until <see cref="HealAsync"/>.</summary>
    /// <param name="nodes">One side of the partition.</param>
    /// <returns>A task that ends when traffic is dropped; the nodes notice it later.</returns>
    public Task PartitionAsync(params IReadOnlyList<DikeTestNode> nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        if (nodes.Count == 0 || nodes.Except(Nodes).Any() || !Nodes.Except(nodes).Any())
        {
            throw new ArgumentException("Name some, but not all, of this cluster's nodes.", nameof(nodes));
        }

        return _pump.RunAsync(() =>
        {
            Cluster.Partition([.. nodes.Select(node => node.Node)]);
            return Task.CompletedTask;
        });
    }

    /// <summary>Ends all partitions.</summary>
    /// <returns>A task that ends when the replicas have caught up.</returns>
    public Task HealAsync() => _pump.RunAsync(() =>
    {
        Cluster.Network.Heal();
        return Cluster.SettleAsync();
    });

    /// <summary>Makes each running node save snapshots and restart from them. What a snapshot does not hold is lost.</summary>
    /// <returns>A task that ends when every replica runs on a restored state.</returns>
    public Task SnapshotAndRestoreAsync() => _pump.RunAsync(() => Cluster.SnapshotAndRestoreAsync(Cluster.Nodes));

    /// <summary>
    /// Moves the clock by <paramref name="time"/> and about one heartbeat more. Timers and retries of effects run in order, each at its time.
    /// An attempt of an effect gets three real seconds. After that, the clock runs on to its timeout.
    /// </summary>
    /// <param name="time">Zero or more.</param>
    /// <returns>A task that ends when the timers that were due have run.</returns>
    public Task AdvanceTimeAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return _pump.AdvanceAsync(time);
    }

    /// <summary>
    /// Runs until no message, effect or result is pending, and skips the waits for retries. Future timers and dead letters do not count.
    /// </summary>
    /// <returns>A task that ends when all pending work is done, and the work that it has caused.</returns>
    /// <exception cref="DikeTestException">Some work is stuck. The message names it and its last error.</exception>
    public Task RunUntilIdleAsync() => _pump.RunAsync(() => new IdleWait(Cluster) { IsPaced = true }.RunAsync());

    /// <summary>Checks that the replicas of every group hold the same state, and that no node has reported a broken replica.</summary>
    /// <returns>A task that ends when all are compared.</returns>
    /// <exception cref="DikeTestException">The check failed.</exception>
    /// <exception cref="InvalidOperationException">A node is down or cut off.</exception>
    public Task VerifyReplicasAsync() => _pump.RunAsync(() => Cluster.IsWhole
        ? Cluster.VerifyReplicasAsync()
        : throw new InvalidOperationException("Not all replicas can be compared. Restart killed nodes and call HealAsync first."));

    /// <summary>Stops the cluster. Calls in flight end with <see cref="DikeCanceledException"/>.</summary>
    /// <returns>A task that ends when no node runs any more.</returns>
    public ValueTask DisposeAsync() => _pump.DisposeAsync();
}
