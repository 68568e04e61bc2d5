using Dike.Node;

namespace Dike.Testing.Tests.Rings;

/// <summary>Test clusters whose rings from <c>AddRing</c> get their partitions as on real nodes.</summary>
internal static class RingClusters
{
    public static DikeTestClusterOptions Options(Action<DikeNodeOptions>? configure = null, int nodes = 3) =>
        new DikeTestClusterOptions { Nodes = nodes, KeepsUnsizedRings = true }.Configure(node => configure?.Invoke(node));

    public static async Task<string[]> RingsAsync(this DikeTestCluster cluster) =>
    [
        .. from ring in (await cluster.Client.Admin.GetRoutingTableAsync()).Rings
           orderby ring.Name
           select $"{ring.Name} {ring.Partitions.Length}x{ring.Partitions[0].Members.Length}",
    ];

    public static async Task<string[]> WarningsAsync(this DikeTestCluster cluster) =>
        [.. (await cluster.Client.Admin.GetStatusAsync()).SelectMany(node => node.Warnings)];
}
