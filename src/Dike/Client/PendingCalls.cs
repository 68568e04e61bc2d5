using Dike.Wire;

namespace Dike.Client;

/// <summary>The callers that wait, by call id. Used under the lock of <see cref="ClientShell"/>.</summary>
internal sealed class PendingCalls(Action<ICaller> resume)
{
    private readonly Dictionary<long, ICaller> _waiting = [];
    private long _lastId;

    /// <summary>While set, takes the callers whose calls end, for whoever has the lock to let them go on behind it: most of them call again at once, and would wait for it.</summary>
    public List<ICaller>? Ended { get; set; }

    public Action<ICaller> Resume => resume;

    public long Add(ICaller caller)
    {
        _waiting.Add(++_lastId, caller);
        return _lastId;
    }

    public bool Contains(long id) => _waiting.ContainsKey(id);

    public void Attempted(long id, NodeLink link)
    {
        if (Instrumentation.Source.HasListeners() && _waiting.GetValueOrDefault(id) is ObservedCaller observed)
        {
            observed.LastNode = (link.NodeName, link.Address);
        }
    }

    public void Complete(long id, Frame? reply, Exception? error)
    {
        bool isKnown = _waiting.Remove(id, out ICaller? caller);
        WireFormat.Require(isKnown);
        caller!.End(reply, error);
        if (Ended is { } ended)
        {
            ended.Add(caller);
        }
        else
        {
            Resume(caller);
        }
    }
}
