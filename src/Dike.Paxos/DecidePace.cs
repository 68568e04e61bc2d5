namespace Dike.Paxos;

/// <summary>
/// Tells a leader when a separate <see cref="Decide"/> is not worth sending. With its answer it doubles the messages of a batch, and in a
/// busy group the next <see cref="Accept"/> soon carries the same news. If none follows, the next tick sends the Decide.
/// </summary>
internal struct DecidePace
{
    /// <summary>A group is busy after this many decisions, each within <see cref="MaxGapMs"/> of the one before.</summary>
    public const int Streak = 16;

    public const int MaxGapMs = 50;

    private int _decisions;
    private long _lastMs;

    public readonly bool IsBusy => _decisions > Streak;

    public void OnDecided(long nowMs) => (_decisions, _lastMs) = (nowMs - _lastMs > MaxGapMs ? 1 : Math.Min(_decisions, Streak) + 1, nowMs);
}
