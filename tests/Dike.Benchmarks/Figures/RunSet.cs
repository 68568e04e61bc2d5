using System.Collections.Immutable;

namespace Dike.Benchmarks.Figures;

/// <summary>What several runs of the same load on the same system showed.</summary>
/// <param name="system">What was measured.</param>
/// <param name="size">What the load is told apart by: <see cref="Figure.Size"/>.</param>
internal sealed class RunSet(string system, int size)
{
    private readonly List<OrderedDictionary<string, double>> _runs = [];

    /// <summary>A run is over.</summary>
    /// <param name="measures">Its measures by their names, in the order in which they are printed; the same names in every run.</param>
    public void Add(OrderedDictionary<string, double> measures) => _runs.Add(measures);

    /// <summary>All measures over all runs.</summary>
    public IEnumerable<Figure> Figures(string prefix = "") => _runs[0].Keys.Select(metric => Figure.Of(system, prefix + metric, size, ValuesOf(metric)));

    /// <summary>A measure in terms of another system's, run by run.</summary>
    /// <param name="other">What ran in turns with this.</param>
    /// <param name="metric">The measure, with its unit.</param>
    /// <param name="name">What the ratio is called; by default the measure without its unit.</param>
    public Figure RatioTo(RunSet other, string metric, string? name = null) =>
        Figure.Of(null, "ratio_" + (name ?? metric[..metric.IndexOf('_', StringComparison.Ordinal)]), size, [.. ValuesOf(metric).Zip(other.ValuesOf(metric), (mine, others) => mine / others)]);

    /// <summary>One measure over all runs.</summary>
    public Figure FigureOf(string metric) => Figure.Of(system, metric, size, ValuesOf(metric));

    private ImmutableArray<double> ValuesOf(string metric) => [.. _runs.Select(run => run[metric])];
}
