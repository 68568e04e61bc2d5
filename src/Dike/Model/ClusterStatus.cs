using System.Collections.Immutable;

namespace Dike;

/// <summary>The cluster's nodes and placement, at one version of the directory.</summary>
public sealed record ClusterStatus
{
    /// <summary>Grows with every change.</summary>
    public long Version { get; init; }

    /// <summary>Whether rebalancing is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The nodes, in the order of their names.</summary>
    public required ImmutableArray<ClusterNode> Nodes { get; init; }

    /// <summary>The directory's own group.</summary>
    public required PartitionPlacement Directory { get; init; }

    /// <summary>The partitions of all rings.</summary>
    public required ImmutableArray<PartitionPlacement> Partitions { get; init; }

    /// <summary>The number of groups whose members have yet to change.</summary>
    public int MovesLeft { get; init; }

    /// <summary>The split that is under way, or else the last one. Null if no ring was ever ordered to split.</summary>
    public DikeRingSplit? Split { get; init; }

    /// <summary>One reason why the cluster is not balanced, or null.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Whether all active nodes are up, and all replicas and leaders are where they should be.</summary>
    public bool IsBalanced => WaitsFor is null;
}
