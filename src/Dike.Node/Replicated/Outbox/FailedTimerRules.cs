namespace Dike.Node.Replicated;

/// <summary>
/// Bounds the dead letters of timers. A program may let its timers throw as a matter of course, and must not fill up with them.
/// The limits are constants, because they are applied.
/// </summary>
internal static class FailedTimerRules
{
    public const int MaxBytes = 4 << 20;

    /// <summary>One schedule that always fails must not push out the dead letters of all others.</summary>
    public const int MaxOfOneCall = 32;

    /// <summary>Drops the oldest failed timers until another fits.</summary>
    public static void MakeRoom(OutboxItem timer, OutboxTable table)
    {
        if (Find(timer, table) is { Length: >= MaxOfOneCall } same)
        {
            table.Drop(same[0]);
        }

        while (table.DeadLetters.TimerBytes > Math.Max(0, MaxBytes - timer.Bytes))
        {
            table.Drop(table.DeadLetters.All.First(item => item.IsTimer));
        }
    }

    /// <summary>A cancelled timer must not run, not even by an operator's retry.</summary>
    public static void Cancel(HeldCommand call, OutboxTable table, CallEquality calls)
    {
        if (table.DeadLetters.TimerBytes + table.Inbox.TimerBytes > 0)
        {
            Array.ForEach(Array.FindAll(table.OwnedBy(call.Key), item => item.IsTimer && calls.AreEqual(item, call)), table.Drop);
        }
    }

    private static OutboxItem[] Find(HeldCommand call, OutboxTable table) =>
        Array.FindAll(table.OwnedBy(call.Key), item => item.IsTimer && item.IsSameCallAs(call));
}
