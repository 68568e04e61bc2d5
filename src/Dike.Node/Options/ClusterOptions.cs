namespace Dike.Node;

/// <summary>The cluster a node belongs to.</summary>
public sealed class ClusterOptions
{
    /// <summary>The cluster's name, the same on all nodes: 1 to 64 letters, digits, <c>-</c>, <c>_</c> or <c>.</c>. Default: <c>dike</c>.</summary>
    public string Name { get; set; } = "dike";

    /// <summary>
    /// Where the nodes of the cluster listen, as <c>host:port</c>, this node included: 1, 3 or 5. Names are resolved at every connection.
    /// An entry may list several, separated by commas or spaces. <c>tcp://</c> is allowed, and the default port is 7400.
    /// The order does not matter. Default: none, a cluster of this node alone.
    /// </summary>
    public IList<string> Seeds { get; } = [];

    /// <summary>
    /// The highest feature level that this node lets the cluster rise to, 1 or more. Set it to the active level during an upgrade of Dike
    /// to keep a downgrade possible. It never lowers the level. Default: no limit.
    /// </summary>
    public int? MaxFeatureLevel { get; set; }
}
