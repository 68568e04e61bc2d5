using Dike.Node.Shards;

namespace Dike.Node.Runtime;

/// <summary>Tells a handler that never ends from one that is only slow on a starved machine, by its time on the processor.</summary>
/// <param name="shard">The handlers of one thread.</param>
/// <param name="limit">The most time for a handler, or for a procedure with its steps.</param>
/// <param name="looksPerSample">To read the times of all threads is dear.</param>
internal sealed class EndlessWatch(RunningHandler shard, TimeSpan limit, int looksPerSample)
{
    private (RunningHandler Running, long Number) _seen;
    private ThreadTimes? _sample;
    private TimeSpan _used;
    private int _looks;

    /// <returns>The outermost handler that runs, if it is past the limit.</returns>
    public (RunningHandler Running, long Number)? Look()
    {
        RunningHandler outermost = shard.Procedure.Number % 2 != 0 ? shard.Procedure : shard;
        if (_seen != (outermost, outermost.Number))
        {
            _seen = (outermost, outermost.Number);
            _sample = null;
            _used = TimeSpan.Zero;
            _looks = 0;
        }

        if (_seen.Number % 2 == 0 || ++_looks % looksPerSample != 0)
        {
            return null;
        }

        var now = new ThreadTimes();

        // Sample by sample, so that the long collections of a busy host cannot cancel what the handler has used between them.
        _used += TimeSpan.FromTicks(Math.Max(now.MostSince(_sample ?? now).Ticks, 0));
        _sample = now;
        return _used >= limit ? _seen : null;
    }
}
