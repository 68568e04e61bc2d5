using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Idempotency keys. An empty table adds nothing to the snapshot or the hash. As with sessions, messages are not hashed.</summary>
internal sealed class IdempotencyPart : ReplicatedPart
{
    public override void Hash(ReplicatedTables tables, StateHash hash)
    {
        IReadOnlyCollection<IdempotencyRecord> records = tables.Sessions.Idempotency.All;
        if (records.Count > 0)
        {
            var content = new ContentWriter(cutter: null);
            hash.Section(records.Count);
            foreach (IdempotencyRecord record in records)
            {
                record.Write(content.Item, hasMessages: false);
                content.EndItem(hash);
            }
        }
    }

    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        IReadOnlyCollection<IdempotencyRecord> records = tables.Sessions.Idempotency.All;
        if (records.Count > 0)
        {
            Hash(tables, hash);
            content.Section(SnapshotSection.Idempotency, records.Count);
            foreach (IdempotencyRecord record in records)
            {
                record.Write(content.Item, hasMessages: true);
                content.EndItem();
            }
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        for (int left = content.IsNext(SnapshotSection.Idempotency) ? content.Section(SnapshotSection.Idempotency) : 0; left > 0; left--)
        {
            var reader = new WireReader(content.Item());
            tables.Sessions.Idempotency.Put(IdempotencyRecord.Read(ref reader));
        }

        Hash(tables, hash);
        return tables;
    }
}
