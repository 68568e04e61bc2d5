using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Prepared transactions, waiters and tombstones. An empty table adds nothing to the snapshot or the hash.</summary>
internal sealed class TransactionsPart : ReplicatedPart
{
    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        if (TransactionCodec.CountOf(tables.Transactions) is not (> 0 and int items))
        {
            return;
        }

        hash.Section(items);
        content.Section(SnapshotSection.Transactions, items);
        foreach (ReadOnlyMemory<byte> item in TransactionCodec.ItemsOf(tables.Transactions))
        {
            content.Item.Raw(item.Span);
            content.EndItem(hash);
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        tables.Transactions.LastCoordinated = applied.Value;
        tables.Transactions.LastParticipated = applied.Value;
        if (!content.IsNext(SnapshotSection.Transactions))
        {
            return tables;
        }

        int count = content.Section(SnapshotSection.Transactions);
        hash.Section(count);
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            hash.Item(item);
            TransactionCodec.Read(item, tables.Transactions, type);
        }

        return tables;
    }
}
