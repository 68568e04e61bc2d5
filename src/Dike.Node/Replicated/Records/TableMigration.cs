using Dike.Migration;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Checks and converts the pending calls in the tables that another build has stored.</summary>
internal static class TableMigration
{
    /// <summary>Contracts list an effect as a command, so no conversion notices that one has become the other.</summary>
    /// <exception cref="MigrationException">That happened to the method of a pending call.</exception>
    public static void RequireKinds(RecordTable table)
    {
        Array.ForEach(table.Outbox.ToArray(), item => RequireKind(item, table));
        Array.ForEach([.. table.Timers.Methods], method => RequireKind(method, isEffect: false, table.Type));
        RequireKinds(table.Transactions, table);
    }

    /// <inheritdoc cref="RequireKinds(RecordTable)"/>
    public static void RequireKinds(TransactionTable transactions, RecordTable table)
    {
        CommandOutput[] prepared = [.. transactions.Prepared.Select(one => one.Effects?.Output ?? CommandOutput.None)];
        Array.ForEach([.. prepared.SelectMany(output => output.Drafts, (_, draft) => draft.Item)], item => RequireKind(item, table));
        foreach (uint method in prepared.SelectMany(output => output.Timers, (_, timer) => timer.Method)
            .Concat(transactions.Waiters.Select(waiter => waiter.Method)))
        {
            RequireKind(method, isEffect: false, table.Type);
        }
    }

    /// <inheritdoc cref="RequireKinds(RecordTable)"/>
    public static void RequireKind(OutboxItem item, RecordTable table)
    {
        if (item.Kind != WorkKind.Message && (item.Kind != WorkKind.FailedTimer || table.Outbox.KeepsTimers))
        {
            RequireKind(item.Method, item.Kind is WorkKind.Effect or WorkKind.Event or WorkKind.ParkedEvent, table.Type);
        }
    }

    /// <inheritdoc cref="RequireKinds(RecordTable)"/>
    public static void RequireKind(uint tag, bool isEffect, MachineType type)
    {
        if (type.Contract.Find(tag) is { } method && method.IsEffect != isEffect)
        {
            throw new MigrationException(type.Schema.RefuseOtherKind(method.Name, isEffect));
        }
    }

    /// <summary>Drops what only the stored form of the records needed. It follows the last migrated record.</summary>
    public static void End(RecordTable table)
    {
        table.Layouts.Prune();
        if (table.Outbox.Messages.Count == 0)
        {
            table.Outbox.Head.Signatures.Clear();
        }
    }

    /// <summary>Converts a table that was loaded from the stored build's records. Call it once.</summary>
    /// <exception cref="MigrationException">A pending call cannot run on this build. The table is unchanged.</exception>
    public static void Migrate(this CallMigration calls, RecordTable table)
    {
        (bool IsKept, PendingTimer Timer)[] timers = [.. table.Timers.All.Select(timer => (calls.TryMigrate(ref timer), timer))];
        (bool IsKept, OutboxItem Item)[] items = [.. table.Outbox.ToArray().Select(item => (calls.TryMigrate(ref item, table.Outbox), item))];
        (bool IsKept, StoredEvent Event)[] events = [.. table.Events.Retained.ToArray().Select(one => (calls.Events.TryMigrate(ref one), one))];
        LayoutMarks marks = calls.MigrateTransactions(table.Transactions, table.Layouts);
        foreach ((bool isKept, PendingTimer timer) in timers)
        {
            table.Timers.Take(timer.Id, timer.Id.Due);
            Keep(isKept, timer, table.Timers.Add, SnapshotSection.Timers, RecordId.Of(timer.Id));
        }

        Array.ForEach(Array.FindAll(items, one => !one.IsKept), one => table.Outbox.Discard(one.Item.Sequence));
        Array.ForEach(items, one => Keep(one.IsKept, one.Item, table.Outbox.Put, SnapshotSection.Outbox, new(one.Item.Sequence)));
        EventQueue retained = table.Events.Retained = new EventQueue();
        Array.ForEach(events, one => Keep(one.IsKept, one.Event, kept => retained.Add(kept), SnapshotSection.Events, new(one.Event.Sequence)));
        table.Sessions.ReplaceResults(marks.Mark);
        foreach (IdempotencyRecord record in table.Sessions.Idempotency.All)
        {
            table.Sessions.Idempotency.Put(marks.Mark(record));
        }

        End(table);

        void Keep<T>(bool isKept, T record, Action<T> add, SnapshotSection kind, RecordId id)
        {
            if (isKept)
            {
                add(record);
            }
            else
            {
                table.Revision.Dropped.Add(kind, id);
            }
        }
    }
}
