using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="ErasedKeys"/>, oldest first.</summary>
internal sealed class ErasedKeyRecords() : TrackedKind<(long Time, ulong Tag)>(SnapshotSection.ErasedKeys)
{
    public override BackupItemKind? InBackup => BackupItemKind.ErasedKey;

    protected override bool HasView => true;

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        (long time, ulong tag) = Read(ref reader);
        table.ErasedKeys.Add(tag, time);
        return true;
    }

    public override void Follow(RecordTable table, ChangeNotes? notes) =>
        table.ErasedKeys.Follow(notes is null ? null : (entry, isAdded) => Note(notes, (entry.Value, entry.Key), isAdded));

    protected override int Count(RecordTable table) => table.ErasedKeys.Count;

    protected override IEnumerable<(long Time, ulong Tag)> All(RecordTable table) => table.ErasedKeys.ToArray();

    protected override void Write(WireWriter writer, (long Time, ulong Tag) record, bool hasMessages)
    {
        writer.Int64(record.Time);
        writer.UInt64(record.Tag);
    }

    protected override (long Time, ulong Tag) Read(ref WireReader reader) => (reader.Int64(), reader.UInt64());

    protected override void Add(RecordTable table, IEnumerable<(long Time, ulong Tag)> records, Slot applied) => table.ErasedKeys.Load(records);

    protected override RecordId IdOf((long Time, ulong Tag) record) => new(unchecked((long)record.Tag));

    protected override void Put(ChangeTarget target, (long Time, ulong Tag) record) => target.Tables.ErasedKeys.Put(record.Tag, record.Time);

    protected override void Remove(RecordTable table, RecordId id) => table.ErasedKeys.Remove(unchecked((ulong)id.First));
}
