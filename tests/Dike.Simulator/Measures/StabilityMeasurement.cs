namespace Dike.Testing.Measures;

/// <summary>
/// Whether a leader that keeps a quorum is left alone, in every graph of links that there is: each is held for a while on a cluster under load, then all links are mended, then comes the
/// next. All labelled graphs, not only those that differ in shape: which node leads, and which stands next in line, matters.
/// </summary>
internal static class StabilityMeasurement
{
    private const long CallEveryUs = 50_000;
    private const long MendedUs = 2_000_000;
    private const int GraphsPerCluster = 64;
    private const double UsPerHour = 3_600_000_000;

    public static IEnumerable<StabilityMeasure> Run(MeasureOptions options) => options.Sizes.Select(nodes => Measure(options, nodes));

    private static StabilityMeasure Measure(MeasureOptions options, int nodes)
    {
        (int One, int Other)[] pairs = [.. from one in Enumerable.Range(0, nodes) from other in Enumerable.Range(one + 1, nodes - one - 1) select (one, other)];
        int graphs = 1 << pairs.Length;
        var parts = new StabilityMeasure[(graphs + GraphsPerCluster - 1) / GraphsPerCluster];
        MeasuredClusters.Run(parts.Length, options.Parallel, part =>
        {
            int first = part * GraphsPerCluster;
            parts[part] = Hold(options, nodes, pairs, first, Math.Min(graphs, first + GraphsPerCluster));
        });
        return new StabilityMeasure(
            nodes, parts.Sum(static part => part.Graphs), parts.Sum(static part => part.Hours), parts.Sum(static part => part.Acknowledged), parts.Sum(static part => part.LeaderChanges));
    }

    private static StabilityMeasure Hold(MeasureOptions options, int nodes, (int One, int Other)[] pairs, int first, int end)
    {
        var cluster = new MeasuredCluster(first + 1, nodes, CallEveryUs);
        cluster.Start();
        cluster.Run(MendedUs);
        long start = cluster.World.Now;
        int changesBefore = cluster.World.Observer.LeaderChanges;
        long acknowledgedBefore = cluster.Load.Acknowledged;
        int held = 0;
        for (int graph = first; graph < end; graph++)
        {
            // A bit that is set is a pair that is cut.
            (int One, int Other)[] cut = [.. pairs.Where((_, bit) => ((graph >> bit) & 1) != 0)];
            int lost = cut.Count(pair => pair.One == cluster.Leader || pair.Other == cluster.Leader);
            if (nodes - lost <= nodes / 2)
            {
                continue;
            }

            held++;
            long acknowledged = cluster.Load.Acknowledged;
            cluster.Cut(cut);
            cluster.Run(options.HoldMs * 1_000);
            cluster.Heal();
            if (cluster.Load.Acknowledged == acknowledged)
            {
                throw new MeasurementFailedException(FormattableString.Invariant(
                    $"{nodes} nodes, cut {string.Join(", ", cut)}: the leader, node {cluster.Leader}, has a quorum and acknowledged nothing for {options.HoldMs} ms."));
            }

            cluster.Run(MendedUs);
        }

        return new StabilityMeasure(
            nodes,
            held,
            (cluster.World.Now - start) / UsPerHour,
            cluster.Load.Acknowledged - acknowledgedBefore,
            cluster.World.Observer.LeaderChanges - changesBefore);
    }
}
