using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="OutboxHead"/>, if the group has used it.</summary>
internal sealed class OutboxHeadRecord() : WholeKind<OutboxHead>(SnapshotSection.OutboxHead)
{
    public override BackupItemKind? InBackup => BackupItemKind.OutboxHead;

    protected override bool HasMessages => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        if (table.Outbox.Count > 0)
        {
            return false;
        }

        // Rings that were not restored have marks from after the backup, which must not hide new messages. Pending ones keep their id.
        table.Outbox.Head = Read(ref reader);
        table.Outbox.Head.Id = 0;
        return true;
    }

    protected override int Count(RecordTable table) => table.Outbox.Head.IsUsed ? 1 : 0;

    protected override IEnumerable<OutboxHead> All(RecordTable table) => table.Outbox.Head.IsUsed ? [table.Outbox.Head] : [];

    // A copy, because a backup encodes it after the marks have moved on.
    protected override (IEnumerable<OutboxHead> Records, int Count) ForBackup(RecordTable table) =>
        ([.. All(table).Select(head => Payloads.Decode(Payloads.Encode(writer => head.Write(writer)), OutboxHead.Read))], Count(table));

    protected override void Write(WireWriter writer, OutboxHead record, bool hasMessages) => record.Write(writer, hasMessages);

    /// <summary>Backups have no chains, because their format 3 has no place for them. The record is a copy.</summary>
    protected override string WriteItem(WireWriter writer, OutboxHead record)
    {
        record.LoopsStoppedAt = 0;
        return base.WriteItem(writer, record);
    }

    protected override OutboxHead Read(ref WireReader reader) => OutboxHead.Read(ref reader);

    protected override void Clear(RecordTable table) => table.Outbox.Head = new OutboxHead();

    protected override void Add(RecordTable table, IEnumerable<OutboxHead> records, Slot applied)
    {
        foreach (OutboxHead head in records)
        {
            (table.Outbox.Head, table.Outbox.LastReceived) = (head, applied.Value);
        }
    }
}

/// <summary>The items of the <see cref="OutboxTable"/>.</summary>
internal sealed class OutboxRecords() : TrackedKind<OutboxItem>(SnapshotSection.Outbox)
{
    public override BackupItemKind? InBackup => BackupItemKind.Outbox;

    protected override bool HasMessages => true;

    protected override bool HasView => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        Add(table, [Read(ref reader)], slot);
        return true;
    }

    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Outbox.Follow(NoteIn(notes));

    protected override int Count(RecordTable table) => table.Outbox.Count;

    protected override IEnumerable<OutboxItem> All(RecordTable table) => table.Outbox.ToArray();

    protected override void Write(WireWriter writer, OutboxItem record, bool hasMessages) => OutboxCodec.Write(writer, record, hasMessages);

    protected override string WriteItem(WireWriter writer, OutboxItem record) =>
        base.WriteItem(writer, record with { Chain = null, TimerDue = null, Refusals = null });

    protected override OutboxItem Read(ref WireReader reader) => OutboxCodec.Read(ref reader);

    protected override void Add(RecordTable table, IEnumerable<OutboxItem> records, Slot applied)
    {
        OutboxTable outbox = table.Outbox;
        foreach (OutboxItem item in records)
        {
            bool fits = Fits(table, item, applied) && !outbox.ListOf(item).MayHaveAfter(item.Sequence - 1);
            outbox.Add(fits ? item : throw new InvalidFrameException($"the outbox item {item.Sequence} is out of order or has no signature"));
        }
    }

    protected override RecordId IdOf(OutboxItem record) => new(record.Sequence);

    protected override string KeyOf(OutboxItem record) => record.Key;

    protected override bool Fits(RecordTable table, OutboxItem record, Slot applied) =>
        !record.IsOnlyOutput && record is not { Kind: WorkKind.Wait, Ask: null }
        && record.Sequence > 0 && record.Sequence <= table.Outbox.Head.LastSequence
        && (record.Kind != WorkKind.Message || table.Outbox.Head.Signatures.ContainsKey(record.SignatureId));

    protected override bool Migrate(ChangeTarget target, ref OutboxItem record)
    {
        TableMigration.RequireKind(record, target.Tables);
        return target.Calls?.TryMigrate(ref record, target.Tables.Outbox) ?? true;
    }

    protected override void Put(ChangeTarget target, OutboxItem record) => target.Tables.Outbox.Put(record);

    protected override void Remove(RecordTable table, RecordId id) => table.Outbox.Discard(id.First);
}
