using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="FeedHead"/>, if the group has used it.</summary>
internal sealed class FeedHeadRecord() : RecordKind<FeedHead>(SnapshotSection.FeedHead)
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

    protected override void Add(RecordTable table, IEnumerable<FeedHead> records, Slot applied)
    {
        foreach (FeedHead head in records)
        {
            table.Events.Restore(head);
        }
    }
}

/// <summary>The events of the <see cref="EventLog"/>.</summary>
internal sealed class EventRecords() : RecordKind<StoredEvent>(SnapshotSection.Events)
{
    public override BackupItemKind? InBackup => BackupItemKind.Event;

    protected override bool HasView => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        Add(table, [Read(ref reader)], slot);
        return true;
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
            bool fits = one.Sequence > log.Trimmed && one.Sequence <= log.Last && !log.Retained.HasAfter(one.Sequence - 1);
            log.Retained.Add(fits ? one : throw new InvalidFrameException($"the event {one.Sequence} is out of order"));
        }
    }
}
