using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Who leads, as a group's callers need to know it: whether this replica does and in which ballot, where to send a caller otherwise, and whether this replica has
/// caught up with a leader since it started. Called by the <see cref="LogCore"/> after every step of the replica.
/// </summary>
internal sealed class Leadership(Replica replica, GroupMembers members)
{
    private readonly PeerLiveness _peers = new(members);

    // The ballot in which this replica leads, as of the last step. Commands that got their slot in another one may be decided or dropped by others.
    private Ballot? _epoch;

    // The slot at which this replica will have caught up with a leader for the first time since it started; null until a leader is known.
    private Slot? _caughtUpAt;

    // The end of the log when the epoch began.
    private Slot _inherited;

    public bool IsLeader => replica.IsLeader;

    /// <summary>Why this replica serves nobody although it takes part in the group, or null: it does not apply what is decided.</summary>
    public string? StoppedReason { get; set; }

    /// <summary>Whether that reason lasts until an operator acts.</summary>
    public bool NeedsOperator { get; set; }

    /// <summary>The node believed to lead, or null. A leader that cannot be reached from here is none for the callers of this node.</summary>
    public string? LeaderNode => _peers.IsUp(replica.Leader) ? _peers.NodeOf(replica.Leader) : null;

    /// <summary>
    /// Whether what is submitted here can be decided here as far as this replica knows: it leads and reaches a quorum. A leader without one keeps its ballot, but
    /// a command that got a slot from it would wait for an end that nobody can tell.
    /// </summary>
    public bool CanServe => replica.IsLeader && _peers.HasQuorum && StoppedReason is null;

    /// <summary>Whether this replica reaches a leader and a majority of the members.</summary>
    public bool HasQuorum => _peers.IsUp(replica.Leader) && _peers.HasQuorum;

    /// <summary>Whether this replica leads without reaching a quorum: the other members may have elected a new leader.</summary>
    public bool IsCutOff => replica.IsLeader && !_peers.HasQuorum;

    /// <summary>
    /// Whether the applied state includes all that was decided at some moment after this replica started. One that is no member any more has nobody who keeps it up to date:
    /// its state would grow old without end, and it serves nobody.
    /// </summary>
    public bool HasCaughtUp(Slot applied) => StoppedReason is null && members.Role == ReplicaRole.Voter && HasPassedStart(applied);

    /// <summary>Whether a slot is at or after all that was in the leader's log at some moment after this replica started.</summary>
    public bool HasPassedStart(Slot slot) => _caughtUpAt <= slot;

    /// <summary>Whether this replica leads, and has applied all that earlier leaders have left in its log.</summary>
    public bool HasAppliedInherited(Slot applied) => _epoch is not null && !HasChanged && _inherited <= applied;

    /// <returns>Whether the peer has just come.</returns>
    public bool OnPeerChanged(ReplicaId peer, bool isUp) => _peers.Set(peer, isUp);

    /// <summary>Whether a replica can be reached; this one always.</summary>
    public bool IsUp(ReplicaId peer) => _peers.IsUp(peer);

    /// <summary>Takes note of what a message has brought about.</summary>
    public void OnReceived(Effects effects)
    {
        if (effects.Synchronised > Slot.None)
        {
            NoteLeadersLog(effects.Synchronised);
        }
    }

    /// <summary>Whether an epoch in which this replica leads has begun or ended since the last call of <see cref="EndsEpoch"/>.</summary>
    public bool HasChanged => Epoch != _epoch;

    private Ballot? Epoch => replica.IsLeader ? replica.Promised : null;

    /// <summary>Compares the replica's role with that of the last call.</summary>
    /// <returns>True if an epoch in which this replica led is over, even if it leads again.</returns>
    public bool EndsEpoch()
    {
        Ballot? epoch = Epoch;
        bool ends = _epoch is not null && epoch != _epoch;
        Invariant.Require(epoch is null || epoch.Value.Owner == members.Here.Id, $"leads in {epoch}");
        if (epoch != _epoch)
        {
            _inherited = replica.Last;
        }

        _epoch = epoch;
        if (epoch is not null)
        {
            NoteLeadersLog(replica.Last);
        }

        return ends;
    }

    /// <summary>Whether a process that computes a value is, or was, one of this node.</summary>
    public bool IsHere(Holder holder) => holder.Incarnation == members.Here.Incarnation;

    /// <summary>
    /// The node of the process that computes a value, or null if that is this node or is gone. It may have been started again since, which is not known here: then it says so itself.
    /// </summary>
    public string? NodeOf(Holder holder)
    {
        foreach (Member member in members.Current)
        {
            if (member.Incarnation == holder.Incarnation && member.Id != members.Here.Id && _peers.IsUp(member.Id))
            {
                return member.Node;
            }
        }

        return null;
    }

    /// <summary>The node of a follower without whose votes this leader still has a quorum, or null. It is the same while the same are up.</summary>
    public string? FindSpareFollower()
    {
        Member[] up = [.. members.Current.Where(member => member.Id != members.Here.Id && _peers.IsUp(member.Id))];
        return CanServe && up.Length >= Quorum.Of(members.Current.Length) ? up[^1].Node : null;
    }

    /// <summary>The answer of a replica that cannot serve: who leads, or what is known of the members.</summary>
    public CallResult Elsewhere(CallTicket ticket)
    {
        if (!IsLeader && LeaderNode is { } leader)
        {
            return Answer.NotLeader(ticket, leader);
        }

        string reason = StoppedReason ?? (IsLeader ? "This node leads the group but reaches no quorum" : "No leader is known");
        return Answer.NoQuorum(ticket, $"{reason}. Members: {_peers.Describe()}.") with { Code = NeedsOperator ? CallResult.HaltedCode : "" };
    }

    /// <summary>The next leader may drop the undecided end of a log, and an idle group would never reach that slot again.</summary>
    private void NoteLeadersLog(Slot last) => _caughtUpAt = _caughtUpAt < last ? _caughtUpAt : last;
}
