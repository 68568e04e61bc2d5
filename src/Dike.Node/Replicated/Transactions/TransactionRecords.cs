using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Prepared transactions, waiters and tombstones, as the items of <see cref="TransactionCodec"/>.</summary>
internal sealed class TransactionRecords() : RecordKind(SnapshotSection.Transactions)
{
    protected override int Count(RecordTable table) => TransactionCodec.CountOf(table.Transactions);

    protected override IEnumerable<bool> SaveAll(RecordTable table, StateHash hash, ContentWriter content) =>
        content.Steps([.. TransactionCodec.ItemsOf(table.Transactions).Select(Encode)], hash);

    protected override void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied)
    {
        table.Transactions.LastCoordinated = applied.Value;
        table.Transactions.LastParticipated = applied.Value;
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            hash.Item(item[..TransactionCodec.HashedLength(item)]);
            TransactionCodec.Read(item, table.Transactions, table.Type, table.Revision);
        }
    }

    private static EncodedItem Encode(ReadOnlyMemory<byte> item) => new EncodedItem(item, item[..TransactionCodec.HashedLength(item.Span)]).Copy();
}
