using Dike.Wire;

namespace Dike.Node.Replicated;

/// <inheritdoc cref="RecordTable.Seal"/>
internal sealed class SealRecord() : WholeKind<Seal>(SnapshotSection.Seal)
{
    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => table.Seal is null ? 0 : 1;

    protected override IEnumerable<Seal> All(RecordTable table) => [table.Seal!];

    protected override void Write(WireWriter writer, Seal record, bool hasMessages) => record.Write(writer);

    protected override Seal Read(ref WireReader reader) => Seal.Read(ref reader);

    protected override void Clear(RecordTable table) => table.Seal = null;

    protected override void Add(RecordTable table, IEnumerable<Seal> records, Paxos.Slot applied) => table.Seal = records.SingleOrDefault();
}
