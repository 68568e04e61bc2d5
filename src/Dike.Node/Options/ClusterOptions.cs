namespace Dike.Node;

/// <summary>The cluster a node belongs to.</summary>
public sealed class ClusterOptions
{
    /// <summary>The cluster's name, the same on all nodes: 1 to 64 letters, digits, <c>-</c>, <c>_</c> or <c>.</c>. Default: <c>dike</c>.</summary>
    public string Name { get; set; } = "dike";

    /// <summary>
    /// Where nodes listen, as <c>host:port</c>. To bootstrap a cluster, give its 1, 3 or 5 nodes the same list of all of them. To join a running
    /// cluster, list some of its members. Names are resolved at every connection.
    /// An entry may list several, separated by commas or spaces. <c>tcp://</c> is allowed, and the default port is 7400.
    /// The order does not matter. Default: none, a cluster of this node alone.
    /// </summary>
    public IList<string> Seeds { get; } = [];

    /// <summary>
    /// One string, shared by all nodes, that gives the cluster mutual TLS without files. Its holder has full control. 32 to 512 random
    /// characters, as from <c>openssl rand -hex 32</c>. To rotate it, list several, separated by commas. Default: none.
    /// </summary>
    public string? Secret { get; set; }

    /// <summary>
    /// The highest feature level that this node lets the cluster rise to, 7 or more. Set it to the active level during an upgrade of Dike
    /// to keep a downgrade possible. It never lowers the level. Default: no limit.
    /// </summary>
    public int? MaxFeatureLevel { get; set; }

    /// <summary>In how many replica moves one node takes part at once, 1 to 64. Default: 2.</summary>
    public int MaxMoves { get; set; } = 2;

    /// <summary>How fast each move copies a snapshot to this node, 1 MiB to 1 GiB. Default: 32 MiB.</summary>
    public int MoveBytesPerSecond { get; set; } = 32 << 20;

    /// <summary>
    /// After how long a node that is down is removed for good, if other nodes can take its replicas. 10 election timeouts to 30 days.
    /// Default: never.
    /// </summary>
    public TimeSpan? ReplaceAfter { get; set; }

    /// <summary>
    /// Whether a new cluster waits for the restore of a backup before it serves its rings. Set it on all nodes. A cluster that is restored or
    /// holds data does not wait. Default: false.
    /// </summary>
    public bool WaitForRestore { get; set; }

    /// <summary>Whether the configuration gives the seeds an empty value, as an unset shell variable does.</summary>
    internal bool HasEmptySeedsSetting { get; set; }
}
