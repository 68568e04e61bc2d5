using Dike.Client;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>One seed of a user's simulation. It is also the synchronization context that keeps the user's awaits on the loop.</summary>
internal sealed class SeededRun(VirtualCluster cluster, FaultSource source, bool isCalm) : SynchronizationContext
{
    // Slow, so that even a short workload spans several faults and meets them with commands under way.
    private static readonly TimeSpan NodeLatency = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan ClientLatency = TimeSpan.FromMilliseconds(80);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);
    private static readonly TimeSpan LongIdleWait = TimeSpan.FromMinutes(1);

    private readonly FaultSource _faults = source;
    private FaultSource[] _sources = [];
    private Task[] _running = [];
    private TimeSpan _deadline = Longest;
    private int _idleWaits;
    private string _phase = "the start";
    private volatile bool _hasEscaped;

    /// <returns>The kind of each fault.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(
        DikeTestClusterOptions options, int seed, Func<SimulationContext, Task> workload, Func<SimulationContext, Task> invariant)
    {
        using var cluster = new VirtualCluster(options, seed, options.NodeLatency ?? NodeLatency)
        {
            HasFaultyHardware = options.InjectsHardwareFaults,
            RepeatsEffects = true,
        };
        FaultSource faults = options.CreateFaults?.Invoke(cluster)
            ?? (options.ChangesMembership ? new MembershipFaults(cluster) : new FaultInjector(cluster));
        var run = new SeededRun(cluster, faults, options.IsCalm);
        await cluster.Loop.RunAsync(() => run.Run(workload, invariant)).ConfigureAwait(false);
        return cluster.Faults.ConvertAll(fault => fault.Kind);
    }

    public override SynchronizationContext CreateCopy() => this;

    public override void Post(SendOrPostCallback d, object? state) => cluster.Loop.Add(TimeSpan.Zero, () => Enter(() => d(state)));

    private void Run(Func<SimulationContext, Task> workload, Func<SimulationContext, Task> invariant)
    {
        cluster.Loop.OnForeignEvent = () => _hasEscaped = true;
        var process = new VirtualProcess("client", cluster.Loop, cluster.Network) { Latency = ClientLatency };
        ClientShell shell = cluster.CreateShell(process);
        var context = new SimulationContext(cluster, new DikeClient(shell, process.Time), process.Time, () => IdleAsync(shell, ignoresPaused: false));
        try
        {
            Finish("the start", cluster.StartAsync(cluster.Nodes));
            _sources = isCalm ? [] : cluster.HasFaultyHardware ? [_faults, new HardwareFaults(cluster)] : [_faults];
            _running = Array.ConvertAll(_sources, source => source.RunAsync());
            Array.ForEach(_running, cluster.Attend);
            Finish("the workload", Begin(workload));
            Array.ForEach(_sources, source => source.Stop());
            Finish("the recovery from faults", Task.WhenAll(_running));
            Finish("the recovery from faults", _faults.SettleAsync());
            Finish("the comparison of replicas", cluster.VerifyReplicasAsync());
            Drain(shell);
            Finish("the invariant", Begin(invariant));
            Finish("the restore of all replicas", cluster.SnapshotAndRestoreAsync(cluster.Nodes));
            Finish("the comparison of restored replicas", cluster.VerifyReplicasAsync());
            Drain(shell);
            Finish("the invariant, after all replicas were restored from snapshots", Begin(invariant));
        }
        catch (Exception error)
        {
            string reason = (error as DikeTestException)?.Reason ?? error.Message;
            IEnumerable<string> faults = cluster.Faults.TakeLast(20).Select(fault => fault.Line);
            string[] lines = [$"Seed {cluster.Seed} failed in {_phase}: {reason}", "Last faults:", .. faults];
            throw new DikeTestException(cluster.Seed, string.Join(Environment.NewLine, lines), error);
        }

        async Task Begin(Func<SimulationContext, Task> step)
        {
            Task? task = null;
            Enter(() => task = step(context));

            // An await here would continue on the thread pool, because the task ends under this context.
            while (!task!.IsCompleted)
            {
                await cluster.Loop.DelayAsync(ClientLatency).ConfigureAwait(false);
            }

            await task.ConfigureAwait(false);
        }
    }

    private void Drain(ClientShell shell)
    {
        if (cluster.Replicas.Any(replica => replica.AppliedRing.Outbox.Head.IsUsed || replica.AppliedRing.Events.IsUsed))
        {
            Finish("the wait for messages and effects", IdleAsync(shell, ignoresPaused: true));
        }
    }

    private async Task IdleAsync(ClientShell shell, bool ignoresPaused)
    {
        TimeSpan calmAt = cluster.Loop.Elapsed + LongIdleWait;
        _idleWaits++;
        try
        {
            await new IdleWait(cluster) { IgnoresPaused = ignoresPaused, MaySkip = MaySkip }.RunAsync().ConfigureAwait(false);
        }
        finally
        {
            _idleWaits--;
        }

        bool MaySkip()
        {
            Array.ForEach(cluster.Loop.Elapsed > calmAt ? _sources : [], source => source.Stop());
            return shell.Pending == 0 && Array.TrueForAll(_running, faults => faults.IsCompleted);
        }
    }

    /// <summary>Runs the loop until a task has ended, or the cluster is broken.</summary>
    private void Finish(string phase, Task task)
    {
        _phase = phase;
        while (!task.IsCompleted)
        {
            TimeSpan before = cluster.Loop.Elapsed;
            cluster.Loop.Step();
            cluster.ThrowIfBroken();

            // An idle wait has its own limits, and an effect may take days to give up.
            _deadline += _idleWaits > 0 ? cluster.Loop.Elapsed - before : TimeSpan.Zero;
            if (_hasEscaped || cluster.Loop.Elapsed > _deadline)
            {
                throw new InvalidOperationException(
                    $"The run {(_hasEscaped ? "left its thread, so no seed can repeat it" : "did not end within an hour of virtual time")}. "
                    + "Workloads, reply delegates and effects must not use Task.Run, real delays or I/O; wait with Task.Delay(delay, context.Time). "
                    + "Code that is awaited with ConfigureAwait(false) must use it for its own awaits too.");
            }
        }

        task.GetAwaiter().GetResult();
    }

    private void Enter(Action code) => EventLoop.RunUnder(this, code);
}
