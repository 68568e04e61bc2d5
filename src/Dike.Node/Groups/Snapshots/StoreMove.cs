using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// Completes a replica's move to the disk or back, also in a quiet group, by replacing a snapshot of the other kind. Until then each start
/// copies all records again. It also replaces snapshots that keep many deleted records on disk, lack an index, or have change sets.
/// </summary>
internal sealed class StoreMove(Replica replica, ApplyLoop loop, GroupSnapshots snapshots, Proposer proposer)
{
    private const int RetryTicks = 10;

    /// <summary>Slower, because a busy group may shrink and grow all the time.</summary>
    private const int ShrunkTicks = 60;

    private int _ticks;

    public SnapshotDemand Demand { get; } = new(replica, snapshots, proposer, loop.AppliedRing);

    /// <summary>Whether the replica has a snapshot, and of the kind that it would take itself.</summary>
    public bool HasOwnKind => replica.Snapshot is not null && !HasOtherKind && !HasChanges && snapshots.Format != ContentFormat.HeadWithRecords;

    public bool IsBusy => (HasOtherKind || HasChanges || HasShrunk || LacksIndex) && replica.Snapshot is not null && snapshots.Failure is null
        && loop.StoppedReason is null && loop.Gate.IsOpen && !loop.IsFrozen && replica.Role != ReplicaRole.Retired;

    private bool HasOtherKind => !HasChanges && (snapshots.Format == ContentFormat.Head) == !loop.AppliedRing.Tables.IsOnDisk;

    private bool HasChanges => snapshots.Format == ContentFormat.WithChanges;

    private bool HasShrunk => loop.AppliedRing.Tables.All.Any(static table => table.Disk?.Lease.HasShrunk(table.Ring?.Group ?? 0) == true);

    private bool LacksIndex => loop.AppliedRing.Tables.All.Any(static table => table.States.Indexes is { NeedsSnapshot: true });

    public void Tick(GroupOutputs outputs)
    {
        if (!IsBusy || ++_ticks % (HasOtherKind ? RetryTicks : ShrunkTicks) != 0)
        {
            return;
        }

        if (snapshots.Obstacle(isForced: false) is not null)
        {
            AskForSlot(outputs);
        }
        else if (HasChanges)
        {
            // Each founder has its own sets. A snapshot that all take at one slot lets them compare their states.
            Demand.Ask(outputs);
        }
        else
        {
            snapshots.TakeNow(outputs);
        }
    }

    /// <summary>A slot has only one snapshot, so a quiet group needs another slot for a new one.</summary>
    public void AskForSlot(GroupOutputs outputs)
    {
        var needed = new SnapshotNeeded(replica.Snapshot!.Slot);
        if (replica.IsLeader)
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
