using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The group's revision, if it has one. It comes before all other records, because it says how to read them.</summary>
internal sealed class RevisionRecord() : WholeKind<(Slot Since, Revision Revision)>(SnapshotSection.Revision)
{
    protected override bool IsSingle => true;

    protected override int Count(RecordTable table) => table.Revision.Current is null ? 0 : 1;

    protected override IEnumerable<(Slot Since, Revision Revision)> All(RecordTable table) => [(table.Revision.Since, table.Revision.Current!)];

    protected override void Write(WireWriter writer, (Slot Since, Revision Revision) record, bool hasMessages)
    {
        writer.Int64(record.Since.Value);
        record.Revision.Write(writer);
    }

    protected override (Slot Since, Revision Revision) Read(ref WireReader reader) => (new Slot(reader.Int64()), Revision.Read(ref reader));

    /// <summary>A change set has the revision of its tables.</summary>
    protected override void Clear(RecordTable table)
    {
    }

    protected override void Add(RecordTable table, IEnumerable<(Slot Since, Revision Revision)> records, Slot applied)
    {
        foreach ((Slot since, Revision revision) in records)
        {
            table.Revision.Restore(
                revision, since >= Slot.First && since <= applied ? since : throw new InvalidFrameException($"a revision since slot {since}"));
        }
    }
}
