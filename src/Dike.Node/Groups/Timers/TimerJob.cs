using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups.Timers;

/// <summary>
/// Proposes a timer once the log time has reached it. The log decides whether it still runs, so a new leader may propose it again.
/// </summary>
internal sealed class TimerJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    /// <summary>Many timers that are due at one instant must not hold up all callers.</summary>
    public const int MostAtOnce = 1_024;

    private readonly OutboxThrottle _throttle = new(applier, options);
    private Slot _proposedThrough;
    private (PendingTimer? Schedule, long At) _unplanned;

    public override bool IsDue(in Moment now) => replica.IsLeader && applier.Timers.NextDue <= proposer.LogTimeAt(now) && !applier.IsClosed
        && !options.IsDeleting(applier.Description.Group.Value);

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (!IsDue(now) || !_throttle.Admits(now.MonotonicMs) || proposer.IsUnderWay(_proposedThrough))
        {
            return;
        }

        // The timers of a locked key stay, because the transaction may forget the key.
        long time = proposer.LogTimeAt(now);
        IEnumerable<PendingTimer> due = applier.Timers.DueAt(time).Select(id => applier.Timers.Find(id)!)
            .Where(timer => !applier.Transactions.IsLocked(timer.Key));
        PendingTimer[] chosen = [.. due.Take(MostAtOnce)];
        foreach (PendingTimer timer in chosen)
        {
            LogEntry entry = timer.PlansAfter == 0 ? LogEntry.FireTimer(timer.Id, proposer.Self) : Plan(timer, proposer.LogTimeAt(now));
            _proposedThrough = proposer.AddDue(entry, now, outputs);
        }
    }

    public override string? FindWarning(long utcTicks) => _unplanned is ({ } timer, long at) && utcTicks - at < 2 * PlanSchedule.RetryTicks
        ? $"The schedule {applier.Contract.Find(timer.Method)?.Name} of key '{ErrorText.ShortKey(timer.Key)}' waits, because "
            + timer.Every!.DescribeStop()
        : null;

    private LogEntry Plan(PendingTimer schedule, long logTime)
    {
        long? next = schedule.Every!.FindNext(schedule.PlansAfter);
        if (next is null || next <= schedule.PlansAfter)
        {
            _unplanned = (schedule, logTime);
        }

        return LogEntry.OfLeader(new PlanSchedule(schedule.Id, next ?? 0), proposer.Self);
    }
}
