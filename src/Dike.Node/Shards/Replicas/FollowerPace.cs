using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// Decides when a busy follower applies. A loan to its shard costs more than a few quick handlers do, so it collects several batches first.
/// It also lets its vote leave first, or the leader would wait for the follower's handlers. A tick ends any wait.
/// </summary>
internal struct FollowerPace
{
    /// <summary>How much work it collects. A lent group cannot vote, so this stays below the time of a sync.</summary>
    public static readonly TimeSpan MaxWork = TimeSpan.FromMicroseconds(200);

    public const int MaxSlots = 256;

    private DecidePace _decisions;
    private Slot _decided;
    private long _slotsPerLoan;
    private long? _awaitedVote;

    /// <summary>Whether a tick has come since the last loan.</summary>
    public bool IsOverdue { get; set; }

    /// <param name="decided">The last decided slot.</param>
    /// <param name="applied">The last applied slot.</param>
    /// <param name="vote">The write whose sync the oldest unsent vote waits for, or null.</param>
    /// <param name="nowMs">The monotonic time.</param>
    public bool CanWait(Slot decided, Slot applied, long? vote, long nowMs)
    {
        if (decided > _decided)
        {
            _decided = decided;
            _decisions.OnDecided(nowMs);
        }

        // It waits for one vote only, because under load there is always another.
        return _decisions.IsBusy && !IsOverdue && decided > applied
            && (decided.Value - applied.Value < _slotsPerLoan || (vote is not null && vote == (_awaitedVote ??= vote)));
    }

    public void OnApplied(long slots, TimeSpan time) =>
        (_slotsPerLoan, _awaitedVote, IsOverdue) = (Math.Min(MaxSlots, slots * MaxWork.Ticks / Math.Max(1, time.Ticks)), null, false);
}
