using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;
using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The keys' records, in ordinal order. <see cref="SnapshotKeys"/> and <see cref="StateCursor"/> read them over many turns.</summary>
internal sealed class StateRecords() : RecordKind(SnapshotSection.States), ITrackedKind
{
    public override BackupItemKind? InBackup => BackupItemKind.State;

    protected override bool IsAlwaysThere => true;

    protected override bool GoesToDisk => true;

    /// <summary>For a state check: the sum of the records on disk, with a new export in place of each live machine's record.</summary>
    public static void HashOnDisk(StateTable states, DiskRecords disk, StateHash hash)
    {
        var content = new ContentWriter(cutter: null);
        hash.Add(disk.Totals.Sum);
        hash.Section(SnapshotSection.States, null);
        foreach (string key in states.Live.Keys(onlyDirty: false))
        {
            hash.Add(unchecked(-states.StoredHashOf(key, disk)));
            Hash(states, key, hash, content);
        }
    }

    /// <exception cref="InvalidFrameException">This build cannot import the state.</exception>
    public static void Load(RecordTable table, string key, byte[] state, long changed, bool isTrusted)
    {
        if (!table.States.TryLoad(key, table.Revision.Migrate(key, state), changed, isTrusted, out Exception? failure))
        {
            throw new InvalidFrameException($"the state of key '{PlainText.Escape(key)}' cannot be imported: {failure.GetType()}: {failure.Message}");
        }

        table.Revision.Tally(table.States, key, isAdded: true);
    }

    /// <summary>The same for a record of <see cref="RecordSpace.States"/>.</summary>
    public static void Load(RecordTable table, PackedRecord record, bool isTrusted)
    {
        KeyRecord state = PackedStates.Unpack(record, table.Type.Layout);
        Load(table, state.Key, state.Bytes.ToArray(), state.Changed, isTrusted);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Write(ReadOnlySpan<byte> utf8Key, ReadOnlySpan<byte> state, long changed, uint layout, StateHash hash, ContentWriter content)
    {
        int tail = hash.Level >= FeatureLevels.Records ? sizeof(long) + sizeof(uint) : 0;
        Span<byte> item = content.Reserve(sizeof(int) + utf8Key.Length + sizeof(int) + state.Length + tail);
        BinaryPrimitives.WriteInt32LittleEndian(item, utf8Key.Length);
        utf8Key.CopyTo(item[sizeof(int)..]);
        item = item[(sizeof(int) + utf8Key.Length)..];
        BinaryPrimitives.WriteInt32LittleEndian(item, state.Length);
        state.CopyTo(item[sizeof(int)..]);
        if (tail > 0)
        {
            BinaryPrimitives.WriteInt64LittleEndian(item[^tail..], changed);
            BinaryPrimitives.WriteUInt32LittleEndian(item[^sizeof(uint)..], layout);
        }

        content.EndItem(hash, UnhashedBytes(hash.Level));
    }

    /// <summary>The same item for a large state, in steps.</summary>
    public static IEnumerable<bool> Write(ReadOnlySpan<byte> utf8Key, StateImage state, uint layout, StateHash hash, ContentWriter content)
    {
        var item = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(item);
        writer.Bytes(utf8Key);
        int offset = item.WrittenCount;
        if (hash.Level >= FeatureLevels.Records)
        {
            writer.Int64(state.Changed);
            writer.UInt32(layout);
        }

        return content.Steps(item.WrittenMemory, [(offset, state)], hash, UnhashedBytes(hash.Level));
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

    /// <summary>The tracker notes only the keys, in <see cref="ChangedKeys"/>.</summary>
    public void Follow(RecordTable table, ChangeNotes? notes)
    {
    }

    public void Flush(RecordTable table, ChangeNotes notes)
    {
    }

    public void Put(ChangeTarget target, ReadOnlySpan<byte> item)
    {
        RecordTable table = target.Tables;
        var reader = new WireReader(item);
        string key = reader.String(KeyRing.MaxKeyBytes);
        byte[] state = reader.Bytes(int.MaxValue);
        (long changed, uint layout) = table.Level >= FeatureLevels.Records ? (reader.Int64(), reader.UInt32()) : default;
        reader.End();
        if (changed < 0 || changed > target.Slot.Value)
        {
            throw new InvalidFrameException($"key '{PlainText.Escape(key)}' was changed after the slot of its change set");
        }

        Unload(table, key);
        Load(table, key, state, changed, target.TrustsLayout && layout == table.Type.Layout);
    }

    public void Remove(RecordTable table, Removal removal)
    {
        Unload(table, removal.Key);
        table.States.Drop(removal.Key);
    }

    public void End(ChangeTarget target)
    {
    }

    protected override int Count(RecordTable table) => table.States.Count;

    /// <summary>A state check exports every live machine anew. So it also finds one that something other than a command has changed.</summary>
    protected override IEnumerable<bool> SaveAll(RecordTable table, StateHash hash, ContentWriter content)
    {
        foreach (string key in content.IsStored ? [] : table.States.Keys)
        {
            Hash(table.States, key, hash, content);
        }

        yield break;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    protected override void LoadAll(RecordTable table, StateHash hash, ContentReader content, int count, Slot applied)
    {
        uint? trusted = TrustsLayout(table) ? table.Type.Layout : null;

        // A new table in memory has no open index, so its pages are all that a cold key changes.
        PackedMap? pages = table.States.KeepsBytes && !table.Revision.IsForeign ? table.States.Pages : null;
        Span<byte> slot = new byte[RecordSlot.MaxBytes];
        var buffer = new PackedKey();
        var previous = new PackedKey();
        for (int left = count; left > 0; left--)
        {
            ReadOnlySpan<byte> item = content.Item();
            var reader = new WireReader(item);
            ReadOnlySpan<byte> key = buffer.Encode(reader.Span());
            ReadOnlySpan<byte> state = reader.Span();
            (long changed, uint layout) = table.Level >= FeatureLevels.Records ? (reader.Int64(), reader.UInt32()) : default;
            reader.End();
            hash.Item(item[..^UnhashedBytes(table.Level)]);
            if (!previous.IsBefore(key) || changed < 0 || changed > applied.Value)
            {
                throw new InvalidFrameException(
                    $"key '{PlainText.Escape(PackedStates.Decode(key))}' is out of order, or was changed after the snapshot's slot");
            }

            previous.Set(key);
            if (pages is not null && layout == trusted)
            {
                pages.Append(key, RecordSlot.Write(slot, changed), state);
            }
            else
            {
                Load(table, PackedStates.Decode(key), state.ToArray(), changed, layout == trusted);
            }
        }
    }

    /// <summary>
    /// Whether bytes in this build's layout may stay cold. Other code, also under a raised version, must show that it can import them.
    /// Bytes that the user's code helps to write are known to be canonical only in the same revision.
    /// </summary>
    public static bool TrustsLayout(RecordTable table) => table.Revision is { Current: { } stored, Build.Own: { } own }
        ? stored == own || (table.Type.Layout != MachineType.OpaqueLayout && !table.Revision.IsForeign && stored.Parts.IsSubsetOf(own.Parts))
        : table.Type.Layout != MachineType.OpaqueLayout;

    private static void Unload(RecordTable table, string key)
    {
        table.Revision.Tally(table.States, key, isAdded: false);
        table.States.Unload(key);
    }

    private static void Hash(StateTable states, string key, StateHash hash, ContentWriter content)
    {
        if (states.TryExportRecord(key, out KeyRecord record, out Exception? failure))
        {
            Write(Encoding.UTF8.GetBytes(key), record.Bytes.Span, record.Changed, record.Layout, hash, content);
            return;
        }

        // The length of no state: there is no snapshot of this one either.
        content.Item.String(key);
        content.Item.Int32(-1);
        content.Item.String(failure.GetType().ToString());
        content.EndItem(hash);
    }

    private static int UnhashedBytes(int level) => level >= FeatureLevels.Records ? sizeof(uint) : 0;
}
