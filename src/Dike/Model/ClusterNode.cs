namespace Dike;

/// <summary>A node as the directory lists it.</summary>
public sealed record ClusterNode
{
    /// <summary>Never reused. A node with a new data directory gets a new id.</summary>
    public int Id { get; init; }

    /// <summary>The node's name.</summary>
    public required string Name { get; init; }

    /// <summary>Where it is reached, as <c>host:port</c>; empty while unknown.</summary>
    public required string Address { get; init; }

    /// <summary>Its failure domain, or empty.</summary>
    public required string Zone { get; init; }

    /// <summary>Whether it takes replicas.</summary>
    public NodeState State { get; init; }

    /// <summary>Whether the node that answered is connected to it.</summary>
    public bool IsUp { get; init; }

    /// <summary>The number of partitions of which it is a member.</summary>
    public int Replicas { get; init; }

    /// <summary>The number of partitions that it leads.</summary>
    public int Leaders { get; init; }
}
