using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The keys' records, in ordinal order. Snapshots and backups read them over many turns, with a <see cref="StateCursor"/>.</summary>
internal sealed class StateRecords() : RecordKind(SnapshotSection.States)
{
    public override BackupItemKind? InBackup => BackupItemKind.State;

    protected override bool IsAlwaysThere => true;

    public static void Write(in KeyRecord record, StateHash hash, ContentWriter content)
    {
        content.Item.String(record.Key);
        content.Item.Bytes(record.Bytes.Span);
        if (hash.Level >= FeatureLevels.Records)
        {
            content.Item.Int64(record.Changed);
            content.Item.UInt32(record.Layout);
        }

        content.EndItem(hash, UnhashedBytes(hash.Level));
    }

    public override bool Restore(RecordTable table, string key, ref WireReader reader, ReadOnlySpan<byte> item, Slot slot)
    {
        if (table.States.Contains(key))
        {
            return false;
        }

        // The exception's message may differ between replicas.
        table.States.Replace(key, table.Type.TryImport(item[^reader.Remaining..], out object? machine, out Exception? failure)
            ? machine
            : throw new InvalidFrameException($"the import of key '{ErrorText.ShortKey(key)}' threw {failure.GetType()}"));
        return true;
    }

    protected override int Count(RecordTable table) => table.States.Count;

    /// <summary>A state check exports every live machine anew. So it also finds one that something other than a command has changed.</summary>
    protected override IEnumerable<bool> SaveAll(RecordTable table, StateHash hash, ContentWriter content)
    {
        foreach (string key in content.IsStored ? [] : table.States.Keys)
        {
            if (table.States.TryExportRecord(key, out KeyRecord record, out Exception? failure))
            {
                Write(record, hash, content);
                continue;
            }

            // The length of no state: there is no snapshot of this one either.
            content.Item.String(key);
            content.Item.Int32(-1);
            content.Item.String(failure.GetType().ToString());
            content.EndItem(hash);
        }

        yield break;
    }

    protected override void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied)
    {
        uint? trusted = TrustsLayout(table) ? table.Type.Layout : null;
        string? previous = null;
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            var reader = new WireReader(item);
            (string key, byte[] state) = (reader.String(item.Length), reader.Bytes(item.Length));
            (long changed, uint layout) = table.Level >= FeatureLevels.Records ? (reader.Int64(), reader.UInt32()) : default;
            reader.End();
            hash.Item(item[..^UnhashedBytes(table.Level)]);
            if ((previous is not null && string.CompareOrdinal(key, previous) <= 0) || changed < 0 || changed > applied.Value)
            {
                throw new InvalidFrameException($"key '{PlainText.Escape(key)}' is out of order, or was changed after the snapshot's slot");
            }

            if (!table.States.TryLoad(key, table.Revision.Migrate(key, state), changed, layout == trusted, out Exception? failure))
            {
                throw new InvalidFrameException(
                    $"the state of key '{PlainText.Escape(key)}' cannot be imported: {failure.GetType()}: {failure.Message}");
            }

            previous = key;
        }
    }

    /// <summary>
    /// Whether bytes in this build's layout may stay cold. Other code, also under a raised version, must show that it can import them.
    /// Bytes that the user's code helps to write are known to be canonical only in the same revision.
    /// </summary>
    private static bool TrustsLayout(RecordTable table) => table.Revision is { Current: { } stored, Build.Own: { } own }
        ? stored == own || (table.Type.Layout != MachineType.OpaqueLayout && !table.Revision.IsForeign && stored.Parts.IsSubsetOf(own.Parts))
        : table.Type.Layout != MachineType.OpaqueLayout;

    private static int UnhashedBytes(int level) => level >= FeatureLevels.Records ? sizeof(uint) : 0;
}
