namespace Dike.Client;

/// <summary>Merges the partitions' ordered keys into the first so many of the ring. Pure.</summary>
internal sealed class PageMerge<T>(int count, int partitions)
{
    // An item, or the place from which a partition is unread.
    private readonly PriorityQueue<(T? Item, (int Partition, string After)? Gap), string> _next = new(StringComparer.Ordinal);

    public List<T> Items { get; } = [];

    /// <summary>What to ask of each partition at first. Keys hash evenly, so twice the mean seldom takes a second call.</summary>
    public int Share => Math.Min(count, (2 * count / partitions) + 4);

    public int Missing => count - Items.Count;

    public void Add(int partition, ScanPage<T> page)
    {
        page.Items.ForEach(one => _next.Enqueue((one.Item, null), one.Key));
        if (page.GoesOnAfter is { } after)
        {
            _next.Enqueue((default, (partition, after)), after + '\0');
        }
    }

    /// <returns>Where a partition must be read further before the merge can go on; null when it is done.</returns>
    public (int Partition, string After)? Advance()
    {
        while (Missing > 0 && _next.TryDequeue(out (T? Item, (int, string)? Gap) next, out _))
        {
            if (next.Gap is not null)
            {
                return next.Gap;
            }

            Items.Add(next.Item!);
        }

        return null;
    }
}
