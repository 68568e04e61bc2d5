using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The timers of a group whose commands have not run yet. Replicated state, changed only while an entry is applied: no clock ends a timer here, but an entry of the log that names
/// it, so that all replicas run its command at one slot, once. Owned by the <see cref="Applier"/>.
/// </summary>
internal sealed class TimerTable
{
    private readonly SortedSet<TimerId> _order = [];
    private readonly Dictionary<TimerId, PendingTimer> _byId = [];
    private readonly Dictionary<string, SortedSet<TimerId>> _byKey = new(StringComparer.Ordinal);

    public int Count => _order.Count;

    /// <summary>The bytes of the arguments of all that this table has ever had. Not replicated.</summary>
    public long BytesEverSet { get; private set; }

    /// <summary>The log time at which the next one is due, or null if there is none.</summary>
    public long? NextDue => _order.Count == 0 ? null : _order.Min.Due;

    /// <summary>All of them, in the order of their turns.</summary>
    public IEnumerable<PendingTimer> All => _order.Select(id => _byId[id]);

    /// <summary>Those that are due at a log time, in the order of their turns. Valid until the table changes.</summary>
    public IEnumerable<TimerId> DueAt(long logTime) => _order.TakeWhile(id => id.Due <= logTime);

    public PendingTimer? Find(TimerId id) => _byId.GetValueOrDefault(id);

    public void Add(PendingTimer timer)
    {
        bool isNew = _order.Add(timer.Id) & _byId.TryAdd(timer.Id, timer);
        Invariant.Require(isNew && _order.Count == _byId.Count, $"{timer.Id} of {_byId.Count}, {_order.Count} in order");
        if (!_byKey.TryGetValue(timer.Key, out SortedSet<TimerId>? ofKey))
        {
            _byKey.Add(timer.Key, ofKey = []);
        }

        ofKey.Add(timer.Id);
        BytesEverSet += timer.Arguments.Length;
    }

    /// <summary>Takes a timer out, because its command runs now.</summary>
    /// <returns>The timer; null if it has run, was forgotten, or is not due at <paramref name="logTime"/>: then nothing is to be done, whoever has proposed it.</returns>
    public PendingTimer? Take(TimerId id, long logTime)
    {
        if (id.Due > logTime || !_byId.Remove(id, out PendingTimer? timer))
        {
            return null;
        }

        SortedSet<TimerId> ofKey = _byKey[timer.Key];
        bool wasThere = _order.Remove(id) & ofKey.Remove(id);
        Invariant.Require(wasThere && _order.Count == _byId.Count, $"{id} of {_byId.Count}, {_order.Count} in order");
        if (ofKey.Count == 0)
        {
            _byKey.Remove(timer.Key);
        }

        return timer;
    }

    /// <summary>Drops all timers of a key.</summary>
    public void Forget(string key)
    {
        if (!_byKey.Remove(key, out SortedSet<TimerId>? ofKey))
        {
            return;
        }

        foreach (TimerId id in ofKey)
        {
            _order.Remove(id);
            _byId.Remove(id);
        }

        Invariant.Require(_order.Count == _byId.Count, $"key '{key}': {_byId.Count}, {_order.Count} in order");
    }
}
