using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>Reads and writes a group's records in its top layer, and keeps their totals. A failed read throws, and so halts the replica.</summary>
internal sealed class DiskRecords(LayerLease top)
{
    private const int RememberedBytes = 32 << 10;

    private readonly RecordScale _scale = new();

    // The last read of each space. A write needs the value that it replaces, and mostly follows its read.
    private readonly PackedRecord[] _remembered = new PackedRecord[RecordSpace.End];
    private long _writes;

    public LayerLease Lease => top;

    public Layer Top
    {
        get
        {
            Invariant.Require(top.IsHeld, "the records were given up");
            return top.Layer;
        }
    }

    public RecordTotals Totals => top.Layer.Totals;

    /// <summary>Whether a full disk fails a write. Decided commands cannot fail, so their changes wait in memory instead.</summary>
    public bool IsLoading { get; set; }

    /// <summary>Empty if the key has no record.</summary>
    public ReadOnlyMemory<byte> Find(ReadOnlySpan<byte> key)
    {
        ReadOnlyMemory<byte> value = FindStored(key);
        return CutState.Of(key, value.Span) is null ? value : CutState.Join(Top, new PackedRecord(key.ToArray(), value)).Value;
    }

    /// <summary>The same, but the value may be a <see cref="CutState"/>.</summary>
    public ReadOnlyMemory<byte> FindStored(ReadOnlySpan<byte> key)
    {
        if (_remembered[key[0]].Key.Span.SequenceEqual(key))
        {
            return _remembered[key[0]].Value;
        }

        byte[] value = Top.Find(key);
        Remember(new PackedRecord(key.ToArray(), value));
        return value;
    }

    /// <summary>Passes on a new scan of the top layer. A look-up of its current record needs no read, until a write may have outdated it.</summary>
    public IEnumerable<PackedRecord> Remembering(IEnumerable<PackedRecord> scan)
    {
        long writes = _writes;
        return scan.Select(record =>
        {
            if (_writes == writes)
            {
                Remember(record);
            }

            return record;
        });
    }

    public RecordTotals WeighStored(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        CutState.Of(key, value)?.Weigh(key) ?? _scale.Weigh(key, value);

    /// <summary>Saves the read of a record whose stored value the caller knows.</summary>
    public void Remember(PackedRecord record) => _remembered[record.Key.Span[0]] = record.Length <= RememberedBytes ? record : default;

    /// <summary>Seals the top layer and returns it. For a table without live machines.</summary>
    public LayerLease Freeze(Slot slot)
    {
        Top.Seal();
        return top.Group.Freeze(top, slot);
    }

    public UInt128 HashOf(ReadOnlySpan<byte> key) => WeighStored(key, FindStored(key).Span).Sum;

    /// <summary>Writes a record, or deletes it with an empty value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="frozen">A lower layer to write to, if no layer above that one has the key.</param>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Layer? frozen = null)
    {
        ReadOnlySpan<byte> former = FindStored(key).Span;

        // Even a deletion of nothing is kept, because a replica that lags may have the record.
        if (!value.IsEmpty && value.SequenceEqual(former))
        {
            return;
        }

        RecordTotals change = _scale.Weigh(key, value) - WeighStored(key, former);
        CutState? formerCut = CutState.Of(key, former);
        if (formerCut is not null && change == default)
        {
            return;
        }

        if (key[0] == RecordSpace.States && value.Length > top.Group.Disk.PageBytes)
        {
            PutCut(key, value, frozen ?? Top);
        }
        else
        {
            Replace(key, value, change, formerCut, frozen ?? Top);
        }
    }

    /// <summary>Stores a value as it is, and deletes the pieces of the former one.</summary>
    public void Replace(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, RecordTotals change, CutState? former, Layer into)
    {
        value.CopyTo(into.Buffer!.Put(key, value.Length));
        NoteWritten(key, change, into);
        former?.DeletePieces(into, key);
        if (into.IsFull)
        {
            WriteBuffer(into);
        }
    }

    /// <summary>Writes a piece of a <see cref="CutState"/>, without a copy in the layer's buffer.</summary>
    public void PutPiece(PackedRecord piece, Layer into)
    {
        if (IsLoading)
        {
            top.Group.Disk.RequireSpace();
        }

        into.WriteAlone(piece);
    }

    private void PutCut(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Layer into)
    {
        ReadOnlySpan<byte> state = value[RecordSlot.Read(value, out long changed)..];
        var cutter = new StateCutter(this, key, into, changed, state.Length);
        try
        {
            cutter.Add(state);
            cutter.End();
        }
        catch
        {
            cutter.Abort();
            throw;
        }
    }

    private void NoteWritten(ReadOnlySpan<byte> key, RecordTotals change, Layer into)
    {
        _remembered[key[0]] = default;
        _writes++;
        for (Layer? layer = Top; layer is not null; layer = layer == into ? null : layer.Place.Parent)
        {
            layer.Totals += change;
        }

        Invariant.Require(Totals is { States: >= 0, Results: >= 0, Bytes: >= 0 }, $"the records add up to {Totals}");
    }

    private void WriteBuffer(Layer layer)
    {
        if (IsLoading)
        {
            top.Group.Disk.RequireSpace();
        }

        try
        {
            layer.WriteBuffer();
        }
        catch (DiskFullException) when (!IsLoading)
        {
            // The node takes no more commands, so the buffer stops growing.
        }
    }
}
