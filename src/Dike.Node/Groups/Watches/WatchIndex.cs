using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>A group's watched queries by the key that wakes them, and which of those keys have changed.</summary>
internal sealed class WatchIndex(MachineContract contract)
{
    private const string AnyKey = "";

    private static readonly EqualityComparer<Call> SameQuery = EqualityComparer<Call>.Create(
        (one, other) => (one!.Key, one.Method, one.Scan) == (other!.Key, other.Method, other.Scan)
            && one.Arguments.Span.SequenceEqual(other.Arguments.Span),
        HashOf);

    private readonly Dictionary<string, Dictionary<Call, WatchedQuery>> _byKey = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);

    public bool IsEmpty => _byKey.Count == 0;

    public IEnumerable<WatchedQuery> All => _byKey.Values.SelectMany(queries => queries.Values);

    public WatchedQuery GetOrAdd(Call call)
    {
        if (!_byKey.TryGetValue(KeyOf(call), out Dictionary<Call, WatchedQuery>? queries))
        {
            _byKey.Add(KeyOf(call), queries = new(SameQuery));
        }

        if (!queries.TryGetValue(call, out WatchedQuery? query))
        {
            queries.Add(call, query = new WatchedQuery(call));
        }

        return query;
    }

    /// <summary>Allowed while <see cref="All"/> is enumerated.</summary>
    public void Remove(WatchedQuery query)
    {
        string key = KeyOf(query.Call);
        if (_byKey[key].Remove(query.Call) && _byKey[key].Count == 0)
        {
            _byKey.Remove(key);
            _changed.Remove(key);
        }
    }

    /// <summary>Called for every command, so it only takes a note.</summary>
    public void Wake(string key)
    {
        Mark(key);
        Mark(AnyKey);
    }

    public void WakeAll() => _changed.UnionWith(_byKey.Keys);

    public WatchedQuery[] TakeChanged()
    {
        WatchedQuery[] changed = _changed.Count == 0 ? [] : [.. _changed.Order(StringComparer.Ordinal).SelectMany(key => _byKey[key].Values)];
        _changed.Clear();
        return changed;
    }

    public void Clear()
    {
        _byKey.Clear();
        _changed.Clear();
    }

    private static int HashOf(Call call)
    {
        HashCode hash = default;
        hash.Add((call.Key, call.Method, call.Scan));
        hash.AddBytes(call.Arguments.Span);
        return hash.ToHashCode();
    }

    private string KeyOf(Call call) => PollRules.WatchesPartition(call, contract) ? AnyKey : call.Key;

    private void Mark(string key)
    {
        if (_byKey.ContainsKey(key))
        {
            _changed.Add(key);
        }
    }
}
