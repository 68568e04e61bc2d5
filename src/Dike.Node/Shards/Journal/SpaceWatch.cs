using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>
/// What a full disk means for the groups of a node. Its store says so while there is still room for what groups cannot do without. From then on this node takes no entries, neither as a
/// leader nor as a follower; it goes on voting and answering queries, and hands leadership to members that have space. The others know from its report, so that a leader takes no command
/// that no quorum could store. Owned by the shard.
/// </summary>
internal sealed class SpaceWatch(ShardSetup setup, NodePlaces places, NodeCore node, GroupTable groups)
{
    /// <summary>How often a group is told to hand over, in ticks, because the first member that is asked may be gone; and how often a document is tried again that found no space.</summary>
    private const int RetryTicks = 20;

    private int _ticks;
    private int _sinceWritten;
    private bool _isAnyFull;

    /// <summary>Why this node takes no entries, or null.</summary>
    public string? Reason { get; private set; }

    /// <summary>One tick has passed.</summary>
    /// <returns>Whether the disk has just become full, or has space again: the other nodes are to be told.</returns>
    public bool Tick(in Moment now)
    {
        if (++_sinceWritten == RetryTicks)
        {
            _sinceWritten = 0;
            setup.WriteLate();
        }

        string? reason = setup.Store.Shortage ?? setup.Snapshots.Shortage;
        bool isChanged = reason is null != Reason is null;
        Reason = reason;
        _isAnyFull = reason is not null || IsAnyOtherFull();
        if (isChanged)
        {
            _ticks = 0;
            Note(reason);
        }

        if (reason is not null && _ticks++ % RetryTicks == 0)
        {
            foreach (GroupHost host in groups.All)
            {
                HandOver(host, now);
            }
        }

        return isChanged;
    }

    /// <summary>Why the group takes no commands, or null.</summary>
    public Shortage? Of(GroupHost host)
    {
        if (!_isAnyFull)
        {
            return null;
        }

        bool hasQuorum = HasQuorumWithSpace(host);
        if (hasQuorum && Reason is null)
        {
            return null;
        }

        if (Reason == NodeStatus.DamagedStore)
        {
            return new Shortage($"Node '{setup.Identity.Name}' takes no commands. {Reason} Queries are answered.", hasQuorum);
        }

        string full = string.Join(", ", host.Core.Log.Members.Current.Where(member => IsFull(member)).Select(member => member.Node));
        return new Shortage($"No space is left on the disks of {full}, so commands are refused until there is some. Queries are answered.", hasQuorum);
    }

    /// <summary>
    /// Whether a message would make this node store what it has no space for and others have. Leaving it out is as if it was lost on the way: what is missing is fetched once there is space. Where
    /// no quorum has space nobody takes commands, and what is left is little: the first entry of a new leader above all, without which it answers no query.
    /// </summary>
    public bool Refuses(GroupHost host, PeerMessage? message) => Reason is not null && message switch
    {
        LearnChunk or OfferSnapshot or Repair => true,
        Accept or AcceptSync or LogChunk or Decide => HasQuorumWithSpace(host),
        _ => false,
    };

    private void HandOver(GroupHost host, in Moment now)
    {
        if (!host.IsHalted && !host.IsBlocked && host.Summary.IsLeader
            && host.Summary.Members.FirstOrDefault(member => !IsFull(member) && IsUp(member)) is { Id.Value: > 0 } to)
        {
            host.Step(static (core, name, moment, outputs) => core.Transfer(name, moment, outputs), to.Node, now);
        }
    }

    private bool HasQuorumWithSpace(GroupHost host)
    {
        int count = 0;
        foreach (Member member in host.Core.Log.Members.Current)
        {
            count += IsFull(member) ? 0 : 1;
        }

        return count >= Quorum.Of(host.Core.Log.Members.Current.Length);
    }

    private bool IsAnyOtherFull()
    {
        for (int member = 0; member < places.Count; member++)
        {
            if (node.ReportOf(member).IsFull)
            {
                return true;
            }
        }

        return false;
    }

    private bool IsUp(in Member member) => places.IndexOf(member.Node) is >= 0 and int place && node.IsUp(place);

    private bool IsFull(in Member member) =>
        member.Node == setup.Identity.Name ? Reason is not null : places.IndexOf(member.Node) is >= 0 and int place && node.ReportOf(place).IsFull;

    private void Note(string? reason)
    {
        if (reason is null)
        {
            NodeLog.DiskHasSpace(setup.Logger, setup.Identity.Name);
        }
        else
        {
            NodeLog.DiskFull(setup.Logger, setup.Identity.Name, reason);
        }
    }
}
