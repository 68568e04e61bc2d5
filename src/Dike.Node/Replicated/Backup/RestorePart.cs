using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The restore of a backup. A group that was never restored adds nothing to the snapshot or the hash.</summary>
internal sealed class RestorePart : ReplicatedPart
{
    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        if (tables.Restore.Id != 0 || tables.States.IndexOffset != 0)
        {
            content.Section(SnapshotSection.Restore, 1);
            content.Item.Int64(tables.States.IndexOffset);
            tables.Restore.Write(content.Item);
            content.EndItem(hash);
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        if (!content.IsNext(SnapshotSection.Restore))
        {
            return tables;
        }

        ReadOnlySpan<byte> item = content.Single(SnapshotSection.Restore);
        hash.Item(item);
        var reader = new WireReader(item);
        tables.States.IndexOffset = reader.Int64();
        var restore = RestoreTable.Read(ref reader);
        reader.End();
        return tables with { Restore = restore };
    }
}
