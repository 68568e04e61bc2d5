using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Timers;

/// <summary>
/// Proposes a timer once the log time has reached it. The log decides whether it still runs, so a new leader may propose it again.
/// </summary>
internal sealed class TimerJob(Replica replica, Applier applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    /// <summary>Many timers that are due at one instant must not hold up all callers.</summary>
    public const int MostAtOnce = 1_024;

    private readonly OutboxThrottle _throttle = new(applier, options);
    private Slot _proposedThrough;

    public override bool IsDue(in Moment now) => replica.IsLeader && applier.Timers.NextDue <= proposer.LogTimeAt(now) && !applier.IsClosed
        && !options.IsDeleting(applier.Description.Group.Value);

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (!IsDue(now) || !_throttle.Admits(now.MonotonicMs) || proposer.IsUnderWay(_proposedThrough))
        {
            return;
        }

        // The timers of a locked key stay, because the transaction may forget the key.
        IEnumerable<TimerId> due = applier.Timers.DueAt(proposer.LogTimeAt(now))
            .Where(id => !applier.Transactions.IsLocked(applier.Timers.Find(id)!.Key));
        foreach (TimerId timer in due.Take(MostAtOnce))
        {
            _proposedThrough = proposer.AddDue(LogEntry.FireTimer(timer, proposer.Self), now, outputs);
        }
    }
}
