using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <inheritdoc cref="RecordTable.Lineage"/>
internal sealed class LineageRecord() : WholeKind<Lineage>(SnapshotSection.Lineage)
{
    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => table.Lineage is null ? 0 : 1;

    protected override IEnumerable<Lineage> All(RecordTable table) => [table.Lineage!];

    protected override void Write(WireWriter writer, Lineage record, bool hasMessages) => record.Write(writer);

    protected override Lineage Read(ref WireReader reader) => Lineage.Read(ref reader);

    protected override void Clear(RecordTable table) => table.Lineage = null;

    protected override void Add(RecordTable table, IEnumerable<Lineage> records, Slot applied) => table.Lineage = records.SingleOrDefault();
}
