namespace Dike.Node.Directory;

/// <summary>
/// Whether the cluster can do without what a node that does not take part has on its disk. It can if each group that the node is a member of has a leader elsewhere: a leader has a
/// majority behind it that holds all that is decided, and that majority did not need the node.
/// </summary>
internal static class NodeNeed
{
    /// <param name="node">The node.</param>
    /// <param name="routes">The routing table of another node.</param>
    /// <param name="directoryLeader">The node that leads the directory's own group, as far as that one knows, or null.</param>
    /// <param name="groups">The only groups whose data it has lost, or null for all.</param>
    /// <returns>Why it is needed, or null.</returns>
    public static string? Of(string node, RoutingTable routes, string? directoryLeader, IReadOnlySet<int>? groups = null)
    {
        if (routes.Version == RoutingTable.Empty.Version)
        {
            return "it has not caught up with the directory yet";
        }

        if (directoryLeader is null || directoryLeader == node)
        {
            return "the directory has no leader yet";
        }

        foreach (RingRoute ring in routes.Rings)
        {
            for (int partition = 0; partition < ring.Partitions.Length; partition++)
            {
                PartitionRoute route = ring.Partitions[partition];
                if (groups?.Contains(route.Group) != false && route.Members.Contains(node) && (route.Leader is null || route.Leader == node))
                {
                    return route.Members.Length == 1
                        ? $"partition {partition} of ring '{ring.Name}' is nowhere else"
                        : $"partition {partition} of ring '{ring.Name}' has no leader without it";
                }
            }
        }

        return null;
    }
}
