using Dike.Node.Groups;
using Dike.Transport;

namespace Dike.Node.Shards;

/// <summary>
/// Gives the shard its turns, one at a time. A turn runs where its input comes from: a thread that has read frames from a connection takes the shard if nobody has it, so that a command does not
/// have to wait until another thread wakes up. A thread of the loop's own runs the ticks, and whatever came while somebody else had the shard. What escapes a turn ends the node, because nobody
/// knows what half a turn left behind.
/// </summary>
internal sealed class NodeLoop
{
    /// <summary>Up to so many inputs a turn is short enough for the thread of a connection to write the journal as well: with more, others would wait for it.</summary>
    private const int LightInputs = 4;

    /// <summary>From so many slots on it takes longer to apply them than to wake up the journal and to write to the sockets once more.</summary>
    private const int ManySlots = 16;

    /// <summary>Turns without handlers are short, so another thread runs this many in a row before it wakes the loop's own.</summary>
    private const int MaxBorrowedTurns = 4;

    private readonly Shard _shard;
    private readonly ShardQueue _queue;
    private readonly long _intervalMs;
    private readonly CollectionPacer _pacer;
    private readonly Func<bool, bool> _write;
    private readonly Action<Exception> _onFailed;
    private readonly TurnPace _pace = new(TimeProvider.System, static () => Thread.Yield());
    private readonly Thread _thread;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Held by whoever has the shard, and with it all that follows.
    private readonly object _turn = new();
    private readonly SendTurn _sends = new();
    private long _nextTickMs = long.MaxValue;
    private bool _hasFailed;

    /// <param name="name">The node's name, for the thread.</param>
    /// <param name="shard">The groups.</param>
    /// <param name="queue">What waits for them.</param>
    /// <param name="heartbeatInterval">The length of a tick.</param>
    /// <param name="pacer">Told of all slots that are applied.</param>
    /// <param name="write">
    /// Has the journal write what was appended; true if it did so at once, on the calling thread, which its argument asks for. Its word about the sync is an input then.
    /// </param>
    /// <param name="onFailed">Told on the thread whose turn failed; there is none after it.</param>
    public NodeLoop(string name, Shard shard, ShardQueue queue, TimeSpan heartbeatInterval, CollectionPacer pacer, Func<bool, bool> write,
        Action<Exception> onFailed)
    {
        _shard = shard;
        _queue = queue;
        _intervalMs = Math.Max(1, (long)heartbeatInterval.TotalMilliseconds);
        _pacer = pacer;
        _write = write;
        _onFailed = onFailed;
        _thread = new Thread(Run) { Name = $"Dike {name}", IsBackground = true };
        shard.BeforeApply = PassOn;
    }

    public NodePlatform Platform { get; init; } = NodePlatform.Default;

    public void Start()
    {
        if (Platform.HasThreads)
        {
            _thread.Start();
        }
        else
        {
            _ = Platform.RunAsync(RunWithoutThreadAsync);
        }
    }

    /// <summary>Ends the loop after the turn that runs; what waits is dropped.</summary>
    public Task EndAsync()
    {
        _queue.End();
        return _ended.Task;
    }

    private Moment Now() => new(Platform.UtcTicks, Platform.MonotonicMs, Platform.NextRandom());

    private void Run()
    {
        Monitor.Enter(_turn);
        bool isRunning = HaveShard(isStart: true, isOwn: true);

        // Nobody else has a turn before the first one.
        _queue.Worker = Work;
        while (isRunning && _queue.Wait((int)Math.Clamp(Volatile.Read(ref _nextTickMs) - Platform.MonotonicMs, 0, _intervalMs)))
        {
            Monitor.Enter(_turn);
            isRunning = HaveShard(isStart: false, isOwn: true);
        }

        // Somebody else may still have the shard.
        lock (_turn)
        {
            _queue.End();
        }

        _ended.SetResult();
    }

    /// <summary>The same on a platform that runs one thing at a time: wake-ups and ticks are its events.</summary>
    private async Task RunWithoutThreadAsync()
    {
        _queue.Worker = Work;
        _queue.OnWake = () => _ = Task.Factory.StartNew(Work, CancellationToken.None, TaskCreationOptions.HideScheduler, Platform.Scheduler);
        Monitor.Enter(_turn);
        for (bool isStart = true; HaveShard(isStart, isOwn: true); isStart = false)
        {
            long waitMs = _queue.HasInputs ? 1 : Math.Max(1, _nextTickMs - Platform.MonotonicMs);
            await Task.Delay(TimeSpan.FromMilliseconds(waitMs), Platform.Time).ConfigureAwait(false);
            Monitor.Enter(_turn);
        }

        _ended.SetResult();
    }

    /// <summary>Something was posted: works on it here, unless somebody has the shard. Who has it looks for more before the loop's thread sleeps.</summary>
    private void Work()
    {
        if (Platform.HasThreads)
        {
            _pace.AwaitMore();
            if (!_queue.HasInputs)
            {
                return;
            }
        }

        for (int left = Platform.HasThreads && _shard.ApplyShards.Count > 0 ? MaxBorrowedTurns : 1; left > 0; left--)
        {
            if (!Monitor.TryEnter(_turn) || !HaveShard(isStart: false, isOwn: false) || !_queue.HasInputs)
            {
                return;
            }
        }

        // This thread has work of its own. What came meanwhile is for the loop's thread.
        _queue.Wake();
    }

    /// <summary>
    /// The calling thread has taken the shard: gives it a turn and lets it go. If there was little to do, the thread also writes what came of it, and has the shard once more when that is synced.
    /// </summary>
    /// <param name="isStart">Whether it is the first turn.</param>
    /// <param name="isOwn">Whether it is the loop's own thread: that one never writes, because the ticks and whatever has no thread of its own wait for it.</param>
    /// <returns>False if there are no more turns.</returns>
    private bool HaveShard(bool isStart, bool isOwn)
    {
        _queue.Watch();
        try
        {
            do
            {
                bool mayWrite;
                try
                {
                    if (!TryTurn(isStart, out mayWrite))
                    {
                        return false;
                    }
                }
                finally
                {
                    Monitor.Exit(_turn);
                }

                isStart = false;

                // What came during the turn must not wait for the disk: somebody else has to be woken for one of the two.
                if (!_write(mayWrite && !isOwn && !_queue.HasInputs))
                {
                    return true;
                }
            }
            while (Monitor.TryEnter(_turn));
            return true;
        }
#pragma warning disable CA1031 // What escapes the journal ends the node like what escapes a turn, and not the connection whose thread this is.
        catch (Exception error)
#pragma warning restore CA1031
        {
            lock (_turn)
            {
                Fail(error);
            }

            return false;
        }
        finally
        {
            _queue.Unwatch();
        }
    }

    private bool TryTurn(bool isStart, out bool isLight)
    {
        isLight = false;
        if (_hasFailed || _queue.Take() is not { } inputs)
        {
            return false;
        }

        try
        {
            RunTurn(inputs, isStart);

            // What nobody waits for does not keep a connection waiting either.
            isLight = inputs.Count <= LightInputs && _shard.AwaitsSync;
            return true;
        }
#pragma warning disable CA1031 // Anything that escapes a turn, a failed append above all, must end the node instead of the process's other work.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Fail(error);
            return false;
        }
    }

    /// <summary>Called by whoever has the shard.</summary>
    private void Fail(Exception error)
    {
        if (!_hasFailed)
        {
            _hasFailed = true;
            _queue.End();
            _onFailed(error);
        }
    }

    /// <summary>In the middle of a turn: the journal and the other members begin with their part while this thread applies commands.</summary>
    private void PassOn(long slots)
    {
        if (slots >= ManySlots)
        {
            _sends.End();
            _sends.Begin();
            _write(false);
        }
    }

    private void RunTurn(IReadOnlyList<ShardInput> inputs, bool isStart)
    {
        _sends.Begin();
        try
        {
            Moment now = Now();
            if (isStart)
            {
                _shard.Start(now);
                now = Now();
                _nextTickMs = now.MonotonicMs + _intervalMs;
            }

            bool isTick = now.MonotonicMs >= _nextTickMs;
            if (isTick)
            {
                // After a pause or a long turn one tick is given, not all that were missed: the groups count ticks as time in which something could arrive,
                // and the gap between two ticks is what liveness knows a stall by.
                Volatile.Write(ref _nextTickMs, now.MonotonicMs + _intervalMs);
            }

            // Otherwise somebody else has had the turn for which this one was woken.
            if (inputs.Count > 0 || isTick)
            {
                _pace.OnTurn(inputs, isTick);
                _shard.Turn(inputs, isTick, now);
            }
        }
        finally
        {
            // Also what a turn that broke had sent: its connections wait for that before they close.
            _sends.End();
        }

        if (_shard.Groups.TakeApplied() is > 0 and long slots)
        {
            _pacer.Count(slots, Platform.MonotonicMs);
        }
    }
}
