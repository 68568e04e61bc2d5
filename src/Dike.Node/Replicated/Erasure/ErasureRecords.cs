using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <inheritdoc cref="RecordTable.Erasures"/>
internal sealed class ErasureRecords() : RecordKind<KeyValuePair<ulong, long>>(SnapshotSection.Erasures)
{
    protected override bool HasView => true;

    protected override int Count(RecordTable table) => table.Erasures.Count;

    protected override IEnumerable<KeyValuePair<ulong, long>> All(RecordTable table) => table.Erasures.ToArray();

    protected override void Write(WireWriter writer, KeyValuePair<ulong, long> record, bool hasMessages)
    {
        writer.UInt64(record.Key);
        writer.Int64(record.Value);
    }

    protected override KeyValuePair<ulong, long> Read(ref WireReader reader) => new(reader.UInt64(), reader.Int64());

    protected override void Add(RecordTable table, IEnumerable<KeyValuePair<ulong, long>> records, Slot applied)
    {
        foreach ((ulong tag, long slot) in records)
        {
            table.Erasures[tag] = slot;
        }
    }
}
