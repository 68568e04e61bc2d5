using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>One seed of a user's simulation. It is also the synchronization context that keeps the user's awaits on the loop.</summary>
internal sealed class SeededRun(VirtualCluster cluster, bool changesMembership, bool isCalm) : SynchronizationContext
{
    // Slow, so that even a short workload spans several faults and meets them with commands under way.
    private static readonly TimeSpan NodeLatency = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan ClientLatency = TimeSpan.FromMilliseconds(80);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    private readonly FaultSource _faults = changesMembership ? new MembershipFaults(cluster) : new FaultInjector(cluster);
    private string _phase = "the start";
    private volatile bool _hasEscaped;

    /// <returns>The kind of each fault.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(
        DikeTestClusterOptions options, int seed, Func<SimulationContext, Task> workload, Func<SimulationContext, Task> invariant)
    {
        using var cluster = new VirtualCluster(options, seed, NodeLatency) { HasFaultyHardware = options.InjectsHardwareFaults };
        var run = new SeededRun(cluster, options.ChangesMembership, options.IsCalm);
        await cluster.Loop.RunAsync(() => run.Run(workload, invariant)).ConfigureAwait(false);
        return cluster.Faults.ConvertAll(fault => fault.Kind);
    }

    public override SynchronizationContext CreateCopy() => this;

    public override void Post(SendOrPostCallback d, object? state) => cluster.Loop.Add(TimeSpan.Zero, () => Enter(() => d(state)));

    private void Run(Func<SimulationContext, Task> workload, Func<SimulationContext, Task> invariant)
    {
        cluster.Loop.OnForeignEvent = () => _hasEscaped = true;
        var process = new VirtualProcess("client", cluster.Loop, cluster.Network) { Latency = ClientLatency };
        var context = new SimulationContext(cluster, new DikeClient(cluster.CreateShell(process), process.Time), process.Time);
        try
        {
            Finish("the start", cluster.StartAsync(cluster.Nodes));
            FaultSource[] sources = isCalm ? [] : cluster.HasFaultyHardware ? [_faults, new HardwareFaults(cluster)] : [_faults];
            Task[] faults = Array.ConvertAll(sources, source => source.RunAsync());
            Array.ForEach(faults, cluster.Attend);
            Finish("the workload", Begin(workload));
            Array.ForEach(sources, source => source.Stop());
            Finish("the recovery from faults", Task.WhenAll(faults));
            Finish("the recovery from faults", _faults.SettleAsync());
            Finish("the comparison of replicas", cluster.VerifyReplicasAsync());
            Finish("the invariant", Begin(invariant));
            Finish("the restore of all replicas", cluster.SnapshotAndRestoreAsync(cluster.Nodes));
            Finish("the comparison of restored replicas", cluster.VerifyReplicasAsync());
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

    /// <summary>Runs the loop until a task has ended, or the cluster is broken.</summary>
    private void Finish(string phase, Task task)
    {
        _phase = phase;
        while (!task.IsCompleted)
        {
            cluster.Loop.Step();
            cluster.ThrowIfBroken();
            if (_hasEscaped || cluster.Loop.Elapsed > Longest)
            {
                throw new InvalidOperationException(
                    $"The run {(_hasEscaped ? "left its thread, so no seed can repeat it" : "did not end within an hour of virtual time")}. "
                    + "Workloads and reply delegates must not use Task.Run, real delays or I/O; wait with Task.Delay(delay, context.Time).");
            }
        }

        task.GetAwaiter().GetResult();
    }

    /// <summary>Only the user's code runs under this context: under it, the nodes' own awaits would continue on the thread pool.</summary>
    private void Enter(Action code)
    {
        SetSynchronizationContext(this);
        try
        {
            code();
        }
        finally
        {
            SetSynchronizationContext(null);
        }
    }
}
