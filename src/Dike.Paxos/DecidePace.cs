namespace Dike.Paxos;

/// <summary>
/// Tells a leader when a separate <see cref="Decide"/> is not worth sending. With its answer it doubles the messages of a batch, and in a
/// busy group the next <see cref="Accept"/> soon carries the same news. If none follows, the next tick sends the Decide.
/// </summary>
internal struct DecidePace
{
    /// <summary>A group is busy after this many decisions, each within <see cref="BusyGapMs"/> of the one before.</summary>
    public const int Streak = 16;

    public const int BusyGapMs = 50;

    /// <summary>A longer gap ends the streak. A shorter one only costs a step, or each garbage collection would reset every group.</summary>
    public const int MaxGapMs = 250;

    private int _decisions;
    private long _lastMs;

    public readonly bool IsBusy => _decisions > Streak;

    public void OnDecided(long nowMs)
    {
        _decisions = (nowMs - _lastMs) switch
        {
            <= BusyGapMs => Math.Min(_decisions + 1, 2 * Streak),
            <= MaxGapMs => Math.Max(_decisions - 1, 1),
            _ => 1,
        };
        _lastMs = nowMs;
    }
}
