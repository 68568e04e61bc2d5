using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Each key's exported state, in ordinal order.</summary>
internal sealed class StatesPart : ReplicatedPart
{
    public override void Save(ReplicatedTables tables, StateHash hash, ContentWriter content)
    {
        // Only the count: SnapshotWriter.Continue adds the keys over later turns, so that large states do not hold up commands.
        hash.Section(tables.States.Count);
        content.Section(SnapshotSection.States, tables.States.Count);
    }

    public override void Hash(ReplicatedTables tables, StateHash hash)
    {
        StateTable states = tables.States;
        var content = new ContentWriter(cutter: null);
        hash.Section(states.Count);
        foreach (string key in states.Keys)
        {
            content.Item.String(key);
            if (states.TryExport(states.Find(key)!, out ReadOnlySpan<byte> state, out Exception? failure))
            {
                content.Item.Bytes(state);
            }
            else
            {
                // The length of no state: there is no snapshot of this one either.
                content.Item.Int32(-1);
                content.Item.String(failure.GetType().ToString());
            }

            content.EndItem(hash);
        }
    }

    public override ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type)
    {
        string? previous = null;
        int keys = content.Section(SnapshotSection.States);
        hash.Section(keys);
        for (int left = keys; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            hash.Item(item);
            var reader = new WireReader(item);
            string key = reader.String(item.Length);
            byte[] state = reader.Bytes(item.Length);
            reader.End();
            if (previous is not null && string.CompareOrdinal(key, previous) <= 0)
            {
                throw new InvalidFrameException($"key '{PlainText.Escape(key)}' is out of order");
            }

            if (!tables.States.TryImport(key, state, out Exception? failure))
            {
                throw new InvalidFrameException($"the state of key '{PlainText.Escape(key)}' cannot be imported: {failure.GetType()}: {failure.Message}");
            }

            previous = key;
        }

        return tables;
    }
}
