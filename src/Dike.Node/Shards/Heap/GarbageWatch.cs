namespace Dike.Node.Shards;

/// <summary>
/// Keeps a process's resident memory near its live data. The runtime lets the old generation double before it collects it, and evicted
/// machines and replaced pages all die there. So this requests a background collection earlier, and never one that would stop the process.
/// </summary>
internal sealed class GarbageWatch(IHeap heap)
{
    /// <summary>The heap may grow by one part in so many between two collections.</summary>
    private const int LivePerGrowth = 6;

    private const long LeastGrowthBytes = 32 << 20;

    /// <summary>The rest after a collection, in multiples of its duration. It bounds what they cost.</summary>
    private const int RestPerCollection = 20;

    // What the heap held after the last requested collection, or less if it has shrunk since.
    private long _base = heap.Allocated;
    private (long Ms, long Number)? _asked;
    private long _notBeforeMs;

    /// <param name="nowMs">The monotonic clock.</param>
    public void Tick(long nowMs)
    {
        if (_asked is { } asked)
        {
            if (heap.LastFull.Number != asked.Number)
            {
                (_base, _asked, _notBeforeMs) = (heap.Used, null, nowMs + (RestPerCollection * (nowMs - asked.Ms)));
            }

            return;
        }

        // The young garbage counts only in the first figure, which is cheaper to read.
        long allocated = heap.Allocated;
        _base = Math.Min(_base, allocated);
        long most = _base + Math.Max(_base / LivePerGrowth, LeastGrowthBytes);
        if (allocated > most && nowMs >= _notBeforeMs && heap.CollectsInBackground && heap.Used > most)
        {
            _asked = (nowMs, heap.LastFull.Number);
            heap.Collect();
        }
    }
}
