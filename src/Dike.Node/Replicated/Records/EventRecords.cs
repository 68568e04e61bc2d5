using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="FeedHead"/>, if the group has used it.</summary>
internal sealed class FeedHeadRecord() : WholeKind<FeedHead>(SnapshotSection.FeedHead)
{
    public override BackupItemKind? InBackup => BackupItemKind.FeedHead;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        if (table.Events.Retained.Count > 0)
        {
            return false;
        }

        table.Events.Restore(Read(ref reader));
        return true;
    }

    protected override int Count(RecordTable table) => table.Events.IsUsed ? 1 : 0;

    protected override IEnumerable<FeedHead> All(RecordTable table) => table.Events.IsUsed ? [table.Events.Head] : [];

    protected override void Write(WireWriter writer, FeedHead record, bool hasMessages) => record.Write(writer);

    protected override FeedHead Read(ref WireReader reader) => FeedHead.Read(ref reader);

    protected override void Clear(RecordTable table) => table.Events.Restore(new FeedHead(0, 0, default, []));

    protected override void Add(RecordTable table, IEnumerable<FeedHead> records, Slot applied)
    {
        foreach (FeedHead head in records)
        {
            table.Events.Restore(head);
        }
    }
}

/// <summary>The events of the <see cref="EventLog"/>.</summary>
internal sealed class EventRecords() : TrackedKind<StoredEvent>(SnapshotSection.Events)
{
    public override BackupItemKind? InBackup => BackupItemKind.Event;

    protected override bool HasView => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        Add(table, [Read(ref reader)], slot);
        return true;
    }

    /// <summary>A trimmed event needs no removal, because the <see cref="FeedHead"/> of the set tells it.</summary>
    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Events.Retained.Noted = notes is null ? null : (one, isAdded) =>
    {
        if (isAdded)
        {
            Note(notes, one, isAdded: true);
        }
        else
        {
            notes.Forget(Section, IdOf(one));
        }
    };

    public override void End(ChangeTarget target)
    {
        EventLog log = target.Tables.Events;
        while (log.Retained.Count > 0 && log.Retained[0].Sequence <= log.Trimmed)
        {
            log.Retained.RemoveFirst();
        }

        target.Tables.Revision.Dropped.RemoveWhere(Section, id => id.First <= log.Trimmed);
        log.Retained = target.MissingEvents.Count == 0 ? log.Retained : log.Retained.MergedWith(target.MissingEvents);
    }

    protected override int Count(RecordTable table) => table.Events.Retained.Count;

    protected override IEnumerable<StoredEvent> All(RecordTable table) => table.Events.Retained.ToArray();

    /// <summary>No cursor outlives a restore, so a backup needs no places of erased events.</summary>
    protected override (IEnumerable<StoredEvent> Records, int Count) ForBackup(RecordTable table)
    {
        StoredEvent[] events = [.. table.Events.Retained.WithDeletionsAfter(0)];
        return (events, events.Length);
    }

    protected override void Write(WireWriter writer, StoredEvent record, bool hasMessages) => record.Write(writer);

    protected override StoredEvent Read(ref WireReader reader) => StoredEvent.Read(ref reader);

    protected override void Add(RecordTable table, IEnumerable<StoredEvent> records, Slot applied)
    {
        EventLog log = table.Events;
        foreach (StoredEvent one in records)
        {
            bool fits = Fits(table, one, applied) && !log.Retained.HasAfter(one.Sequence - 1);
            log.Retained.Add(fits ? one : throw new InvalidFrameException($"the event {one.Sequence} is out of order"));
        }
    }

    protected override RecordId IdOf(StoredEvent record) => new(record.Sequence);

    protected override bool Fits(RecordTable table, StoredEvent record, Slot applied) =>
        record.Sequence > table.Events.Trimmed && record.Sequence <= table.Events.Last;

    protected override bool Migrate(ChangeTarget target, ref StoredEvent record) => target.Calls?.Events.TryMigrate(ref record) ?? true;

    /// <summary>An erasure makes a place of an event that a migration has dropped, or that a split has given to another child.</summary>
    protected override void Put(ChangeTarget target, StoredEvent record)
    {
        if (target.Tables.Events.Retained.TryPut(record))
        {
            return;
        }

        bool isNext = target.MissingEvents is not [.., var last] || last.Sequence < record.Sequence;
        target.MissingEvents.Add(isNext ? record : throw new InvalidFrameException($"the event {record.Sequence} is out of order"));
    }

    /// <summary>Events leave only at the front. One that a migration drops was dropped before too, because it never changes.</summary>
    protected override void Remove(RecordTable table, RecordId id)
    {
    }
}
