using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Prepared transactions, waiters and tombstones, as the items of <see cref="TransactionCodec"/>.</summary>
internal sealed class TransactionRecords() : RecordKind(SnapshotSection.Transactions), IWholeKind
{
    /// <summary>The <see cref="TransactionTable"/> limits their number, whatever the data.</summary>
    public void Replace(RecordTable table, IReadOnlyList<byte[]> items, Slot applied)
    {
        Begin(table, applied);
        foreach (byte[] item in items)
        {
            TransactionCodec.Read(item, table.Transactions, table.Type, table.Revision.MigratePrepared);
        }
    }

    protected override int Count(RecordTable table) => TransactionCodec.CountOf(table.Transactions);

    protected override IEnumerable<bool> SaveAll(RecordTable table, StateHash hash, ContentWriter content)
    {
        List<(int Offset, StateImage Image)> large = [];
        List<IEnumerable<bool>> items = [];
        foreach (ReadOnlyMemory<byte> item in TransactionCodec.ItemsOf(table.Transactions, content.IsStored ? TakeImage : null))
        {
            items.Add(large.Count == 0 ? content.Steps([Encode(item)], hash) : content.Steps(item.ToArray(), [.. large], hash));
            large.Clear();
        }

        return items.SelectMany(steps => steps);

        bool TakeImage(KeyChange change, int offset)
        {
            StateImage? image = change.Pending?.TakeImage(change.Machine!, table.States.Images);
            if (image is not null)
            {
                large.Add((offset, image));
            }

            return image is not null;
        }
    }

    protected override void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied)
    {
        Begin(table, applied);
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            hash.Item(item[..TransactionCodec.HashedLength(item)]);
            TransactionCodec.Read(item, table.Transactions, table.Type, table.Revision.MigratePrepared);
        }
    }

    private static void Begin(RecordTable table, Slot applied)
    {
        table.Transactions.Clear();
        table.Transactions.LastCoordinated = applied.Value;
        table.Transactions.LastParticipated = applied.Value;
        table.Revision.PreparedHash = 0;
    }

    private static EncodedItem Encode(ReadOnlyMemory<byte> item) => new EncodedItem(item, item[..TransactionCodec.HashedLength(item.Span)]).Copy();
}
