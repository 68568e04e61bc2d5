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
    private readonly PackedMap _memory = new();

    // For each frozen layer of states that still takes writes, the layer of entries that was frozen with it.
    private readonly Dictionary<IOrderedMap, Layer> _frozen = [];

    public long MemoryBytes => _memory.Bytes;

    /// <summary>Null on disk.</summary>
    public PackedMap? Pages => top is null ? _memory : null;

    public bool IsOnDisk => top is { IsHeld: true };

    /// <summary>Whether a snapshot has them, so that a start need not build them.</summary>
    public bool IsSaved { get; set; }

    /// <summary>How many layers were frozen since the last <see cref="EndFreeze"/>.</summary>
    public int Unsealed => _frozen.Count;

    public bool Contains(ReadOnlySpan<byte> entry) => top is null ? _memory.TryGet(entry, out _) : top.Layer.Find(entry).Length > 0;

    /// <summary>The entries from <paramref name="first"/> on and before <paramref name="end"/>. Valid until they change.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Scan(byte[] first, byte[] end, bool isDescending = false)
    {
        IEnumerable<PackedRecord> records = isDescending
            ? top?.Layer.ScanBack(first, end) ?? _memory.Before(end)
            : top?.Layer.Scan(first, end) ?? _memory.From(first);
        foreach (PackedRecord record in records)
        {
            if (isDescending ? record.Key.Span.SequenceCompareTo(first) < 0 : record.Key.Span.SequenceCompareTo(end) >= 0)
            {
                yield break;
            }

            yield return record.Key;
        }
    }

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
            Write(frozen is null ? top.Layer : _frozen.GetValueOrDefault(frozen, top.Layer), entry, isPresent);
        }
        else if (isPresent)
        {
            _memory.Put(entry, 0);
        }
        else
        {
            return _memory.Remove(entry);
        }

        return true;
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

    private static void Write(Layer layer, ReadOnlySpan<byte> entry, bool isPresent)
    {
        layer.Buffer!.Put(entry, isPresent ? 1 : 0).Clear();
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
