namespace Dike;

/// <summary>Where and when a query runs. Add it as a parameter of a <see cref="QueryAttribute">query</see>; callers do not pass it.</summary>
public sealed class QueryContext
{
    internal QueryContext(string key, int partition, DateTimeOffset time) => (Key, Partition, Time) = (key, partition, time);

    /// <summary>The key that is read.</summary>
    public string Key { get; }

    /// <summary>The partition of that key.</summary>
    public int Partition { get; }

    /// <summary>The cluster's time in UTC, but never before the <see cref="CommandContext.Time"/> of a command that the query sees.</summary>
    /// <remarks>Later commands and queries of the key get no earlier time. A stale query that a follower answers does not promise that.</remarks>
    public DateTimeOffset Time { get; }

    /// <summary>Makes a context for a unit test.</summary>
    /// <param name="key">The key.</param>
    /// <param name="time">The time. Default: the Unix epoch.</param>
    /// <param name="partition">The partition.</param>
    /// <returns>The context.</returns>
    public static QueryContext ForTest(string key = "key", DateTimeOffset? time = null, int partition = 0)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new QueryContext(key, partition, time?.ToUniversalTime() ?? DateTimeOffset.UnixEpoch);
    }
}
