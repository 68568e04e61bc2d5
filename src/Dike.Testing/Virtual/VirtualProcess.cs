using Dike.Node;
using Dike.Storage.Files;
using Dike.Transport;

namespace Dike.Testing.Virtual;

/// <summary>The platform of one node's or client's process. Once it is killed, none of its events runs.</summary>
internal sealed class VirtualProcess(string host, EventLoop loop, VirtualNetwork network, HostClock? clock = null)
    : NodePlatform(new VirtualClock(loop) { Host = clock })
{
    private readonly TaskCompletionSource _ended = new();
    private int _delayedCallers;

    public string Host => host;

    public Task Ended => _ended.Task;

    public EventLoop Loop => loop;

    public bool IsAlive => !((VirtualClock)Time).IsStopped;

    /// <summary>Null for a client.</summary>
    public VirtualDisk? Disk { get; init; }

    /// <summary>Null for a client.</summary>
    public VirtualAttempts? Attempts { get; init; }

    /// <summary>How much longer than usual a sync of the journal may take.</summary>
    public TimeSpan SyncDelay { get; set; }

    /// <summary>The longest time that a background task waits before it runs, or null if it runs at once.</summary>
    public TimeSpan? TaskDelay { get; init; }

    /// <summary>The longest time that a frame takes on the connections that this process makes.</summary>
    public TimeSpan Latency { get; init; } = TimeSpan.FromMicroseconds(200);

    /// <summary>Takes callers that must not continue on the loop, or null.</summary>
    public Action<IThreadPoolWorkItem>? OnResume { get; init; }

    /// <summary>Ends the process of a node that the cluster has refused.</summary>
    public Action? Exit { get; init; }

    /// <summary>How many callers are pausing between two calls.</summary>
    public int DelayedCallers => Volatile.Read(ref _delayedCallers);

    public IHeap? FakeHeap { get; set; }

    public override IHeap? Heap => FakeHeap;

    public override bool HasThreads => false;

    public override long MonotonicMs => (long)(clock?.Monotonic ?? loop.Elapsed).TotalMilliseconds;

    public override TaskScheduler Scheduler => field ??= new LoopScheduler(this);

    public override ulong NextId() => loop.NextRandom();

    public override ulong NextRandom() => loop.NextRandom();

    public override UInt128 NextSecret() => new(NextId(), NextId());

    public override Guid NewGuid() => new([.. BitConverter.GetBytes(NextId()), .. BitConverter.GetBytes(NextId())]);

    public override Task RunEffectAsync(Func<Task> attempt, CancellationToken abandoned) => Attempts!.RunAsync(this, attempt, abandoned);

    public override void OnRefused(Action stop) => Post(TimeSpan.Zero, Exit ?? Kill);

    public override void OnBeyondRepair(Action end)
    {
    }

    public override IFileSystem OpenFiles() => Disk!;

    public override ICrashMemory OpenCrashMemory(string directory) => Disk!.CrashMemory;

    public override IBoundPort Bind(string address, DikeListener? bound) => network.Bind(this, address);

    public override Task<IConnection> ConnectAsync(string address, TransportLimits limits, CancellationToken cancellationToken) =>
        network.ConnectAsync(this, address, limits);

    public override void Resume(IThreadPoolWorkItem caller)
    {
        if (OnResume is { } resume)
        {
            resume(caller);
        }
        else
        {
            Post(TimeSpan.Zero, caller.Execute);
        }
    }

    public override async Task DelayCallerAsync(TimeSpan pause)
    {
        Interlocked.Increment(ref _delayedCallers);
        await base.DelayCallerAsync(pause).ConfigureAwait(false);
        Interlocked.Decrement(ref _delayedCallers);
    }

    public void Post(TimeSpan delay, Action work) => loop.Add(delay, () =>
    {
        if (((VirtualClock)Time).PauseLeft is { Ticks: > 0 } left)
        {
            Post(left, work);
        }
        else if (IsAlive)
        {
            work();
        }
    });

    /// <summary>Suspends the process. Its clocks run on, and what is due meanwhile runs afterwards, in order.</summary>
    public void Pause(TimeSpan time) => ((VirtualClock)Time).PausedUntil = loop.Elapsed + time;

    public void Kill()
    {
        ((VirtualClock)Time).IsStopped = true;
        network.Disconnect(this);
        loop.Add(TimeSpan.Zero, () => _ended.TrySetResult());
    }

    private sealed class LoopScheduler(VirtualProcess process) : TaskScheduler
    {
        protected override void QueueTask(Task task) =>
            process.Post(process.TaskDelay is { } most ? process.Loop.Jitter(most) : TimeSpan.Zero, () => TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task>? GetScheduledTasks() => null;
    }
}
