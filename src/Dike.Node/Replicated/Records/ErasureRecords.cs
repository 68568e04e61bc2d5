using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <inheritdoc cref="RecordTable.Erasures"/>
internal sealed class ErasureRecords() : TrackedKind<KeyValuePair<ulong, long>>(SnapshotSection.Erasures)
{
    public override BackupItemKind? InBackup => BackupItemKind.ErasureNote;

    protected override bool HasView => true;

    /// <summary>The note's slot is of the old log, like those of the restored results, so it is applied to these before it gets a new one.</summary>
    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        (ulong tag, long oldSlot) = Read(ref reader);
        table.Erasures.Set(tag, oldSlot);
        ErasureRules.EraseResults([tag], table);
        table.Erasures.Set(tag, slot.Value);
        return true;
    }

    public override void Follow(RecordTable table, ChangeNotes? notes) => table.Erasures.Noted = NoteIn(notes);

    /// <summary>The note of a swept deletion stays behind, because a backup has no deleted rings.</summary>
    protected override (IEnumerable<KeyValuePair<ulong, long>> Records, int Count) ForBackup(RecordTable table)
    {
        KeyValuePair<ulong, long>[] notes = [.. table.Erasures.Sorted().Where(note => note.Value < long.MaxValue)];
        return (notes, notes.Length);
    }

    protected override int Count(RecordTable table) => table.Erasures.Count;

    protected override IEnumerable<KeyValuePair<ulong, long>> All(RecordTable table) => table.Erasures.Sorted();

    protected override void Write(WireWriter writer, KeyValuePair<ulong, long> record, bool hasMessages)
    {
        writer.UInt64(record.Key);
        writer.Int64(record.Value);
    }

    protected override KeyValuePair<ulong, long> Read(ref WireReader reader) => new(reader.UInt64(), reader.Int64());

    protected override void Add(RecordTable table, IEnumerable<KeyValuePair<ulong, long>> records, Slot applied) => table.Erasures.Load(records);

    protected override RecordId IdOf(KeyValuePair<ulong, long> record) => new(unchecked((long)record.Key));

    protected override void Put(ChangeTarget target, KeyValuePair<ulong, long> record) => target.Tables.Erasures.Set(record.Key, record.Value);

    protected override void Remove(RecordTable table, RecordId id) => table.Erasures.Remove(unchecked((ulong)id.First));
}
