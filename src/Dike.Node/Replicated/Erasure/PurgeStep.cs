using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From an operator: clears the replicated state of what keys that were erased in any group have left in this one.</summary>
internal sealed record PurgeStep(PurgeOrder Order) : SystemCommand(SystemCommandKind.Purge)
{
    public override bool IsCallable => true;

    public static PurgeStep? TryRead(ref WireReader reader) =>
        reader.Byte() == (byte)SystemCommandKind.Purge ? new(PurgeOrder.Read(ref reader)) : null;

    public override StoredResult Execute(in LogEntry entry, in SystemContext context)
    {
        RecordTable table = context.AppliedRing.Tables;
        ImmutableArray<ulong> page = [];
        switch (Order.Action)
        {
            case PurgeAction.List:
                page = [.. table.Erasures.After(Order.Tags.LastOrDefault()).Take(PurgeOrder.MaxTags).Select(note => note.Key)];
                break;
            case PurgeAction.Sweep when Sweep(table, context.AppliedRing.Description.Ring) is var (code, obstacle):
                return StoredResult.Rejected(context.At.Slot, code, obstacle);
            case PurgeAction.Release:
                table.Erasures.RemoveThrough(Order.Slot);
                Array.ForEach([.. Order.Tags], deletion => table.Erasures.Set(deletion, long.MaxValue));
                table.Sessions.Idempotency.DropOwnerIndex();
                break;
        }

        var answer = new PurgeOrder(Order.Action, context.At.Slot.Value, context.At.LogTime, page);
        return StoredResult.Done(context.At.Slot, Payloads.Encode(answer.Write));
    }

    public override bool Apply(in SystemContext context) => false;

    protected override void Write(WireWriter writer) => Order.Write(writer);

    private static bool IsUntagged(StoredResult result) => result is { Owner: KeyTag.Unknown, MayHoldData: true, IsDeferred: false };

    /// <returns>What is in the way, or null. The text is stored, so it names no key.</returns>
    private (string Code, string Text)? Sweep(RecordTable table, string ring)
    {
        HashSet<ulong> tags = [.. Order.Tags];
        ErasureRules.EraseResults(tags, table);
        OutboxTable outbox = table.Outbox;
        if (table.Sessions.Idempotency.OwnedBy(KeyTag.Unknown).Any(record => IsUntagged(record.Result))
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

        if (tags.Count > 0 && ProcedureErasures.HasDeadLetter(table))
        {
            return (PurgeOrder.RefusedCode, "A dead letter runs a procedure, so it may be for an erased key. "
                + "Retry or discard it; see 'dike outbox list'.");
        }

        if (table.Transactions.Prepared.Any(one => one.Slot.Value <= Order.Slot)
            || table.Transactions.Waiters.Any(one => one.Slot.Value <= Order.Slot))
        {
            return (PurgeOrder.WaitCode, "An earlier transaction has not ended; see 'dike transactions'.");
        }

        // A newer effect is that of a key which is in use again, and may never end.
        if (outbox.ToArray().Any(item => (item.Since <= Order.Time || item.IsOrphan || !item.IsOwned) && Concerns(item)))
        {
            return (PurgeOrder.WaitCode, "A message or effect of an erased key is pending; see 'dike outbox list'.");
        }

        if (outbox.ToArray().Any(item => item.Since <= Order.Time && HasDeletedPeer(item)))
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
