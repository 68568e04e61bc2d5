using System.Collections.Immutable;

namespace Dike.Node.Stored;

/// <summary>Copies a layer's records into its parent, whose place it then takes. The two together show the same at every step.</summary>
internal sealed class LayerMerge
{
    /// <summary>The history may be this fraction of the state, or <see cref="LeastHistoryBytes"/>.</summary>
    private const int HistoryShare = 4;

    private const int LeastHistoryBytes = 256 << 10;

    /// <summary>Smaller fractions of the history are joined, so that frequent snapshots do not add to the parts that a read merges.</summary>
    private const int HistoryParts = 16;

    private const int BulkBytes = 8 << 20;

    private readonly GroupKeys _keys;
    private readonly LayerPlace _from;
    private readonly LayerPlace _into;
    private readonly LayerPlace? _joined;
    private readonly long _historyBytes;
    private byte[]? _next = [];

    public LayerMerge(GroupKeys keys, Layer layer)
    {
        (_keys, Layer, _from, _into) = (keys, layer, layer.Place, layer.Place.Parent!.Place);

        // The layers of an index have no slot, and no replica asks for their changes.
        _historyBytes = _from.Since == Paxos.Slot.None ? -1 : Math.Max(LeastHistoryBytes, layer.Totals.Bytes / HistoryShare);
        _joined = _into.History is [var newest, ..] && newest.Bytes + _from.Bytes <= _historyBytes / HistoryParts ? newest : null;
    }

    public Layer Layer { get; }

    /// <returns>Whether more is left.</returns>
    public bool CopyNext()
    {
        if (_next is null)
        {
            return false;
        }

        if (_from.Bytes > BulkBytes)
        {
            _keys.Disk.RequireSpace();
        }

        LayerScan.Page page = _keys.Scan(_from.Id, _next, GroupKeys.End, _keys.Disk.BatchBytes);
        _keys.Write(_into.Id, page.Records, deletesEmpty: _into.Parent is null);
        if (_joined is not null)
        {
            _keys.Write(_joined.Id, page.Records, deletesEmpty: false);
        }

        _next = page.Next;
        return _next is not null;
    }

    public void Finish()
    {
        ImmutableArray<LayerPlace> history = _into.Parent is not null ? []
            : _joined is null ? _into.History.Insert(0, _from with { Parent = null, Filter = null })
            : _into.History.SetItem(0, _joined with { Bytes = _joined.Bytes + _from.Bytes });
        long left = _historyBytes;

        // A lookup may still be on its way to the parent, whose filter lacks these keys.
        _from.Parent!.Place = Layer.Place =
            _into with { Bytes = _into.Bytes + _from.Bytes, Filter = null, History = [.. history.TakeWhile(past => (left -= past.Bytes) >= 0)] };

        Layer.PeakBytes = Math.Max(Layer.PeakBytes, _from.Parent.PeakBytes);
        if (Layer.HasShrunkFrom(Layer.PeakBytes))
        {
            Layer.PeakBytes = Layer.Totals.Bytes;
            _keys.Reclaim(_into.Id);
        }
    }
}
