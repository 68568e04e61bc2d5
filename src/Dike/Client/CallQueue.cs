namespace Dike.Client;

/// <summary>
/// Gives calls their <see cref="CallPlaces"/>, and holds those that must wait. Lanes take turns, and each is first in, first out.
/// A queued call was never sent, and has no id from a session. Owned by <see cref="CallFlow"/>.
/// </summary>
internal sealed class CallQueue(ClientSettings settings)
{
    public const int DefaultBytes = 64 << 20;

    /// <summary>An estimate of what a queued call holds besides its arguments.</summary>
    private const int CallBytes = 1 << 10;

    private readonly CallPlaces _places = new(settings.MaxInFlight);
    private readonly Dictionary<long, LinkedListNode<PendingCall>> _calls = [];
    private readonly Dictionary<CallLane, LinkedListNode<LinkedList<PendingCall>>> _lanes = [];
    private readonly LinkedList<LinkedList<PendingCall>> _turns = [];
    private readonly SortedSet<(TimeSpan At, long Id)> _expiries = [];
    private long _bytes;

    public int Count => _calls.Count;

    public IEnumerable<long> Ids => _calls.Keys;

    public TimeSpan NextExpiry => Count == 0 ? TimeSpan.MaxValue : _expiries.Min.At;

    public PendingCall? Find(long id) => _calls.GetValueOrDefault(id)?.Value;

    public PendingCall? FindExpired(TimeSpan now) => NextExpiry <= now ? Find(_expiries.Min.Id) : null;

    /// <summary>Gives a new call a place, unless it must wait. Call <see cref="TakeNext"/> until it returns null first.</summary>
    public bool TryAdmit(PendingCall call)
    {
        // Without a queue the reserve would refuse calls below MaxInFlight.
        bool isAdmitted = settings.MaxQueuedBytes == 0 ? _places.HasPlace : _places.HasRoomFor(call) && !_places.ExceedsShare(call) && MayPass(call);
        if (isAdmitted)
        {
            _places.Take(call);
        }

        return isAdmitted;
    }

    public void Free(PendingCall call) => _places.Free(call);

    /// <summary>False if the queue is full. Its last eighth is kept for lanes that have no call in it.</summary>
    public bool TryAdd(PendingCall call)
    {
        LinkedListNode<LinkedList<PendingCall>>? lane = _lanes.GetValueOrDefault(CallLane.Of(call));
        if (_bytes + BytesOf(call) > settings.MaxQueuedBytes - (lane is null ? 0 : settings.MaxQueuedBytes / 8))
        {
            return false;
        }

        if (lane is null)
        {
            lane = _turns.AddLast(new LinkedList<PendingCall>());
            _lanes.Add(CallLane.Of(call), lane);
        }

        _calls.Add(call.Id, lane.Value.AddLast(call));
        _expiries.Add(ExpiryOf(call));
        _bytes += BytesOf(call);
        return true;
    }

    public void Remove(PendingCall call)
    {
        _calls.Remove(call.Id, out LinkedListNode<PendingCall>? node);
        LinkedList<PendingCall> calls = node!.List!;
        calls.Remove(node);
        _expiries.Remove(ExpiryOf(call));
        _bytes -= BytesOf(call);
        if (calls.Count == 0)
        {
            _lanes.Remove(CallLane.Of(call), out LinkedListNode<LinkedList<PendingCall>>? lane);
            _turns.Remove(lane!);
        }
    }

    /// <summary>Gives a place to the call whose turn it is, or returns null. Few lanes are skipped, because each holds a whole share.</summary>
    public PendingCall? TakeNext()
    {
        for (int left = _turns.Count; left > 0 && _places.HasPlace && !IsBlocked(); left--)
        {
            LinkedListNode<LinkedList<PendingCall>> lane = _turns.First!;
            _turns.RemoveFirst();
            _turns.AddLast(lane);
            PendingCall call = lane.Value.First!.Value;
            if (!_places.ExceedsShare(call))
            {
                Remove(call);
                _places.Take(call);
                return call;
            }
        }

        return null;
    }

    private static long BytesOf(PendingCall call) => (long)CallBytes + call.Request.ArgumentBytes;

    /// <summary>Whether the next call waits for room. It keeps its turn, or smaller calls would starve it.</summary>
    private bool IsBlocked() => _turns.First!.Value.First!.Value is var next && !_places.HasRoomFor(next) && !_places.ExceedsShare(next);

    private bool MayPass(PendingCall call) => Count == 0 || (!_lanes.ContainsKey(CallLane.Of(call)) && (CallPlaces.IsSmall(call) || !IsBlocked()));

    /// <summary>Under lasting overload, each call would otherwise be sent just before its deadline, and end with an unknown outcome.</summary>
    private (TimeSpan At, long Id) ExpiryOf(PendingCall call) =>
        (call.Deadline - TimeSpan.FromTicks(Math.Min(call.Request.Timeout.Ticks, settings.Timeout.Ticks) / 5), call.Id);
}
