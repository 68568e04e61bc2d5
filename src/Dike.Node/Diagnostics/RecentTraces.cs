using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dike.Node.Diagnostics;

/// <summary>The trace contexts of a node's latest commands or events, which the log does not hold. Thread-safe.</summary>
internal sealed class RecentTraces<TId>
{
    /// <summary>Work that waits while more traced work than this arrives loses its later spans or links.</summary>
    private const int MaxTraces = 16_384;

    private readonly ConcurrentDictionary<(int Group, TId Id), ActivityContext> _traces = new();
    private readonly ConcurrentQueue<(int Group, TId Id)> _oldestFirst = new();

    public void Add(int group, TId id, ActivityContext trace)
    {
        _traces[(group, id)] = trace;
        _oldestFirst.Enqueue((group, id));
        if (_oldestFirst.Count > MaxTraces && _oldestFirst.TryDequeue(out (int, TId) oldest))
        {
            _traces.TryRemove(oldest, out _);
        }
    }

    public ActivityContext? Find(int group, TId id) => _traces.TryGetValue((group, id), out ActivityContext trace) ? trace : null;
}
