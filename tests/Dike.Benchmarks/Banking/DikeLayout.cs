using System.Collections.Immutable;

namespace Dike.Benchmarks.Banking;

/// <summary>How a cluster of the bank comparison divides its rings.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Title">Its name in the tables.</param>
/// <param name="Partitions">The partitions of each ring.</param>
/// <param name="SpreadsLeaders">Whether rings that call each other get their leaders on different nodes, which the planner would not do.</param>
internal sealed record DikeLayout(string Name, string Title, int Partitions, bool SpreadsLeaders = false)
{
    public static ImmutableArray<DikeLayout> All { get; } =
    [
        new("dike", "Dike", 1),
        new("dike-16", "Dike, 16 partitions", 16),
        new("dike-spread", "Dike, spread leaders", 1, SpreadsLeaders: true),
    ];

    public static DikeLayout Find(string? name) => All.Single(layout => layout.Name == name);
}
