using System.Buffers;
using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>
/// The sorted entries of one index. On disk they have their own chain of layers, so no hash, transfer or backup meets them, and they are
/// deleted with their last lease.
/// </summary>
/// <param name="top">The layer that takes the writes; null for entries in memory.</param>
internal sealed class IndexEntries(LayerLease? top)
{
    // An index in memory uses one of these.
    private readonly PackedMap _memory = new();
    private readonly ItemEntries _items = new();

    // For each frozen layer of states that still takes writes, the layer of entries that was frozen with it.
    private readonly Dictionary<IOrderedMap, Layer> _frozen = [];

    private readonly EmptyRanges? _empty =
        top is null ? null : new((first, end, isDescending) => top!.Layer.ScanWithDeletions(first, end, isDescending));

    private CountedRuns? _runs;

    public long MemoryBytes => _memory.Bytes + _items.Bytes;

    /// <summary>Only then can it count and skip entries that it has never read.</summary>
    public bool IsInMemory => top is null;

    public bool IsOnDisk => top is { IsHeld: true };

    /// <summary>Whether a snapshot has them, so that a start need not build them.</summary>
    public bool IsSaved { get; set; }

    /// <summary>How many layers were frozen since the last <see cref="EndFreeze"/>.</summary>
    public int Unsealed => _frozen.Count;

    public IndexEntry? Find(byte[] entry)
    {
        if (top is not null)
        {
            return top.Layer.Find(entry) is { Length: > 0 } value ? new IndexEntry(new PackedRecord(entry, value)) : null;
        }

        return _memory.TryGet(entry, out _) ? new IndexEntry(new PackedRecord(entry, default)) : _items.Find(entry);
    }

    /// <summary>The entries from <paramref name="first"/> on and before <paramref name="end"/>. Valid until they change.</summary>
    public IEnumerable<IndexEntry> Scan(byte[] first, byte[] end, bool isDescending = false) =>
        _items.Count > 0 ? _items.Scan(first, end, isDescending) : ScanRecords(first, end, isDescending);

    /// <inheritdoc cref="PackedMap.CountBetween"/>
    public int CountBetween(byte[] first, byte[] end) => _items.Count > 0 ? _items.CountBetween(first, end) : _memory.CountBetween(first, end);

    /// <inheritdoc cref="PackedMap.At"/>
    public IndexEntry At(byte[] bound, int distance) => _items.Count > 0 ? _items.At(bound, distance) : new IndexEntry(_memory.At(bound, distance));

    /// <inheritdoc cref="CountedRuns.Pass"/>
    public Passage PassOnDisk(byte[] first, byte[] end, bool isDescending, int most, int reads) =>
        (_runs ??= new(ScanRecords)).Pass(first, end, isDescending, most, reads);

    /// <summary>Adds or removes an entry, unless it is empty.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="isPresent">Whether to add it.</param>
    /// <param name="frozen">The frozen layer that gets its state, or null.</param>
    /// <returns>False if the entry to remove is missing. On disk, that would take a read to find out, so it is always true.</returns>
    public bool Set(ReadOnlySpan<byte> entry, bool isPresent, IOrderedMap? frozen = null)
    {
        if (entry.IsEmpty)
        {
            return true;
        }

        if (top is not null)
        {
            Write(frozen, entry, isPresent ? [0] : []);
        }
        else if (isPresent)
        {
            _memory.Put(entry, 0);
        }
        else
        {
            return _memory.Remove(entry) || _items.Remove(entry);
        }

        return true;
    }

    /// <summary>Adds the entry of an item, or renews its details.</summary>
    /// <param name="entry">Its bytes.</param>
    /// <param name="owner">All entries of its key.</param>
    /// <param name="place">Its place among them.</param>
    /// <param name="frozen">The frozen layer that gets its state, or null.</param>
    /// <param name="scratch">A buffer that does not hold the entry.</param>
    public void PutItem(ReadOnlySpan<byte> entry, KeyEntries owner, int place, IOrderedMap? frozen, ArrayBufferWriter<byte> scratch)
    {
        if (top is null)
        {
            _items.Put(entry, owner, place);
        }
        else
        {
            Write(frozen, entry, owner.DetailsAt(place).ToValue(scratch));
        }
    }

    /// <summary>Puts a new layer on top. The former one takes the entries of the states that are written to <paramref name="states"/>.</summary>
    public LayerLease Freeze(IOrderedMap states)
    {
        _frozen.Add(states, top!.Layer);
        return top.Group.Freeze(top, Slot.None);
    }

    /// <summary>The frozen layers take no more entries.</summary>
    /// <returns>The top layer. The caller seals those below it.</returns>
    public Layer EndFreeze()
    {
        _frozen.Clear();
        return top!.Layer;
    }

    public void Release() => top?.Dispose();

    private IEnumerable<IndexEntry> ScanRecords(byte[] first, byte[] end, bool isDescending)
    {
        IEnumerable<PackedRecord> records = _empty?.Scan(first, end, isDescending) ?? (isDescending ? _memory.Before(end) : _memory.From(first));
        foreach (PackedRecord record in records)
        {
            if (isDescending ? record.Key.Span.SequenceCompareTo(first) < 0 : record.Key.Span.SequenceCompareTo(end) >= 0)
            {
                yield break;
            }

            yield return new IndexEntry(record);
        }
    }

    private void Write(IOrderedMap? frozen, ReadOnlySpan<byte> entry, ReadOnlySpan<byte> value)
    {
        Layer layer = frozen is null ? top!.Layer : _frozen.GetValueOrDefault(frozen, top!.Layer);
        _runs?.NoteWrite(entry);
        if (!value.IsEmpty)
        {
            _empty!.NoteAdded(entry);
        }

        layer.Buffer!.Put(entry, value);
        try
        {
            if (layer.IsFull)
            {
                layer.WriteBuffer();
            }
        }
        catch (DiskFullException)
        {
            // The node takes no more commands and pauses its builds, so the buffer stops growing.
        }
    }
}
