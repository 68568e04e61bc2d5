using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How far a backup is loaded. A group that was never restored has no such record.</summary>
internal sealed class RestoreRecord() : WholeKind<(long IndexOffset, RestoreTable Progress)>(SnapshotSection.Restore)
{
    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => table.Restore.Id != 0 || table.States.IndexOffset != 0 ? 1 : 0;

    protected override IEnumerable<(long IndexOffset, RestoreTable Progress)> All(RecordTable table) => [(table.States.IndexOffset, table.Restore)];

    protected override void Write(WireWriter writer, (long IndexOffset, RestoreTable Progress) record, bool hasMessages)
    {
        writer.Int64(record.IndexOffset);
        record.Progress.Write(writer);
    }

    protected override (long IndexOffset, RestoreTable Progress) Read(ref WireReader reader) => (reader.Int64(), RestoreTable.Read(ref reader));

    protected override void Clear(RecordTable table) => (table.States.IndexOffset, table.Restore) = (0, new RestoreTable());

    protected override void Add(RecordTable table, IEnumerable<(long IndexOffset, RestoreTable Progress)> records, Slot applied) =>
        (table.States.IndexOffset, table.Restore) = records.SingleOrDefault((0, table.Restore));
}
