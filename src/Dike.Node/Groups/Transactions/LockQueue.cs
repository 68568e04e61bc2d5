using Dike.Node.Replicated;

namespace Dike.Node.Groups.Transactions;

/// <summary>What a leader reads from the queue behind the locks.</summary>
internal static class LockQueue
{
    /// <summary>
    /// The waiters that may run. Those that lock nothing go first. The others keep their order: none passes a waiter that wants one of its keys.
    /// </summary>
    public static List<Waiter> Next(AppliedRing applier, long logTime)
    {
        TransactionTable table = applier.Transactions;
        List<Waiter> first = [], next = [];
        var claimed = new HashSet<string>(StringComparer.Ordinal);
        foreach (Waiter waiter in table.Waiters)
        {
            bool canRun = table.CanRun(waiter, logTime) && !IsHeldBack(waiter, applier, logTime);
            if (canRun && waiter.Message is null or { RunsLast: true })
            {
                first.Add(waiter);
            }
            else if (table.NeedsNoKey(waiter, logTime))
            {
                next.Add(waiter);
            }
            else if (waiter.Message is not null)
            {
                bool runs = canRun && !claimed.Overlaps(waiter.Keys.Select(table.PlaceOf));
                next.AddRange(runs ? [waiter] : []);

                // One within this group frees its keys in its own slot.
                claimed.UnionWith(runs && waiter.Message is BeginTransaction { Parts.Length: 1 } ? [] : waiter.Keys.Select(table.PlaceOf));
            }
        }

        return [.. first, .. next];
    }

    /// <summary>The attempts that transactions wait for. They took their locks out of order, so they may be part of a deadlock.</summary>
    public static IEnumerable<PreparedTransaction> BlockingAttempts(TransactionTable table) => table.Waiters
        .Where(waiter => waiter.Message is not null)
        .SelectMany(waiter => waiter.Keys, (_, key) => table.HolderOf(key))
        .OfType<PreparedTransaction>()
        .Where(holder => holder.Id.IsAttempt);

    /// <summary>Steps wait for the lock that they have met, and a part that would lock keys waits for the steps that have reserved them.</summary>
    private static bool IsHeldBack(Waiter waiter, AppliedRing applier, long logTime) =>
        applier.Commands.Waits.IsBlocked(WaitId.OfWaiter(waiter.Slot), logTime)
        || (waiter.Message is { } part && applier.Commands.Reservations.HoldsBack(part, logTime));
}
