using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// The thread that reads a member's link, as far as it does other things: it may have the shard's turn, and write the journal. What the member says meanwhile waits in the socket, so that time is none in
/// which it was silent. Written by that thread, read by whoever has the turn.
/// </summary>
internal sealed class LinkReader
{
    private readonly Lock _gate = new();
    private long _totalMs;
    private long? _sinceMs;

    /// <summary>From now on the thread reads nothing.</summary>
    public void Leave(long nowMs)
    {
        lock (_gate)
        {
            Invariant.Require(_sinceMs is null, $"away since {_sinceMs}, it is {nowMs}");
            _sinceMs = nowMs;
        }
    }

    /// <summary>The thread reads on.</summary>
    public void Return(long nowMs)
    {
        lock (_gate)
        {
            Invariant.Require(_sinceMs <= nowMs, $"away since {_sinceMs}, it is {nowMs}");
            _totalMs += nowMs - _sinceMs ?? 0;
            _sinceMs = null;
        }
    }

    /// <summary>For how long the thread has not read since the link was opened, in milliseconds.</summary>
    public long AwayMs(long nowMs)
    {
        lock (_gate)
        {
            // Whoever asks may have looked at the clock before the thread did.
            return _totalMs + Math.Max(0, nowMs - _sinceMs ?? 0);
        }
    }
}
