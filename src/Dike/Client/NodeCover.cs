namespace Dike.Client;

/// <summary>
/// Few nodes that together hold all partitions of a ring: again and again the one that holds most of what is left. Greedy set cover, within a factor of ln n of the fewest (Chvátal 1979).
/// </summary>
internal static class NodeCover
{
    /// <returns>For each partition the member to ask; null where it has none.</returns>
    public static string?[] Of(RingRoute ring)
    {
        string?[] chosen = new string?[ring.Partitions.Length];
        IEnumerable<IGrouping<string, int>> left =
            from partition in Enumerable.Range(0, chosen.Length)
            where chosen[partition] is null
            from member in ring.Partitions[partition].Members
            group partition by member;
        while (left.MaxBy(held => held.Count()) is { } best)
        {
            foreach (int partition in best)
            {
                chosen[partition] = best.Key;
            }
        }

        return chosen;
    }
}
