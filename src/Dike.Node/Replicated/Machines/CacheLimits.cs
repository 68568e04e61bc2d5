namespace Dike.Node.Replicated;

/// <summary>
/// How many live machines of one class a node keeps. Its groups get equal shares, because keys hash evenly. Not replicated: no result may depend
/// on it. The node's loop writes it, and apply threads may read an older share.
/// </summary>
internal sealed class CacheLimits
{
    public const int DefaultKeys = 262_144;

    /// <summary>A group keeps so many, however small its share is.</summary>
    public const int LeastKeys = 8;

    /// <summary>What a class's small machines may always take; see <see cref="CacheTarget"/>.</summary>
    public const int DefaultLeastBytes = 2 << 20;

    private int _keys = DefaultKeys;
    private long _bytes = long.MaxValue;
    private long? _leastBytes;

    public int Groups { get; private set; }

    /// <summary>Times the imports, so it must resolve microseconds. Without one they take no time.</summary>
    public Func<TimeSpan>? Clock { get; set; }

    public TimeSpan Now => Clock?.Invoke() ?? default;

    /// <summary>Where a group's <see cref="CacheTarget"/> starts. Null if the cache fills up to its limits.</summary>
    public long? LeastBytesPerGroup { get; private set; }

    public int KeysPerGroup { get; private set; } = DefaultKeys;

    public long BytesPerGroup { get; private set; } = long.MaxValue;

    /// <summary>What the suspended runs of a group's workflows may take besides.</summary>
    public long RunBytesPerGroup => BytesPerGroup / 2;

    /// <summary>A shorter run costs the garbage collector more than its replays would. Tests that evict keep runs of any length.</summary>
    public int LeastRunSteps => EvictsNow is null ? 24 : 0;

    /// <summary>In tests, asked after each entry and query whether to evict all that can be.</summary>
    public Func<bool>? EvictsNow { get; set; }

    public void Reset(int keys, long bytes, long? leastBytes = null)
    {
        (_keys, _bytes, _leastBytes, Groups) = (keys, bytes, leastBytes, 0);
        AddGroups(0);
    }

    public void AddGroups(int count)
    {
        Groups += count;
        int shares = Math.Max(Groups, 1);
        (KeysPerGroup, BytesPerGroup, LeastBytesPerGroup) = (_keys / shares, _bytes / shares, _leastBytes / shares);
    }
}
