using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Spaces the snapshots of a large state by its size, so that they write at most about twice as much as the log does. No replica knows the size
/// that the others have, so the <see cref="SnapshotSchedule"/> cannot. Replicas therefore leave out the periodic snapshots, and the leader asks
/// for one in the log when that is half as large as the state. Owned by <see cref="GroupSnapshots"/>.
/// </summary>
internal sealed class SnapshotSpacing(Replica replica, AppliedRing applier, MachineType type)
{
    /// <summary>What an entry costs besides its payload, in the journal and at a restart.</summary>
    private const int BytesPerSlot = 64;

    /// <summary>A state that takes no more steps than this is cheap to write.</summary>
    private const int FewSteps = 16;

    /// <summary>What the last snapshot has written again although it may not have changed: its file, and the large keys on disk.</summary>
    public long RewrittenBytes =>
        (replica.Snapshot?.Bytes ?? 0) + (type.Disk is null ? 0 : applier.Tables.All.Sum(static table => table.States.Dirty?.LargeBytes ?? 0));

    /// <summary>How large the log should get before the next snapshot. 0 for a small state.</summary>
    public long Bytes => RewrittenBytes > (long)FewSteps * type.LargeStateBytes ? RewrittenBytes / 2 : 0;

    /// <summary>Whether the log is long enough for the leader to ask.</summary>
    public bool IsReached => LoggedBytes >= Bytes;

    /// <summary>Whether it is twice as long. The replica then takes a periodic snapshot, because the leader may never ask.</summary>
    public bool IsOverdue => LoggedBytes >= 2 * Bytes;

    private long LoggedBytes => replica.LogBytes + (BytesPerSlot * Math.Max(0, applier.Applied.Value - (replica.Snapshot?.Slot ?? Slot.None).Value));
}
