namespace Dike.Node;

/// <summary>
/// Knows when a cluster in Development was last paused as if by a breakpoint: a process stood still, or a handler or effect ran long.
/// The node's loop writes it, and the node's own clients read it. Times are monotonic. Thread-safe.
/// </summary>
internal sealed class BreakpointWatch
{
    private readonly Lock _lock = new();
    private readonly LinkedList<(string Name, long SinceMs)> _attempts = [];
    private long? _nextTickByMs;
    private long? _pausedMs;

    /// <summary>An attempt of an effect or a consumer begins.</summary>
    /// <returns>What <see cref="Leave"/> takes.</returns>
    public LinkedListNode<(string Name, long SinceMs)> Enter(string name, long nowMs)
    {
        lock (_lock)
        {
            return _attempts.AddLast((name, nowMs));
        }
    }

    public void Leave(LinkedListNode<(string Name, long SinceMs)> attempt)
    {
        lock (_lock)
        {
            _attempts.Remove(attempt);
        }
    }

    /// <summary>The name of the oldest running attempt, if it began before that time.</summary>
    public string? FindAttemptBefore(long timeMs)
    {
        lock (_lock)
        {
            return _attempts.First is { Value: var oldest } && oldest.SinceMs < timeMs ? oldest.Name : null;
        }
    }

    /// <param name="nowMs">The time of this tick.</param>
    /// <param name="isPaused">Whether the cluster is paused now.</param>
    /// <param name="nextByMs">If the next tick comes later, this process has stood still.</param>
    public void Tick(long nowMs, bool isPaused, long nextByMs)
    {
        lock (_lock)
        {
            if (isPaused || nowMs > _nextTickByMs)
            {
                _pausedMs = nowMs;
            }

            _nextTickByMs = nextByMs;
        }
    }

    /// <summary>The node has stopped, so the lack of ticks is no pause.</summary>
    public void End()
    {
        lock (_lock)
        {
            _nextTickByMs = null;
        }
    }

    /// <summary>When a process resumes, a client's timer may fire before the tick that notices the pause.</summary>
    public bool WasPausedWithin(TimeSpan time, long nowMs)
    {
        lock (_lock)
        {
            return nowMs > _nextTickByMs || nowMs - _pausedMs <= time.TotalMilliseconds;
        }
    }
}
