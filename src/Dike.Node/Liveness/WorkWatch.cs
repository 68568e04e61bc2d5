using Dike.Paxos;

namespace Dike.Node.Liveness;

/// <summary>
/// Whether this node works: heartbeats vouch for that, not for a process that exists. While an append, or a probe in its place, waits for its sync longer than
/// the election timeout the node is stuck and sends none. When it, a turn of the shard or the whole process stood still so long, the node stays stalled for one
/// more election timeout: whoever hangs again and again is no good leader. Owned by <see cref="NodeCore"/>.
/// </summary>
/// <param name="electionTimeoutMs">How long a node may be silent.</param>
/// <param name="graceMs">How much longer it may stand still before it counts as stalled or stuck.</param>
internal sealed class WorkWatch(long electionTimeoutMs, long graceMs = 0)
{
    private long? _tickedMs;
    private long? _stalledMs;

    /// <summary>Whether an append waits longer than the election timeout.</summary>
    public bool IsStuck { get; private set; }

    /// <summary>Whether this node is stuck, or stood still within the last election timeout.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>Set by a test that skips time, so that the gap before the next tick is no stall and moves no leader.</summary>
    public bool ExpectsPause { get; set; }

    /// <summary>Whether a heartbeat that leaves now must say so: the first ones after a long turn may leave before the tick that notices it.</summary>
    public bool IsStalledAt(long nowMs) => IsStalled || (nowMs - _tickedMs > electionTimeoutMs + graceMs && !ExpectsPause);

    /// <summary>A tick. The shard gives none while a turn runs, so a long turn shows like a pause of the process.</summary>
    /// <param name="nowMs">The monotonic clock.</param>
    /// <param name="appendedMs">Since when the oldest append, or a probe in its place, waits for its sync; null if none waits.</param>
    /// <returns>For how long nothing could be taken in, in milliseconds, if that was longer than the election timeout; else 0.</returns>
    public long Tick(long nowMs, long? appendedMs)
    {
        long passedMs = nowMs - _tickedMs ?? 0;
        Invariant.Require(passedMs >= 0, $"the monotonic clock went from {_tickedMs} to {nowMs} ms");
        long missedMs = passedMs > electionTimeoutMs ? passedMs : 0;
        IsStuck = nowMs - appendedMs > electionTimeoutMs + graceMs && !ExpectsPause;
        if (IsStuck || (missedMs > electionTimeoutMs + graceMs && !ExpectsPause))
        {
            _stalledMs = nowMs;
        }

        IsStalled = nowMs - _stalledMs <= electionTimeoutMs;
        (_tickedMs, ExpectsPause) = (nowMs, false);
        return missedMs;
    }
}
