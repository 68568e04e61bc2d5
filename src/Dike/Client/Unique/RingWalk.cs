namespace Dike.Client;

/// <summary>Where a walk over the keys of a ring goes on.</summary>
/// <param name="Ring">The layout that has the partition.</param>
/// <param name="Partition">The partition.</param>
/// <param name="After">The last key that was read, or empty.</param>
internal readonly record struct WalkPlace(RingRoute Ring, int Partition, string After);

/// <summary>Reads a ring page by page. After a split it continues in each child, after the last key that it has read of the parent.</summary>
internal static class RingWalk
{
    /// <param name="calls">Each page gets a whole timeout of them.</param>
    /// <param name="ring">The ring.</param>
    /// <param name="read">Gives a page, and the key after which the next one begins, or null at the end of the partition.</param>
    public static async IAsyncEnumerable<T> PagesAsync<T>(
        UniqueCalls calls, RingRoute ring, Func<UniqueCalls, WalkPlace, Task<(T Page, string? After)>> read)
    {
        Stack<WalkPlace> left = new(Enumerable.Range(0, ring.Partitions.Length).Reverse().Select(partition => new WalkPlace(ring, partition, "")));
        while (left.TryPop(out WalkPlace place))
        {
            (T Page, string? After) next;
            try
            {
                next = await read(calls.Renew(), place).ConfigureAwait(false);
            }
            catch (DikeException error) when (error.IsOfOldLayout && calls.Shell.Ring(ring.Name) is { } now && now.WasSplitFrom(place.Ring))
            {
                foreach (int child in now.PartitionsOf(place.Ring.Partitions[place.Partition].Group).Reverse())
                {
                    left.Push(new WalkPlace(now, child, place.After));
                }

                continue;
            }

            if (next.After is not null)
            {
                left.Push(place with { After = next.After });
            }

            yield return next.Page;
        }
    }
}
