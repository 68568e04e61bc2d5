using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// How much memory a group spends on small live machines, below the cache's limits. It starts low, and rises only while imports of evicted keys
/// take more than a small share of the time. So keys that are written once, or are cheap to import, stay packed. Not replicated.
/// </summary>
internal sealed class CacheTarget(CacheLimits limits)
{
    /// <summary>A class's imports may take one part in so many of a thread's time. With its eviction, a miss costs several imports.</summary>
    private const int TimePerImportTime = 200;

    /// <summary>The import time that can be saved up, so that a few misses in a row do not raise the target.</summary>
    private static readonly TimeSpan MostSpare = TimeSpan.FromMicroseconds(500);

    /// <summary>Without misses, the target halves in this time.</summary>
    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(20);

    /// <summary>A pause between calls counts only this long, or the load that ends it would begin by evicting the keys that it needs.</summary>
    private static readonly TimeSpan CountedPause = TimeSpan.FromSeconds(2);

    /// <summary>After so long, a load has ended and not paused.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private double _earned;
    private TimeSpan _spare;
    private TimeSpan _now;

    public long Bytes => limits.LeastBytesPerGroup is { } least ? least + (long)_earned : long.MaxValue;

    /// <summary>A cold key has been imported for a call. It gets room of its own if the imports have used up their share of the time.</summary>
    public void NoteMiss(long bytes, TimeSpan began, TimeSpan ended, long liveBytes)
    {
        Advance(began);
        _spare -= ended - began;
        if (_spare < TimeSpan.Zero)
        {
            _spare = TimeSpan.Zero;
            Raise(bytes, liveBytes);
        }
    }

    /// <summary>Never by more than is live, or a cache at its limits would earn room that it cannot use.</summary>
    public void Raise(long bytes, long liveBytes) => _earned = Math.Min(_earned + bytes, liveBytes);

    /// <summary>The target falls for the part of the time whose share the imports have not needed.</summary>
    public void Advance(TimeSpan now)
    {
        double divisor = (double)TimePerImportTime * Math.Max(limits.Groups, 1);
        TimeSpan gap = now - _now;
        TimeSpan gain = (gap > CountedPause && gap < LongestPause ? CountedPause : gap) / divisor;
        if (gain <= TimeSpan.Zero)
        {
            // Less than a tick, which adds up with the next call.
            return;
        }

        (_spare, _now) = (_spare + gain, now);
        if (_spare > MostSpare)
        {
            _earned *= Math.Pow(0.5, (_spare - MostSpare) / HalfLife * divisor);
            _spare = MostSpare;
        }

        Invariant.Require(_earned >= 0, $"a cache has earned {_earned} bytes");
    }
}
