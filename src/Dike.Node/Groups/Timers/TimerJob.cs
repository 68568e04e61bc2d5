using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups.Timers;

/// <summary>
/// Proposes a timer once the log time has reached it. The log decides whether it still runs, so a new leader may propose it again.
/// </summary>
internal sealed class TimerJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    /// <summary>Many timers that are due at one instant must not hold up all callers.</summary>
    public const int MostAtOnce = 1_024;

    /// <summary>After a search that finds only held timers, the next one waits a millisecond for so many of them.</summary>
    private const int HeldPerMs = 20;

    private readonly OutboxThrottle _throttle = new(applier, options);
    private Slot _proposedThrough;
    private (PendingTimer? Schedule, long At) _unplanned;
    private (PendingTimer First, long SearchMs)? _held;

    /// <summary>The group logs the cluster's level before its next timer.</summary>
    private bool HasCappedLetters =>
        Math.Max(applier.Tables.Level, options.ClusterLevel()) is >= FeatureLevels.Background and < FeatureLevels.KeptTimers;

    public override bool IsDue(in Moment now) => replica.IsLeader && applier.Timers.NextDue <= proposer.LogTimeAt(now) && !applier.IsClosed
        && !options.IsDeleting(applier.Description.Group.Value);

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (!IsDue(now) || now.MonotonicMs < _held?.SearchMs || !_throttle.Admits(now.MonotonicMs) || proposer.IsUnderWay(_proposedThrough))
        {
            return;
        }

        // The timers of a locked key stay, because the transaction may forget the key.
        long time = proposer.LogTimeAt(now);
        IEnumerable<PendingTimer> due = applier.Timers.DueAt(time).Select(id => applier.Timers.Find(id)!)
            .Where(timer => !applier.Transactions.IsLocked(timer.Key) && !proposer.Signals.Holds(timer.Key, timer.Method, time));
        TimerHold? hold = HasCappedLetters ? new TimerHold(applier) : null;
        PendingTimer[] chosen = [.. (hold?.Choose(due) ?? due).Take(MostAtOnce)];
        _held = chosen.Length == 0 && hold?.FirstHeld is { } first ? (first, now.MonotonicMs + (hold.Held / HeldPerMs)) : null;
        foreach (PendingTimer timer in chosen)
        {
            LogEntry entry = timer.PlansAfter == 0 ? LogEntry.FireTimer(timer.Id, proposer.Self) : Plan(timer, proposer.LogTimeAt(now));
            _proposedThrough = proposer.AddDue(entry, now, outputs);
        }
    }

    public override string? FindWarning(long utcTicks) => DescribeHeld() ?? DescribeUnplanned(utcTicks);

    private string? DescribeHeld() => _held is { First: var timer } && applier.Timers.Find(timer.Id) is not null
        ? $"Timers of {applier.Contract.Find(timer.Method)?.Name} wait, because too many have failed, and a partition cannot keep more dead letters "
            + "of timers below feature level 8. Fix the cause. Then retry or discard those that 'dike outbox list --dead-letters' shows."
        : null;

    private string? DescribeUnplanned(long utcTicks) => _unplanned is ({ } timer, long at) && utcTicks - at < 2 * PlanSchedule.RetryTicks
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
