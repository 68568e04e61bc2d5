using Dike.Storage.Files;
using Dike.Transport;

namespace Dike.Node;

/// <summary>
/// All that a node takes from its surroundings: transport, file system, clocks, randomness and threads. This class gives the operating
/// system's. The test cluster overrides it, and so runs the same node on one thread under virtual time.
/// </summary>
internal class NodePlatform(TimeProvider time) : ClientPlatform(time)
{
    public static NodePlatform Default { get; } = new(TimeProvider.System);

    /// <summary>Whether the node may start threads. If not, everything runs on the scheduler, in an order that a seed repeats.</summary>
    public virtual bool HasThreads => true;

    /// <inheritdoc cref="MonotonicClock"/>
    public virtual long MonotonicMs => MonotonicClock.NowMs();

    /// <summary>A virtual node has none unless a test fakes it, so that a seed runs the same on every machine.</summary>
    public virtual IHeap? Heap => HasThreads ? new ProcessHeap() : null;

    public long MemoryLimit => Heap?.Limit ?? long.MaxValue;

    public MemoryBudgets Budgets => new(MemoryLimit);

    public long UtcTicks => Time.GetUtcNow().UtcTicks;

    /// <summary>For tasks that a connection's reader completes: a real reader must not run what awaits them, a virtual one must.</summary>
    public TaskCreationOptions Completions => HasThreads ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None;

    /// <summary>Where blocking disk work runs, so that it neither waits for the host's thread pool nor occupies it.</summary>
    public TaskScheduler DiskScheduler => HasThreads ? OwnThreads.Scheduler : Scheduler;

    /// <summary>Starts background work that must not depend on the host's thread pool. See <see cref="PinnedFlow"/>.</summary>
    public Task RunPinnedAsync(Func<Task> work) => HasThreads ? PinnedFlow.RunAsync(work) : RunAsync(work);

    /// <summary>Starts the user's code of an effect. <paramref name="abandoned"/> is cancelled if the node stops waiting for it.</summary>
    public virtual Task RunEffectAsync(Func<Task> attempt, CancellationToken abandoned) => RunAsync(attempt);

    /// <summary>A cheap random number, for jitter and nonces.</summary>
    public virtual ulong NextRandom() => unchecked((ulong)Random.Shared.NextInt64(long.MinValue, long.MaxValue));

    /// <summary>Random bits that cannot be predicted, for the seed and the secret of a batch.</summary>
    public virtual UInt128 NextSecret() => SecretSource.Next();

    public virtual Guid NewGuid() => Guid.NewGuid();

    /// <summary>Stops a node that the cluster has refused. A virtual process just ends, because a planned stop needs threads.</summary>
    public virtual void OnRefused(Action stop) => stop();

    /// <summary>Ends a node so that its supervisor starts it again. A virtual one stays halted, and shows the cause to its test.</summary>
    public virtual void OnBeyondRepair(Action end) => end();

    public virtual IFileSystem OpenFiles() => new SystemFileSystem();

    /// <returns>Null if there is none.</returns>
    public virtual ICrashMemory? OpenCrashMemory(string directory) => MappedMemory.TryOpen(Path.Combine(directory, "finished.map"));

    /// <exception cref="DikeConfigurationException">The address is wrong or in use.</exception>
    public virtual IBoundPort Bind(string address, DikeListener? bound) => new TcpPort(bound ?? DikeListener.Bind(address));

    private sealed class TcpPort(DikeListener listener) : IBoundPort
    {
        public string Address => listener.Address;

        public IAsyncDisposable Accept(TransportLimits limits, Action<IConnection> onAccepted, Action<string> onTrouble) =>
            FrameListener.Start(listener.Socket, listener.Address, limits, onAccepted, onTrouble);

        public void Dispose() => listener.Dispose();
    }
}
