using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>Slows timers or deliveries while the outbox is full. To stop them would deadlock two full groups that send to each other.</summary>
internal sealed class OutboxThrottle(AppliedRing applier, GroupOptions options, int longestPauseMs = int.MaxValue)
{
    private const int ShortestPauseMs = 50;

    private long _nextMs;
    private (long Run, long Left) _atLastPause;

    public bool IsFull => Bytes >= options.MaxOutboxBytes;

    /// <summary>Whether it would be full without its outgoing messages, which drain only if other groups take them.</summary>
    public bool IsFullOfOwnWork => OwnBytes >= options.MaxOutboxBytes;

    /// <summary>Whether it would also be full without its dead letters, which never drain by themselves.</summary>
    public bool IsFullOfLiveWork =>
        applier.Outbox.Effects.Bytes + applier.Outbox.Inbox.Bytes + applier.Events.PinnedBytes >= options.MaxOutboxBytes;

    /// <summary>Whether it would be full without loops. The pauses bound those, and a client may be about to end them.</summary>
    public bool IsFullWithoutLoops => Bytes - applier.Outbox.LoopBytes >= options.MaxOutboxBytes;

    private long Bytes => applier.Outbox.BacklogBytes + applier.Events.PinnedBytes;

    private long OwnBytes => Bytes - applier.Outbox.Messages.Bytes;

    /// <summary>Whether one more batch may pass. The pause grows with the fourth power of the fill.</summary>
    public bool Admits(long nowMs)
    {
        if (!IsFull || nowMs < _nextMs)
        {
            _nextMs = IsFull ? _nextMs : 0;
            return !IsFull || AreLoopsEnding();
        }

        _atLastPause = applier.Outbox.LoopTraffic;
        _nextMs = nowMs + (long)Math.Min(longestPauseMs, ShortestPauseMs * Math.Pow((double)Bytes / options.MaxOutboxBytes, 4));
        return true;
    }

    /// <summary>A loop that has stopped growing needs no pauses, which would make its backlog take hours.</summary>
    private bool AreLoopsEnding()
    {
        (long run, long left) = applier.Outbox.LoopTraffic;
        return run > _atLastPause.Run && left - _atLastPause.Left <= run - _atLastPause.Run && !IsFullWithoutLoops;
    }
}
