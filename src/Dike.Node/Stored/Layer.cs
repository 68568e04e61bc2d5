using Dike.Node.Packed;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Stored;

/// <summary>
/// One version of a group's records: the changes to its parent, where an empty value is a deletion. Its writer alone uses it until it is
/// sealed. From then on what it shows never changes, and any thread with a <see cref="LayerLease"/> may read it.
/// </summary>
internal sealed class Layer(GroupKeys keys, LayerPlace place)
{
    private const int LeastFreedBytes = 64 << 10;

    private long _refusedBytes;

    public LayerPlace Place { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = place;

    /// <summary>The changes that the store does not have yet. Null once it is sealed.</summary>
    public PackedMap? Buffer { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = new();

    /// <summary>Of all that it shows.</summary>
    public RecordTotals Totals
    {
        get;
        set
        {
            field = value;
            PeakBytes = Math.Max(PeakBytes, value.Bytes);
        }
    }

    /// <summary>The most bytes that it, or a layer merged with it, has shown since its space was last reclaimed. Not stored.</summary>
    public long PeakBytes { get; set; }

    public bool IsFull => Buffer!.Bytes >= _refusedBytes + keys.Disk.BatchBytes;

    /// <summary>This layer and those below it.</summary>
    public IEnumerable<(Layer Layer, LayerPlace Place)> Chain
    {
        get
        {
            for (Layer? layer = this; layer?.Place is { } at; layer = at.Parent)
            {
                yield return (layer, at);
            }
        }
    }

    /// <summary>Whether enough is gone to pay for rewriting the rest: a quarter.</summary>
    public bool HasShrunkFrom(long bytes) => bytes - Totals.Bytes >= Math.Max(LeastFreedBytes, bytes / 4);

    /// <summary>Empty if the key has no record. It reads downwards, the way a merge copies, so it misses nothing.</summary>
    public byte[] Find(ReadOnlySpan<byte> key)
    {
        for (Layer? layer = this; layer?.Place is { } at; layer = at.Parent)
        {
            if (layer.Buffer is { } buffer && buffer.TryGet(key, out ReadOnlyMemory<byte> value))
            {
                return value.ToArray();
            }

            if (at.Filter?.MayHave(key) != false && keys.Find(at.Id, key) is { } stored)
            {
                return stored;
            }
        }

        return [];
    }

    /// <summary>The records in a range, in order. Those that were returned may be written meanwhile.</summary>
    public IEnumerable<PackedRecord> Scan(byte[] first, byte[] end) =>
        LayerScan.All(keys, () => PartsOf(Chain), first, end).Where(record => !record.Value.IsEmpty);

    /// <summary>The same with deletions, and in either order. Valid until the layer changes.</summary>
    public IEnumerable<PackedRecord> ScanWithDeletions(byte[] first, byte[] end, bool isDescending) =>
        isDescending ? BackwardScan.All(keys, () => PartsOf(Chain), first, end) : LayerScan.All(keys, () => PartsOf(Chain), first, end);

    /// <summary>The changes to a lower layer that the caller holds, deletions included.</summary>
    public IEnumerable<PackedRecord> ChangesTo(Layer lower, byte[] end) =>
        LayerScan.All(keys, () => PartsOf(Chain.TakeWhile(link => link.Layer != lower)), [], end);

    /// <summary>A page with at least the records that have changed after a slot, deletions included. Null if those are not known.</summary>
    /// <param name="since"><see cref="Slot.None"/> for all records.</param>
    /// <param name="first">Where the page starts.</param>
    /// <param name="end">Where the last page ends.</param>
    /// <param name="bytes">About its size.</param>
    public LayerScan.Page? ReadChanges(Slot since, byte[] first, byte[] end, int bytes) =>
        LayerScan.Read(keys, () => since == Slot.None ? PartsOf(Chain) : ChangedParts(since), first, end, bytes);

    /// <exception cref="DiskFullException">The buffer stays, and is full again after another batch.</exception>
    public void WriteBuffer()
    {
        if (Buffer is { Count: > 0 } buffer)
        {
            _refusedBytes = buffer.Bytes;
            keys.Write(Place.Id, buffer.From([]), deletesEmpty: Place.Parent is null);
            Place = Place with { Bytes = Place.Bytes + buffer.Bytes, Filter = Place.Filter?.With(buffer, keys.Disk.BatchBytes) };
            (Buffer, _refusedBytes) = (new(), 0);
        }
    }

    /// <summary>Writes a large record past the buffer. If the disk is full, it waits there like any other.</summary>
    public void WriteAlone(PackedRecord record)
    {
        var batch = new PackedMap();
        batch.Put(record.Key.Span, valueBytes: 0);
        Place = Place with { Filter = Place.Filter?.With(batch, keys.Disk.BatchBytes) };
        try
        {
            keys.Write(Place.Id, [record], deletesEmpty: false);
            Place = Place with { Bytes = Place.Bytes + record.Length };
            Buffer!.Remove(record.Key.Span);
        }
        catch (DiskFullException)
        {
            Buffer!.Put(record.Key.Span, record.Value.Span);
        }
    }

    /// <exception cref="DiskFullException">It stays unsealed.</exception>
    public void Seal()
    {
        WriteBuffer();
        Buffer = null;
    }

    private static LayerScan.Part[] PartsOf(IEnumerable<(Layer Layer, LayerPlace Place)> chain) =>
        [.. chain.Select(link => new LayerScan.Part(link.Place, link.Layer.Buffer))];

    private LayerScan.Part[]? ChangedParts(Slot since)
    {
        LayerPlace[] changes = [.. Chain.SelectMany(link => link.Place.Parent is null ? link.Place.History : [link.Place])];
        int last = Array.FindIndex(changes, change => change.Since <= since);
        return last < 0 ? null : [.. changes[..(last + 1)].Select(change => new LayerScan.Part(change, null))];
    }
}
