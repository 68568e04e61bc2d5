using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// What follows when a node needs a group's log cut, although no snapshot is due. Every node comes to that at another moment. If each replica took a snapshot of its own then, nobody else would
/// have the same one to give, or to compare it with, and all might write at once. So at first it takes none: the leader has an entry decided that makes one due for all members, and the others wait
/// for that. Who is asked again, and has had none due since, takes its own.
/// A follower with a large state asks its leader, and waits longer: after a snapshot of its own it would also write the leader's.
/// </summary>
internal sealed class SnapshotDemand(Replica replica, GroupSnapshots snapshots, Proposer proposer, AppliedRing applier)
{
    /// <summary>The journal asks with each new segment, which a busy node may fill before the leader has answered.</summary>
    private const int AsksForLargeState = 4;

    // The last slot at which one was due when this replica was asked and began to wait; null if it does not wait.
    private Slot? _dueWhenAsked;
    private int _asks;

    /// <summary>The node needs the log cut.</summary>
    /// <returns>Why that is not possible now, or null: it will be, or ask again.</returns>
    public string? Ask(GroupOutputs outputs)
    {
        if (snapshots.Obstacle(isForced: false) is { } obstacle)
        {
            return obstacle;
        }

        bool asksLeader = snapshots.Spacing.Bytes > 0 && replica.Leader != ReplicaId.None && replica.Leader != replica.Self.Id;
        _asks = _dueWhenAsked == applier.Log.Schedule.LastDue ? _asks + 1 : 0;
        if (_asks >= (asksLeader ? AsksForLargeState : 1))
        {
            _dueWhenAsked = null;
            return snapshots.TakeNow(outputs);
        }

        _dueWhenAsked = applier.Log.Schedule.LastDue;
        proposer.AddSnapshot();
        if (asksLeader)
        {
            outputs.GroupSends.Add((replica.Leader, new LogCutAsked(applier.Applied)));
        }

        return null;
    }

    /// <summary>A follower's node needs the log cut.</summary>
    public void Receive(LogCutAsked asked)
    {
        if (asked.Applied >= applier.Log.Schedule.LastDue)
        {
            proposer.AddSnapshot();
        }
    }
}
