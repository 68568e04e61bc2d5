using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Completes a replica's move to the disk or back, also in a quiet group, by replacing a snapshot of the other kind. Until then each start
/// copies all records again. It also replaces snapshots that keep many deleted records on disk, or lack an index.
/// </summary>
internal sealed class StoreMove(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Proposer proposer)
{
    private const int RetryTicks = 10;

    /// <summary>Slower, because a busy group may shrink and grow all the time.</summary>
    private const int ShrunkTicks = 60;

    private int _ticks;

    public bool IsBusy => (HasOtherKind || HasShrunk || LacksIndex) && replica.Snapshot is not null && snapshots.Failure is null
        && loop.StoppedReason is null && loop.Gate.IsOpen && !loop.IsFrozen && replica.Role != ReplicaRole.Retired;

    private bool HasOtherKind => (snapshots.Format == SnapshotHead.Format) == (loop.Applier.Tables.Disk is null);

    private bool HasShrunk => loop.Applier.Tables.Disk is { Lease.HasShrunk: true };

    private bool LacksIndex => loop.Applier.States.Indexes is { NeedsSnapshot: true };

    public void Tick(GroupOutputs outputs)
    {
        if (!IsBusy || ++_ticks % (HasOtherKind ? RetryTicks : ShrunkTicks) != 0)
        {
            return;
        }

        // A slot has only one snapshot.
        var needed = new SnapshotNeeded(replica.Snapshot!.Slot);
        if (snapshots.Obstacle(isForced: false) is null)
        {
            snapshots.TakeNow(outputs);
        }
        else if (replica.IsLeader)
        {
            Receive(needed);
        }
        else if (replica.Leader != ReplicaId.None && replica.Leader != replica.Self.Id)
        {
            outputs.GroupSends.Add((replica.Leader, needed));
        }
    }

    public void Receive(SnapshotNeeded needed)
    {
        if (needed.Slot == replica.Last)
        {
            proposer.AddSnapshot();
        }
    }
}
