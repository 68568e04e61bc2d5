using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// What follows when a node needs a group's log cut, although no snapshot is due. Every node comes to that at another moment. If each replica took a snapshot of its own then, nobody else would
/// have the same one to give, or to compare it with, and all might write at once. So at first it takes none: the leader has an entry decided that makes one due for all members, and the others wait
/// for that. Who is asked again, and has had none due since, takes its own. Owned by the <see cref="GroupOrders"/>.
/// </summary>
internal sealed class SnapshotDemand(GroupSnapshots snapshots, Proposer proposer, SnapshotSchedule schedule)
{
    // The last slot at which one was due when this replica was asked and began to wait; null if it does not wait.
    private Slot? _dueWhenAsked;

    /// <summary>The node needs the log cut.</summary>
    /// <returns>Why that is not possible now, or null: it will be, or ask again.</returns>
    public string? Ask(GroupOutputs outputs)
    {
        if (snapshots.Obstacle(isForced: false) is { } obstacle)
        {
            return obstacle;
        }

        if (_dueWhenAsked == schedule.LastDue)
        {
            _dueWhenAsked = null;
            return snapshots.TakeNow(outputs);
        }

        _dueWhenAsked = schedule.LastDue;
        proposer.AddSnapshot();
        return null;
    }
}
