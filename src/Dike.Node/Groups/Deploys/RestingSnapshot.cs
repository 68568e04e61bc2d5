using Dike.Node.Groups.Snapshots;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Saves a replica's state for the next build, which may not replay its log: when the node stops, and when the group goes quiet, because
/// debuggers kill.
/// </summary>
internal sealed class RestingSnapshot(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Leadership leadership)
{
    private const int QuietMs = 500;

    /// <summary>How long a stopping leader waits for its next decision.</summary>
    private const int DrainMs = 1_000;

    /// <summary>A journal that hangs must not keep the node from stopping.</summary>
    private const int JournalMs = 3_000;

    private long? _journalSinceMs;
    private Slot _seen;
    private long _seenAtMs;
    private Slot _tried;

    /// <summary>Whether the node stops, so that this leader proposes nothing more.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>Whether the node need not wait for this replica any longer.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Whether the stop waits for the snapshot store alone.</summary>
    public bool IsWriting => loop.IsFrozen && _tried == Applied && snapshots.IsUnderWay && !snapshots.AwaitsJournal;

    /// <summary>About how large the snapshot would be.</summary>
    public long Bytes => snapshots.Spacing.RewrittenBytes + Math.Min(replica.LogBytes, 1 << 20);

    private Slot Applied => loop.AppliedRing.Applied;

    private bool CanSave => loop.AppliedRing.Tables.Revision.Current is not null && loop.Gate.HasOwnState
        && ((loop.StoppedReason is null && leadership.HasPassedStart(Applied)) || IsBeforeCrash);

    /// <summary>A hotfix of the command that crashes could not replay that command's earlier calls.</summary>
    private bool IsBeforeCrash => loop.QuarantineReason is not null && loop.AppliedLog.IsBetweenBatches;

    private bool IsOwed => CanSave && _tried < Applied && (replica.Snapshot?.Slot ?? Slot.None) is var saved && saved < loop.LastWork
        && saved < Applied;

    /// <summary>Whether the group has unsaved commands, and has had no new ones for a while.</summary>
    public bool IsDue(long nowMs) => IsOwed && loop.Gate.IsOpen && QuietFor(nowMs) >= QuietMs && snapshots.Obstacle(isForced: false) is null;

    /// <summary>Each slot is tried once: the disk may be full, or a state may not be exportable.</summary>
    public void Take(GroupOutputs outputs)
    {
        bool mustWait = snapshots.IsUnderWay || !loop.AppliedLog.IsBetweenBatches;
        snapshots.TakeNow(outputs);
        _tried = mustWait ? _tried : Applied;
    }

    /// <summary>Does the next step of a clean stop. Call it until <see cref="IsDone"/>.</summary>
    public void Stop(long nowMs, GroupOutputs outputs)
    {
        _seenAtMs = IsStopping ? _seenAtMs : nowMs;
        IsStopping = true;

        // Commands that are left after the snapshot can be voided only if every member comes back.
        if (!loop.IsFrozen && leadership.CanServe && Applied < replica.Last && QuietFor(nowMs) < DrainMs)
        {
            return;
        }

        // Also a replica with nothing to save: it could still get a command while other groups save.
        loop.IsFrozen = loop.AppliedRing.Tables.Revision.Build.Own is not null;
        if (IsOwed || (loop.IsFrozen && snapshots.IsUnderWay))
        {
            Take(outputs);
        }

        _journalSinceMs = snapshots.AwaitsJournal ? _journalSinceMs ?? nowMs : null;
        IsDone = !loop.IsFrozen || (!IsOwed && !snapshots.IsUnderWay) || nowMs - _journalSinceMs > JournalMs;
    }

    private long QuietFor(long nowMs)
    {
        (_seen, _seenAtMs) = (Applied, Applied == _seen ? _seenAtMs : nowMs);
        return nowMs - _seenAtMs;
    }
}
