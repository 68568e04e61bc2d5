namespace Dike.Testing.Virtual;

/// <summary>
/// The clock and scheduler of a virtual cluster. Any thread may add events; one thread runs them, by time and then by arrival. Work is what
/// is under way, such as a frame or a sync. Timers only wait, so a cluster without work is idle and its clock may stand still.
/// </summary>
internal sealed class EventLoop(DateTimeOffset start, int seed)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<(Action Run, bool IsWork), (TimeSpan At, long Number)> _events = new();
    private readonly DeterministicRandom _random = new(unchecked((ulong)seed), 1);
    private long _ticks;
    private long _lastNumber;
    private int _work;
    private int _thread;

    public TimeSpan Elapsed => new(Volatile.Read(ref _ticks));

    public long Microseconds => Elapsed.Ticks / TimeSpan.TicksPerMicrosecond;

    public DateTimeOffset Now => start.ToUniversalTime() + Elapsed;

    public bool HasWork => Volatile.Read(ref _work) > 0;

    public bool IsCurrentThread => _thread == Environment.CurrentManagedThreadId;

    /// <summary>Told when another thread has added an event.</summary>
    public Action? OnForeignEvent { get; set; }

    /// <summary>How many events have run. Unlike virtual time, it grows about as real time does.</summary>
    public long Steps { get; private set; }

    /// <summary>Only the user's code may run under a context: under one, the nodes' own awaits would continue on the thread pool.</summary>
    public static void RunUnder(SynchronizationContext? context, Action code)
    {
        SynchronizationContext? before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(context);
        try
        {
            code();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    /// <summary>Runs the pump on a new thread, which owns the loop. Without a synchronization context awaits continue inline.</summary>
    public Task RunAsync(Action pump) => Node.DeepStack.RunAsync("Dike test cluster", () =>
    {
        _thread = Environment.CurrentManagedThreadId;
        pump();
    });

    /// <summary>No event runs any more, so every thread is foreign from now on.</summary>
    public void End() => _thread = 0;

    public ulong NextRandom()
    {
        lock (_gate)
        {
            return _random.NextUInt64();
        }
    }

    /// <summary>A random time between a tenth of <paramref name="most"/> and all of it.</summary>
    public TimeSpan Jitter(TimeSpan most) => most * ((100 + (NextRandom() % 901)) / 1000.0);

    public void Add(TimeSpan delay, Action run, bool isWork = true)
    {
        lock (_gate)
        {
            _events.Enqueue((run, isWork), (Elapsed + delay, ++_lastNumber));
            _work += isWork ? 1 : 0;
        }

        if (!IsCurrentThread)
        {
            OnForeignEvent?.Invoke();
        }
    }

    /// <summary>Waits in virtual time, and continues on the loop.</summary>
    public Task DelayAsync(TimeSpan delay)
    {
        var done = new TaskCompletionSource();
        Add(delay, done.SetResult, isWork: false);
        return done.Task;
    }

    /// <summary>Moves the clock without running anything, as if every process were suspended. What was due meanwhile runs late.</summary>
    public void Skip(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

    /// <summary>Runs the next event; false if there is none.</summary>
    public bool Step() => Step(TimeSpan.MaxValue);

    /// <summary>Runs the next event; false if none is due by <paramref name="until"/>.</summary>
    public bool Step(TimeSpan until)
    {
        (Action Run, bool IsWork) next;
        lock (_gate)
        {
            if (!_events.TryPeek(out next, out (TimeSpan At, long Number) due) || due.At > until)
            {
                return false;
            }

            _events.Dequeue();
            _ticks = Math.Max(_ticks, due.At.Ticks);
            _work -= next.IsWork ? 1 : 0;
        }

        Steps++;
        next.Run();
        return true;
    }
}
