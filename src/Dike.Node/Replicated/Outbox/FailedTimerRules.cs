using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Says which failed timers stay as dead letters. The limits are constants, because they are applied.</summary>
internal static class FailedTimerRules
{
    /// <summary>What all failed timers of a group may take below <see cref="Dike.Wire.FeatureLevels.KeptTimers"/>.</summary>
    public const int MaxBytes = 4 << 20;

    /// <summary>A schedule that always fails must not fill the outbox.</summary>
    public const int MaxOfOneCall = 32;

    /// <summary>Whether a schedule's failed run merges into its call's dead letters. It replaces none, as one may be a plain timer.</summary>
    public static bool Merges(HeldCommand run, OutboxTable table) =>
        table.KeepsTimers && Find(run, table).Count(item => item.Failure is not null) >= MaxOfOneCall;

    /// <summary>Drops the oldest failed timers until another fits. This is the rule below <see cref="Dike.Wire.FeatureLevels.KeptTimers"/>.</summary>
    public static void MakeRoom(OutboxItem timer, OutboxTable table)
    {
        Invariant.Require(!table.KeepsTimers, $"a failed timer is dropped for one of key '{timer.Key}'");
        if (Find(timer, table) is { Length: >= MaxOfOneCall } same)
        {
            table.Drop(same[0]);
        }

        while (table.DeadLetters.TimerBytes > Math.Max(0, MaxBytes - timer.Bytes))
        {
            table.Drop(table.DeadLetters.All.First(item => item.Kind == WorkKind.FailedTimer));
        }
    }

    /// <summary>A cancelled timer must not run, not even by an operator's retry.</summary>
    public static void Cancel(HeldCommand call, OutboxTable table, CallEquality calls)
    {
        if (table.DeadLetters.TimerBytes + table.Inbox.TimerBytes > 0)
        {
            OutboxItem[] cancelled = Array.FindAll(table.OwnedBy(call.Key), item => item.Kind == WorkKind.FailedTimer && calls.AreEqual(item, call));
            Array.ForEach(cancelled, table.Drop);
        }
    }

    private static OutboxItem[] Find(HeldCommand call, OutboxTable table) =>
        Array.FindAll(table.OwnedBy(call.Key), item => item.Kind == WorkKind.FailedTimer && item.IsSameCallAs(call));
}
