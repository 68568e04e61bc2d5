using System.Text;
using Dike.Node.Packed;

namespace Dike.Node.Replicated;

/// <summary>The keys of a group in ordinal order, each with its last changed slot and its last export in this build's layout.</summary>
internal sealed class PackedStates
{
    private readonly PackedKey _key = new();
    private IOrderedMap _map = new PackedMap();

    /// <summary>Null on disk. A record with a slot other than 0 and a state is current; see <see cref="NoteOutdated"/>.</summary>
    public PackedMap? Pages => _map as PackedMap;

    public int Count => _map.Count;

    public long MemoryBytes => _map.Bytes + (Indexes?.MemoryBytes ?? 0);

    /// <inheritdoc cref="MachineType.LargeStateBytes"/>
    public int LargeBytes { get; init; } = int.MaxValue;

    /// <summary>Told of every write. Null if the machine declares no index.</summary>
    public IndexTable? Indexes { get; set; }

    /// <summary>Told of every write. Null until the status asks.</summary>
    public KeySizes? Sizes { get; set; }

    /// <inheritdoc cref="IOrderedMap.RecordBytes"/>
    public long RecordBytes => _map.RecordBytes;

    /// <summary>Decodes a record of <see cref="RecordSpace.States"/>.</summary>
    public static KeyRecord Unpack(PackedRecord record, uint layout) =>
        new(Decode(record.Key.Span[1..]), record.Value[RecordSlot.Read(record.Value.Span, out long changed)..], layout, changed);

    /// <summary>Keeps all keys on disk from now on.</summary>
    public void MoveTo(DiskRecords disk)
    {
        var target = new DiskMap(disk, RecordSpace.States);
        foreach (PackedRecord record in _map.Scan([]))
        {
            target.Put(record.Key.Span, record.Value.Span);
        }

        _map = target;
    }

    /// <summary>The state is valid until the next change.</summary>
    public bool TryGet(string key, out ReadOnlyMemory<byte> state, out long changed)
    {
        bool isFound = _map.TryGet(Encode(key), out state);
        changed = 0;
        state = isFound ? state[RecordSlot.Read(state.Span, out changed)..] : default;
        return isFound;
    }

    /// <summary>The hash of a key's record on disk.</summary>
    public UInt128 HashOf(string key, DiskRecords disk) => disk.HashOf([RecordSpace.States, .. Encode(key)]);

    /// <summary>Writes a key's record, to <paramref name="frozen"/> if a snapshot still needs it; see <see cref="DirtyKeys"/>.</summary>
    public void Put(string key, ReadOnlySpan<byte> state, long changed, IOrderedMap? frozen = null)
    {
        ReadOnlySpan<byte> slot = RecordSlot.Write(stackalloc byte[RecordSlot.MaxBytes], changed);
        try
        {
            Indexes?.Update(key, state, frozen);
            (frozen ?? _map).Put(Encode(key), slot, state);
        }
        catch
        {
            // An eviction or a look-up survives a lack of memory, which may have come between these writes.
            Indexes?.Discard();
            throw;
        }

        Sizes?.NoteWritten(key, state.Length);
    }

    /// <summary>A key's live machine may differ from its packed state from now on.</summary>
    public void NoteChanged(string key)
    {
        Indexes?.NoteChanged(key);
        Sizes?.NoteChanged(key);
    }

    /// <summary>
    /// A key's live machine is about to change. In memory its slot reads as 0 until the next export, so that a snapshot need not look up
    /// the other keys among the live machines. The slot keeps its length, and the state stays for the indexes.
    /// A large state that no index needs is dropped.
    /// </summary>
    public void NoteOutdated(string key)
    {
        if (Pages is not { } pages)
        {
            return;
        }

        ReadOnlySpan<byte> packed = Encode(key);
        if (Indexes is null && pages.TryGet(packed, out ReadOnlyMemory<byte> former) && former.Length > LargeBytes)
        {
            pages.Put(packed, [0]);
            return;
        }

        Span<byte> value = pages.Edit(packed);
        foreach (ref byte part in value[..RecordSlot.Read(value, out _)])
        {
            part &= 0x80;
        }
    }

    /// <summary>A key's state in the <see cref="Pages"/> as it is now, whatever changes later.</summary>
    public ReadOnlyMemory<byte> ViewOf(string key)
    {
        ReadOnlyMemory<byte> value = Pages!.ViewOf(Encode(key));
        return value[RecordSlot.Read(value.Span, out _)..];
    }

    /// <summary>Makes a complete record that of its key.</summary>
    public void Put(LargeRecord record)
    {
        if (record.Cutter is not { } cutter)
        {
            Put(record.Key, record.State, record.Image.Changed, record.Layer);
            return;
        }

        // A peer's build may have brought an index meanwhile, which has not seen this state.
        Indexes?.Discard();
        cutter.End();
        Sizes?.NoteWritten(record.Key, record.Image.Length);
    }

    public void Remove(string key)
    {
        Indexes?.Update(key, [], frozen: null);
        _map.Remove(Encode(key));
        Sizes?.NoteRemoved(key);
    }

    /// <summary>The bytes of a key's state, or null if it has none. It reads no pieces.</summary>
    public int? LengthOf(string key) => _map.FindStored(Encode(key)) is { IsEmpty: false } value ? CutState.LengthOf(value.Span) : null;

    /// <inheritdoc cref="IOrderedMap.ScanStored"/>
    public IEnumerable<PackedRecord> ScanStored(byte[] first) => _map.ScanStored(first);

    /// <summary>The keys from <paramref name="first"/> on. The caller may write their states meanwhile.</summary>
    public IEnumerable<string> KeysFrom(string first) => _map.ScanStored(Encode(first).ToArray()).Select(record => Decode(record.Key.Span));

    /// <summary>The same with their states. The state and slot of a live machine may be outdated or empty.</summary>
    public IEnumerable<KeyRecord> RecordsFrom(string first) => _map.Scan(Encode(first).ToArray())
        .Select(record => new KeyRecord(Decode(record.Key.Span), record.Value[RecordSlot.Read(record.Value.Span, out long changed)..], 0, changed));

    public static string Decode(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(PackedKey.Utf8Of(key));

    private ReadOnlySpan<byte> Encode(string key) => _key.Encode(key);
}
