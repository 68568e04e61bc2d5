using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Has the first founder of each child stand for election right after the switch, because callers wait until the children have leaders.
/// If it cannot, the ordinary elections follow a few ticks later. Owned by the shard.
/// </summary>
internal sealed class ChildElections(ShardSetup setup, GroupTable groups, NodeControl control, MapGossip gossip)
{
    private readonly List<GroupPlacement> _due = [];
    private long _seenUnderWay;
    private long _untilMs;

    public bool IsBusy => _due.Count > 0;

    public void Follow(ClusterMap map, in Moment now)
    {
        if (map.Split is { } underWay)
        {
            _seenUnderWay = underWay.Id;
        }
        else if (map.Directory.LastSplit is { Phase: DikeSplitPhase.Done } split && split.Id == _seenUnderWay)
        {
            _seenUnderWay = 0;
            _untilMs = now.MonotonicMs + (long)setup.ElectionTimeout.TotalMilliseconds;
            _due.AddRange(map.Layout.Groups.Where(group => split.HasChild(group.Group) && group.Members[0].Node == setup.Identity.Name));
        }

        if (IsBusy && now.MonotonicMs > _untilMs)
        {
            _due.Clear();
        }

        for (int index = _due.Count - 1; index >= 0; index--)
        {
            if (groups.Find(_due[index].Group) is { } host && IsOpen(_due[index]))
            {
                _due.RemoveAt(index);
                host.Step(
                    static (core, _, moment, outputs) =>
                        core.Log.Obey(static (orders, _, does) => orders.StandFirst(does), 0, moment, outputs), 0, now);
            }
        }
    }

    /// <summary>A node drops the messages of a group that it has not opened. It has no more news of the split once it has.</summary>
    private bool IsOpen(GroupPlacement child) => Quorum.Of(child.Members.Length)
        <= child.Members.Count(member => control.Places.IndexOf(member.Node) is >= 0 and int place && gossip.NoteOf(place) is { Split: null });
}
