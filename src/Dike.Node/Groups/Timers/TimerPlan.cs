using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Timers;

/// <summary>
/// When a leader has timers run: as soon as the log time of what it proposes has reached them. Only proposes; whether a timer still runs is up to the log, so a new leader may propose
/// again what its predecessor's log already holds. Owned by the <see cref="Proposer"/>.
/// </summary>
internal sealed class TimerPlan(Replica replica, Applier applier)
{
    /// <summary>How many are proposed at a time: many that are due at one instant must not hold up everybody else until all have run.</summary>
    public const int MostAtOnce = 1_024;

    private Ballot _epoch;
    private Slot _proposedThrough;

    /// <summary>Whether this replica leads and a timer is due in an entry of <paramref name="logTime"/>.</summary>
    public bool IsDue(long logTime) => replica.IsLeader && applier.Timers.NextDue <= logTime && !applier.IsClosed;

    /// <summary>The timers to be run by entries of <paramref name="logTime"/>. Those of a locked key stay where they are: the transaction may forget it.</summary>
    public IReadOnlyList<TimerId> Next(long logTime)
    {
        // Until what was proposed is applied, the table does not show what is left to be done.
        bool isUnderWay = _proposedThrough > applier.Applied && _epoch == replica.Promised;
        return isUnderWay || !IsDue(logTime) ? [] : [.. applier.Timers.DueAt(logTime).Where(id => !applier.Transactions.IsLocked(applier.Timers.Find(id)!.Key)).Take(MostAtOnce)];
    }

    /// <summary>Entries that run timers have got slots, the last of them this one.</summary>
    public void Proposed(Slot through)
    {
        Invariant.Require(replica.IsLeader && through > applier.Applied, $"proposed through {through}, applied {applier.Applied}");
        (_epoch, _proposedThrough) = (replica.Promised, through);
    }
}
