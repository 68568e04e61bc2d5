using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Applies a <see cref="PurgeStep"/>.</summary>
internal static class PurgeRules
{
    public static StoredResult Execute(PurgeOrder order, RecordTable table, string ring, in ApplyContext at)
    {
        ImmutableArray<ulong> page = [];
        switch (order.Action)
        {
            case PurgeAction.List:
                page = [.. table.Erasures.After(order.Tags.LastOrDefault()).Take(PurgeOrder.MaxTags).Select(note => note.Key)];
                break;
            case PurgeAction.Sweep when Sweep(order, table, ring) is var (code, obstacle):
                return StoredResult.Rejected(at.Slot, code, obstacle);
            case PurgeAction.Release:
                table.Erasures.RemoveThrough(order.Slot);
                Array.ForEach([.. order.Tags], deletion => table.Erasures.Set(deletion, long.MaxValue));
                table.Sessions.Idempotency.DropOwnerIndex();
                break;
        }

        var answer = new PurgeOrder(order.Action, at.Slot.Value, at.LogTime, page);
        return StoredResult.Done(at.Slot, Payloads.Encode(answer.Write));
    }

    private static bool IsUntagged(StoredResult result) => result is { Owner: KeyTag.Unknown, MayHoldData: true, IsDeferred: false };

    /// <returns>What is in the way, or null. The text is stored, so it names no key.</returns>
    private static (string Code, string Text)? Sweep(PurgeOrder order, RecordTable table, string ring)
    {
        HashSet<ulong> tags = [.. order.Tags];
        ErasureRules.EraseResults(tags, table);
        OutboxTable outbox = table.Outbox;
        if (table.Sessions.Idempotency.OwnedBy([KeyTag.Unknown], table.Type.Headroom).Any(record => IsUntagged(record.Result))
            || table.Sessions.Sorted().Any(session => session.Open.ToArray().Any(open => IsUntagged(open.Result))))
        {
            return (PurgeOrder.RefusedCode, "It has stored results from a backup or from before the upgrade, which do not say whose they are. "
                + "Wait until they have expired; see Dike:Limits:IdempotencyRetention.");
        }

        if (outbox.DeadLetters.All.Any(item => Concerns(item) || HasDeletedPeer(item)))
        {
            return (PurgeOrder.RefusedCode, "A dead letter is from or for an erased key or a deleted ring. "
                + "Retry or discard it; see 'dike outbox list'.");
        }

        if (tags.Count > 0 && ErasureRules.HasProcedureLetter(table))
        {
            return (PurgeOrder.RefusedCode, "A dead letter runs a procedure, so it may be for an erased key. "
                + "Retry or discard it; see 'dike outbox list'.");
        }

        if (table.Transactions.Prepared.Any(one => one.Slot.Value <= order.Slot)
            || table.Transactions.Waiters.Any(one => one.Slot.Value <= order.Slot))
        {
            return (PurgeOrder.WaitCode, "An earlier transaction has not ended; see 'dike transactions'.");
        }

        // A newer effect is that of a key which is in use again, and may never end.
        if (outbox.ToArray().Any(item => (item.Since <= order.Time || item.IsOrphan || !item.IsOwned) && Concerns(item)))
        {
            return (PurgeOrder.WaitCode, "A message or effect of an erased key is pending; see 'dike outbox list'.");
        }

        if (outbox.ToArray().Any(item => item.Since <= order.Time && HasDeletedPeer(item)))
        {
            return (PurgeOrder.WaitCode, "A message or request for a deleted ring is pending. Discard it; see 'dike outbox list'.");
        }

        return table.Events.Consumers.Any(one => one.StatesAfter is { } key && tags.Contains(KeyTag.Of(ring, key)))
            ? (PurgeOrder.WaitCode, "A consumer that reads the current states has stopped at an erased key; see 'dike consumers list'.")
            : null;

        bool HasDeletedPeer(OutboxItem item) => tags.Contains(KeyTag.OfRing(item.PeerRing));

        bool Concerns(OutboxItem item) => tags.Contains(KeyTag.Of(ring, item.Key)) || tags.Contains(KeyTag.Of(item.PeerRing, item.PeerKey));
    }
}
