using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Idempotency keys, in the order in which they expire.</summary>
internal sealed class IdempotencyRecords() : TrackedKind<IdempotencyRecord>(SnapshotSection.Idempotency)
{
    public override BackupItemKind? InBackup => BackupItemKind.Idempotency;

    protected override bool HasMessages => true;

    protected override bool GoesToDisk => true;

    protected override bool HasView => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        table.Sessions.Idempotency.Put(Read(ref reader));
        return true;
    }

    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Sessions.Idempotency.Noted = NoteIn(notes);

    protected override int Count(RecordTable table) => table.Sessions.Idempotency.Count;

    protected override IEnumerable<IdempotencyRecord> All(RecordTable table) => table.Sessions.Idempotency.All;

    protected override (IEnumerable<IdempotencyRecord> Records, int Count) ForBackup(RecordTable table) =>
        (table.Sessions.Idempotency.ForBackup, table.Sessions.Idempotency.CountForBackup);

    protected override void Write(WireWriter writer, IdempotencyRecord record, bool hasMessages) => record.Write(writer, hasMessages);

    protected override IdempotencyRecord Read(ref WireReader reader) => IdempotencyRecord.Read(ref reader);

    protected override void Add(RecordTable table, IEnumerable<IdempotencyRecord> records, Slot applied)
    {
        foreach (IdempotencyRecord record in records)
        {
            table.Sessions.Idempotency.Put(record);
        }
    }

    protected override RecordId IdOf(IdempotencyRecord record) => unchecked(new((long)(record.Id >> 64), (long)record.Id));

    protected override bool Migrate(ChangeTarget target, ref IdempotencyRecord record)
    {
        record = target.Marks?.Mark(record) ?? record;
        return true;
    }

    protected override void Put(ChangeTarget target, IdempotencyRecord record) => target.Tables.Sessions.Idempotency.Put(record);

    protected override void Remove(RecordTable table, RecordId id) =>
        table.Sessions.Idempotency.Remove(unchecked(new UInt128((ulong)id.First, (ulong)id.Second)));
}
