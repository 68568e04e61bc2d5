namespace Dike.Storage.Files;

/// <summary>
/// Group commit without a timer. A busy journal yields its core before each write, so that threads which wait for a core add their records first.
/// That returns at once if none waits. Otherwise CPU time is what limits the node, and fewer, larger writes save it.
/// </summary>
internal sealed class WritePace(TimeProvider clock, Action yield, int few = WritePace.FewRecords)
{
    /// <summary>A batch of commands is two records. Up to this average, latency matters more than the number of writes.</summary>
    public const int FewRecords = 6;

    /// <summary>After a long yield, none follows for this multiple of its time. That bounds what unrelated work on the host can cost.</summary>
    public const int BackoffFactor = 10;

    public static readonly TimeSpan LongYield = TimeSpan.FromMilliseconds(3);

    private const int AveragedWrites = 8;

    private double _records;
    private long _nextYieldAt = long.MinValue;

    /// <summary>Whether recent writes had many records.</summary>
    public bool IsBusy => _records > few;

    // Capped, or one burst would count for dozens of writes.
    public void OnWrite(int records) => _records += (Math.Min(records, 4 * few) - _records) / AveragedWrites;

    public void AwaitMore()
    {
        if (IsBusy && clock.GetTimestamp() is var start && start >= _nextYieldAt)
        {
            yield();
            long end = clock.GetTimestamp();
            _nextYieldAt = clock.GetElapsedTime(start, end) > LongYield ? end + (BackoffFactor * (end - start)) : end;
        }
    }
}
