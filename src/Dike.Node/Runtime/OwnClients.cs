namespace Dike.Node.Runtime;

/// <summary>Clients in a node's own process. They connect with their first call.</summary>
internal static class OwnClients
{
    /// <param name="options">The node's.</param>
    /// <param name="address">Where the node is reached.</param>
    /// <param name="clusterId">The cluster that it belongs to.</param>
    /// <param name="maxInFlight">The most calls at once.</param>
    public static DikeClient Create(DikeNodeOptions options, string address, Func<Guid> clusterId, int maxInFlight)
    {
        var settings = new DikeClientOptions
        {
            Timeout = options.Client.Timeout,
            MaxInFlight = maxInFlight,
            MaxFrameBytes = options.Limits.MaxFrameBytes,
            ClusterName = options.Cluster.Name,
            ClusterId = clusterId,
        };
        if (options.LoggerFactory is not null)
        {
            settings.LoggerFactory = options.LoggerFactory;
        }

        return DikeClient.Create([.. options.Cluster.Seeds.Prepend(address).Distinct(StringComparer.Ordinal)], settings);
    }
}
