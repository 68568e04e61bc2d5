using System.Collections.Concurrent;
using System.Diagnostics;
using Dike.Client;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>
/// Runs a virtual cluster for a test on other threads, and decides when its clock moves: only while the test waits for something. The test
/// continues only when no work is under way, so that a test which awaits each step meets the same cluster on every run.
/// </summary>
internal sealed class ClusterPump : IAsyncDisposable
{
    /// <summary>After this many events in a row, the test continues although messages or effects are under way. They may never end.</summary>
    private const int LongestBurst = 20_000;

    /// <summary>A call that has waited this long is not waiting for an election.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(3);

    /// <summary>The real time that the test then gets to repair the cluster, before the call runs to its deadline.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(50);

    /// <summary>While the test advances the clock, an attempt that has run this long counts as hanging.</summary>
    private static readonly TimeSpan LongAttempt = TimeSpan.FromSeconds(3);

    private readonly VirtualCluster _cluster;
    private readonly VirtualProcess _process;
    private readonly ClientShell _shell;
    private readonly Task _running;
    private readonly ConcurrentQueue<Action> _continuations = new();
    private readonly ConcurrentQueue<Func<Task>> _operations = new();
    private readonly List<Task> _continued = [];
    private readonly object _gate = new();
    private Task _operation = Task.CompletedTask;
    private TimeSpan _runUntil;
    private TimeSpan _graceAt;
    private TimeSpan _hurryUntil;
    private (TimeSpan Virtual, long Real)? _sliceStart;
    private long _burst;
    private bool _isAdvancing;
    private bool _isSignaled;
    private volatile bool _isDisposed;

    public ClusterPump(VirtualCluster cluster)
    {
        _cluster = cluster;
        _process = new VirtualProcess("client", cluster.Loop, cluster.Network) { OnResume = Resume };
        _shell = cluster.CreateShell(_process, Signal);
        Client = new DikeClient(_shell, new VirtualClock(cluster.Loop, isWork: true));
        cluster.Loop.OnForeignEvent = Signal;
        _running = cluster.Loop.RunAsync(Run);
    }

    public DikeClient Client { get; }

    /// <summary>Runs an operation on the loop, after those before it.</summary>
    public async Task RunAsync(Func<Task> operation)
    {
        if (_cluster.Loop.IsCurrentThread)
        {
            throw new InvalidOperationException("A handler, reply delegate or effect cannot control the test cluster. Do that in the test.");
        }

        var ended = new TaskCompletionSource<Task>();
        _operations.Enqueue(async () =>
        {
            Task task = CaptureAsync(operation);
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _continuations.Enqueue(() => ended.SetResult(task));
        });
        Signal();
        await Task.WhenAny(ended.Task, _running).Unwrap().ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(!ended.Task.IsCompleted, typeof(DikeTestCluster));
        await ended.Task.Unwrap().ConfigureAwait(false);

        static async Task CaptureAsync(Func<Task> start) => await start().ConfigureAwait(false);
    }

    public Task AdvanceAsync(TimeSpan time) => RunAsync(async () =>
    {
        _isAdvancing = true;
        try
        {
            await _cluster.AdvanceAsync(time).ConfigureAwait(false);
        }
        finally
        {
            _isAdvancing = false;
        }
    });

    public ValueTask DisposeAsync()
    {
        _isDisposed = true;
        Signal();
        return new ValueTask(_running);
    }

    private void Resume(IThreadPoolWorkItem caller)
    {
        _continuations.Enqueue(caller.Execute);
        Signal();
    }

    private void Run()
    {
        try
        {
            while (!_isDisposed)
            {
                if (KeepsPace() && (_cluster.Loop.HasWork || MayTimePass()) && !Step())
                {
                    Wait(Slice);
                }
            }
        }
        finally
        {
            // Also after a failure of the loop itself, so that no call waits for ever.
            Client.DisposeAsync().AsTask().GetAwaiter().GetResult();
            Continue();
            _cluster.Dispose();
        }
    }

    /// <summary>An effect may await real I/O, so the clock is held to real time while one runs. False if it was ahead and has waited.</summary>
    private bool KeepsPace()
    {
        if (_cluster.Attempts.Age is not { } age || (_isAdvancing && age > LongAttempt))
        {
            _sliceStart = null;
            return true;
        }

        (TimeSpan start, long real) = _sliceStart ??= (_cluster.Loop.Elapsed, Stopwatch.GetTimestamp());
        TimeSpan passed = _cluster.Loop.Elapsed - start, lead = passed - Stopwatch.GetElapsedTime(real);
        if (passed < Slice || lead <= TimeSpan.Zero)
        {
            _sliceStart = passed < Slice ? _sliceStart : (_cluster.Loop.Elapsed, Stopwatch.GetTimestamp());
            return true;
        }

        // The signal stays set for MayTimePass.
        lock (_gate)
        {
            Monitor.Wait(_gate, (int)Math.Ceiling(lead.TotalMilliseconds));
        }

        return false;
    }

    private bool Step()
    {
        _burst = _cluster.Loop.HasWork ? _burst + 1 : 1;
        if (_burst % LongestBurst == 0 && _cluster.Replicas.Any(replica => replica.Outbox.IsBusy || replica.Feed.IsBusy))
        {
            Continue();
            _operation = _operation.IsCompleted && _operations.TryDequeue(out Func<Task>? next) ? next() : _operation;
        }

        // Takes the client's lock. A call that is beginning on another thread adds all its events first, so their order is repeatable.
        _ = _shell.Pending;
        return _cluster.Loop.Step();
    }

    /// <summary>No work is under way. False if something else has happened instead, and the loop is to be looked at again.</summary>
    private bool MayTimePass()
    {
        TimeSpan now = _cluster.Loop.Elapsed;
        _hurryUntil = _shell.Pending == 0 ? now + (_cluster.Settings.Client.Timeout / 2) : _hurryUntil;
        if (Wait(TimeSpan.Zero) | Continue())
        {
            (_runUntil, _graceAt) = (now, now + LongWait);
            return false;
        }

        if (!_operation.IsCompleted || now < _runUntil)
        {
            return true;
        }

        if (_operations.TryDequeue(out Func<Task>? next))
        {
            _operation = next();
            return false;
        }

        if (WaitForNextStep())
        {
            _graceAt = now + LongWait;
            return false;
        }

        // A deferred reply waits for the test's next command, and a delegate for real time: neither may see its deadline rush by.
        // But the reply may come from a message or a retried effect, so those get up to half of that deadline at full speed.
        int calls = _shell.Pending + _process.DelayedCallers;
        TimeSpan pause = calls == 0 ? PauseWithoutCalls()
            : _cluster.RunsDelegates ? Slice
            : calls <= _cluster.Replicas.Sum(replica => replica.View.Answers) ? (Hurries(now) ? TimeSpan.Zero : Slice)
            : now >= _graceAt ? Grace
            : TimeSpan.Zero;
        if (Wait(pause))
        {
            _graceAt = now + LongWait;
            return false;
        }

        _graceAt = pause == Grace ? TimeSpan.MaxValue : _graceAt;
        _runUntil = pause == Slice ? now + Slice : now;
        return true;
    }

    /// <summary>A watch in the background must not move the clock. A test that stays silent awaits it, so time then passes at real speed.</summary>
    private TimeSpan PauseWithoutCalls() => _shell.Watching == 0 ? Timeout.InfiniteTimeSpan : _graceAt == TimeSpan.MaxValue ? Slice : Grace;

    private bool Hurries(TimeSpan now) => now < _hurryUntil && _cluster.UntilOutboxWork < _hurryUntil - now;

    private bool Continue()
    {
        bool any = false;
        while (_continuations.TryDequeue(out Action? continuation))
        {
            any = true;
            _continued.Add(Task.Run(continuation));
        }

        return any;
    }

    /// <summary>
    /// Gives the test real time for its next step, which would otherwise be taken from the timeouts of calls that wait in the background.
    /// True if there was a signal. Each step is awaited once, because it may block.
    /// </summary>
    private bool WaitForNextStep()
    {
        Task steps = Task.WhenAll(_continued);
        _continued.Clear();
        if (steps.IsCompleted)
        {
            return false;
        }

        steps.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(Signal);
        return Wait(Grace);
    }

    private void Signal()
    {
        lock (_gate)
        {
            _isSignaled = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits in real time for a signal; true if there was one.</summary>
    private bool Wait(TimeSpan time)
    {
        lock (_gate)
        {
            if (!_isSignaled && time != TimeSpan.Zero)
            {
                Monitor.Wait(_gate, time);
            }

            return Interlocked.Exchange(ref _isSignaled, false);
        }
    }
}
