using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// What an operator or the journal may order of one replica, and why it cannot be done where it cannot. An order that is taken has begun, and no more; what comes of it shows in the group.
/// Called by the <see cref="LogCore"/>.
/// </summary>
internal sealed class GroupOrders(
    Replica replica, GroupMembers members, ApplyLoop loop, Leadership leadership, Progress progress, GroupSnapshots snapshots)
{
    /// <summary>What is known here of a slot.</summary>
    public SlotView See(Slot slot) =>
        SlotView.Of(replica, loop, slot) with { IsPolled = progress.Skips.IsOpen(slot), Refusal = progress.Skips.RefusalOf(slot) };

    /// <summary>Has a quarantined slot count as rejected on all replicas. At the leader or, if there is none, at any replica.</summary>
    public string? Skip(Slot slot, GroupOutputs outputs) => !leadership.IsLeader && leadership.LeaderNode is { } leader
        ? $"This replica does not lead; ask {leader}."
        : progress.Skips.Begin(slot, LogEntryKind.SkipSlot, outputs);

    /// <summary>Tries a slot again that is in quarantine here: the operator knows that something else has killed the process.</summary>
    public string? Retry(Slot slot, GroupOutputs outputs) =>
        loop.Retry(slot, outputs) ? null : $"Slot {slot} is not in quarantine here{(loop.Quarantined == Slot.None ? "" : $", slot {loop.Quarantined} is")}.";

    /// <summary>Takes a snapshot of what is applied, although none is due: the log is cut behind it once it is durable.</summary>
    /// <param name="isForced">Whether it is taken at once, here alone, and also if another replica is being brought up to date with the log. Otherwise see <see cref="SnapshotDemand"/>.</param>
    /// <param name="outputs">What is to be done.</param>
    /// <returns>Why that is not possible now, or null: it has begun.</returns>
    public string? TakeSnapshot(bool isForced, GroupOutputs outputs)
    {
        if (progress.Deploy.IsWaiting)
        {
            progress.Deploy.Refresh();
            return null;
        }

        return isForced ? snapshots.TakeNow(outputs) : progress.Move.Demand.Ask(outputs);
    }

    /// <summary>What a group without a leader would lose if it went on with the members that are there.</summary>
    public Standstill SeeStandstill()
    {
        string[] missing = [.. members.Current.Where(member => !leadership.IsUp(member.Id)).Select(member => member.Node)];
        int there = members.Current.Length - missing.Length;
        string? obstacle = members.Role != ReplicaRole.Voter ? "This replica is no member."
            : there < Quorum.Of(members.Current.Length) ? $"Only {there} of {members.Current.Length} members are there, a majority must be. If it is gone for good, run 'dike recover-partition'."
            : leadership.LeaderNode is { } leader ? $"Node '{leader}' leads the group."
            : missing.Length == 0 ? "All members are there, the group is about to elect a leader."
            : null;
        return new Standstill(replica.Last, replica.Decided, missing, obstacle);
    }

    /// <summary>Has the group go on without the members that are not there, if the log still ends where it did when the operator looked.</summary>
    public string? GoOn(Slot last, GroupOutputs outputs)
    {
        if ((SeeStandstill().Obstacle ?? (replica.Last == last ? null : $"The log ends at slot {replica.Last} here, not at {last}.")) is { } refusal)
        {
            return refusal;
        }

        replica.GoOn(outputs.Paxos);
        return null;
    }

    public ReplicaPosition SeePosition(AppliedRing ring)
    {
        Ballot accepted = replica.Checkpoint(0).State.Accepted;
        return new ReplicaPosition
        {
            Node = members.Here.Node,
            Id = members.Here.Id.Value,
            Configuration = members.Configuration.Value,
            Members = [.. members.Current.Select(member => member.Node)],
            IsVoter = members.Role == ReplicaRole.Voter,
            IsSound = replica.IsWhole,
            MayLackEntries = replica.IsInDoubt || replica.IsChangingMembers,
            Ballot = accepted.Number,
            BallotRank = ((long)accepted.Priority << 32) | accepted.Owner.Value,
            Decided = replica.Decided.Value,
            Last = replica.Last.Value,
            HasOneState = ring.Contract.Scope == StateScope.Partition,
        };
    }

    /// <inheritdoc cref="Replica.StandFirst"/>
    public string? StandFirst(GroupOutputs outputs)
    {
        replica.StandFirst(outputs.Paxos);
        return null;
    }

    /// <inheritdoc cref="Replica.ForceAlone"/>
    public string? ForceAlone(ConfigurationId configuration, GroupOutputs outputs)
    {
        if (replica.Configuration.CompareTo(configuration) < 0 && replica.IsWhole)
        {
            replica.ForceAlone(configuration, outputs.Paxos);
        }

        return null;
    }

    /// <summary>A member's data directory is lost, and known to be: nobody waits for it any more.</summary>
    public string? GiveUp(ReplicaId member, GroupOutputs outputs)
    {
        replica.GiveUp(member, outputs.Paxos);
        progress.Skips.GiveUp(member);
        return null;
    }

    /// <summary>Hands leadership over to the replica on a node, or to the best follower if that is null.</summary>
    public string? Transfer(string? node, GroupOutputs outputs)
    {
        Member to = members.Current.FirstOrDefault(member => member.Node == node);
        return node is not null && to.Id == ReplicaId.None ? $"node '{node}' has no replica of this group" : replica.Transfer(to.Id, outputs.Paxos);
    }
}

/// <summary>The orders that a node gives by itself, too.</summary>
internal static class CommonOrders
{
    /// <inheritdoc cref="GroupOrders.TakeSnapshot"/>
    public static string? TakeSnapshot(this RingCore core, bool isForced, Moment now, GroupOutputs outputs) =>
        core.Log.Obey(static (orders, forced, does) => orders.TakeSnapshot(forced, does), isForced, now, outputs);

    /// <inheritdoc cref="GroupOrders.Transfer"/>
    public static string? Transfer(this RingCore core, string? node, Moment now, GroupOutputs outputs) =>
        core.Log.Obey(static (orders, to, does) => orders.Transfer(to, does), node, now, outputs);
}
