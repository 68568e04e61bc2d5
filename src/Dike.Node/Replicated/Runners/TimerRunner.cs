using System.Globalization;
using Dike.Paxos;
using Dike.Uniqueness;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Applies a <see cref="LogEntryKind.FireTimer"/> entry. It may be decided twice or late, and then changes nothing.</summary>
internal static class TimerRunner
{
    public static void Fire(in LogEntry entry, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        Slot slot = context.At.Slot;
        if (applier.Expiry is { } expiry && applier.Timers.Find(entry.Timer) is { } named && named.Method != expiry.Method)
        {
            // This drops the timer if its key expired before it was due.
            ExpiryRunner.Expire(named.Key, entry.Holder, context);
        }

        if ((applier.Timers.Find(entry.Timer) is { } due && (due.PlansAfter > 0 || applier.Transactions.IsLocked(due.Key)))
            || applier.Timers.Take(entry.Timer, applier.LogTime) is not { } timer)
        {
            applier.Chain.Advance(slot, entry.Kind, 0);
            return;
        }

        if (timer.Method == applier.Expiry?.Method && applier.Expiry.FindPostponement(timer.Key, applier.LogTime) is { } until)
        {
            applier.Timers.Add(timer with { Id = new TimerId(until, slot, 0) });
            applier.Chain.Advance(slot, entry.Kind, until);
            return;
        }

        // The next run is set first, so that this one can cancel it, and cannot end it by failing.
        if (timer.Every is not null)
        {
            applier.Timers.Add(timer.Repeated(applier.LogTime) with { IdOrigin = timer.IdOrigin ?? Adopt(context) });
        }

        applier.Log.Trail.NoteHeld(slot, timer.Method, timer.Key);
        StoredResult result = applier.Commands.Execute(timer, entry.Holder, context);
        if (result.AwaitsLevel)
        {
            var later = new TimerId(applier.LogTime + TimeSpan.TicksPerSecond, slot, 0);
            applier.Timers.Add(timer with { Id = later, Every = null, IdOrigin = timer.OriginOfRun() });
        }
        else if (LocalCommits.KeepsItem(result))
        {
            applier.Outbox.Append(ItemOf(timer, context));
            LocalCommits.Attach(timer.Key, applier.Outbox.Head.LastSequence, applier.Transactions);
        }
        else if (WorkflowRefusals.Concerns(timer.Method, timer.Key, result, context.IsRejectedByHandler, applier.Tables)
            || HasMetTakenValue(result, context))
        {
            InboxRunner.End(ItemOf(timer, context), result, applier.Holds(entry.Holder), context);
        }
        else if (!result.KeepsChanges)
        {
            Fail(timer, result, applier.Holds(entry.Holder), context);
        }
    }

    /// <summary>Whether it runs again after a failure: a schedule does, and so does a key's expiry.</summary>
    private static bool Repeats(PendingTimer timer, AppliedRing applier) => timer.Every is not null || timer.Method == applier.Expiry?.Method;

    /// <summary>That is no decision of the machine, so it leaves a dead letter, as it does where a leader claims the value.</summary>
    private static bool HasMetTakenValue(StoredResult result, in SystemContext context) =>
        result is { Status: CallStatus.Rejected, Code: UniqueContract.TakenCode } && !context.IsRejectedByHandler;

    /// <summary>An origin for a schedule from before its level, which may run for years. No command has a negative index.</summary>
    private static IdSecret? Adopt(in SystemContext context) => context.AppliedRing.Tables.Level >= FeatureLevels.Origins
        ? context.At.Header.Secret?.FreshOrigin(context.At.Header.Seed, -context.At.Slot.Value)
        : null;

    private static OutboxItem ItemOf(PendingTimer timer, in SystemContext context) =>
        new(WorkKind.FailedTimer, timer.Key, timer.Method, timer.Arguments)
        {
            Source = ((ulong)context.AppliedRing.Description.Group.Value ^ context.At.Header.TimerSalt, context.At.Slot.Value),
            TimerDue = context.AppliedRing.Tables.Level >= FeatureLevels.CarriedTimes ? timer.Id.Due : null,
            IdOrigin = timer.OriginOfRun(),
        };

    /// <summary>Whether a rule of the group has rejected the timer's command, and neither its code nor an operator's skip.</summary>
    private static bool IsRejectedByGroup(PendingTimer timer, StoredResult result, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        Slot slot = context.At.Slot;
        if (result.Status != CallStatus.Rejected || applier.Tables.Level < FeatureLevels.OwedWork)
        {
            return false;
        }

        if (applier.Skipped.Contains(slot))
        {
            return applier.Skipped.IsUnfinished(slot);
        }

        return applier.Contract.FindProcedure(timer.Method) is null
            ? !context.IsRejectedByHandler
            : applier.Commands.Procedures.RefusalAt(slot.Value) is { IsByHandler: false };
    }

    /// <summary>A handler's rejection is the machine's own decision, so it leaves no dead letter.</summary>
    private static void Fail(PendingTimer timer, StoredResult result, bool isHolder, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        string reason = $"{result.Status}: {result.Code}: {result.LocalMessage ?? result.Message}";
        bool hasThrown = result.Status == CallStatus.Failed && applier.Tables.Level >= FeatureLevels.Background;
        bool isKept = hasThrown || IsRejectedByGroup(timer, result, context);
        bool merges = isKept && Repeats(timer, applier) && FailedTimerRules.Merges(timer, applier.Outbox);
        if (isKept && !merges)
        {
            int before = applier.Outbox.DeadLetters.Count;
            applier.Outbox.AddDeadLetter(ItemOf(timer, context), ProcedureErasures.TextOfLetter(reason, result, timer, applier));
            Invariant.Require(!applier.Outbox.KeepsTimers || applier.Outbox.DeadLetters.Count == before + 1, $"{timer.Id} displaces a dead letter");
        }

        if (isHolder)
        {
            string command = applier.Contract.Find(timer.Method)?.Name ?? timer.Method.ToString("x8", CultureInfo.InvariantCulture);
            string fate = merges ? $"It repeats, and has {FailedTimerRules.MaxOfOneCall} dead letters already, so this run gets none. "
                : isKept ? "It is a dead letter; see 'dike outbox list'. "
                : "";
            context.Outputs.FailedTimers.Add(new FailedTimer(command, timer.Key, context.At.Slot, fate + reason));
        }
    }
}
