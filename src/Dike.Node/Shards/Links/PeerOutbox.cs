using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// What a turn sends to one node: envelopes of all groups, gathered into as few frames as fit the limit, those of bulk apart from the others. Owned by <see cref="NodeControl"/>; empty between turns.
/// A frame that the link does not take breaks the link: the groups are told so and send again, instead of missing a message in silence. What the receiver misses by itself does not: bulk
/// that finds no room is left out, and so are entries for a link that is far behind. That bounds what all leaders together send to one node.
/// </summary>
internal sealed class PeerOutbox(int targetFrameBytes)
{
    private readonly GatheredEnvelopes _ordinary = new(FrameKind.PeerMessages);
    private readonly GatheredEnvelopes _bulk = new(FrameKind.BulkMessages);
    private IPeerLink? _link;
    private Frame? _frame;
    private Action<WireWriter>? _writeFrame;

    // As of the first entries since the last frame left; null if there were none.
    private bool? _isBehind;

    /// <summary>The link to send on, or null: what is sent meanwhile is lost, as on a broken link.</summary>
    public IPeerLink? Link
    {
        get => _link;
        set
        {
            // What was gathered for the old link must not travel on the new one: its receiver would take it for fresh.
            Drop();
            _link = value;
        }
    }

    public void Add(in PeerEnvelope envelope)
    {
        if (_link is null)
        {
            return;
        }

        GatheredEnvelopes gathered = envelope.IsBulk ? _bulk : _ordinary;
        if (gathered == _ordinary && envelope.CarriesLog && (_isBehind ??= _link.IsBehind))
        {
            return;
        }

        gathered.Add(envelope);
        if (gathered.Bytes >= targetFrameBytes)
        {
            Send(gathered);
        }
    }

    public void Flush()
    {
        Send(_ordinary);
        Send(_bulk);
    }

    /// <summary>Sends one frame of another kind at once, ahead of what is gathered: none of them depends on the order among the kinds.</summary>
    public void Send(FrameKind kind, Action<WireWriter> writeBody)
    {
        if (_link?.Send(kind, writeBody) == false && kind != FrameKind.BulkMessages)
        {
            _link.Abort("it does not take what is sent fast enough");
        }
    }

    /// <summary>Sends a frame whose loss its sender notices, unless the link is behind.</summary>
    public bool TrySend(Frame frame)
    {
        _frame = frame;
        return _link is { IsBehind: false } && _link.Send(frame.Kind, _writeFrame ??= writer => _frame.Write(writer));
    }

    private void Send(GatheredEnvelopes gathered)
    {
        _isBehind = null;
        if (!gathered.IsEmpty)
        {
            Send(gathered.Kind, gathered.WriteBody);
            gathered.Clear();
        }
    }

    private void Drop()
    {
        _ordinary.Clear();
        _bulk.Clear();
        _isBehind = null;
    }
}
