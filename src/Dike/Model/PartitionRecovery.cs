using System.Collections.Immutable;

namespace Dike;

/// <summary>How a partition that has lost its quorum would continue from its best replica, and what that may cost.</summary>
public sealed record PartitionRecovery
{
    /// <summary>The ring's name.</summary>
    public required string Ring { get; init; }

    /// <summary>The partition, from 0.</summary>
    public int Partition { get; init; }

    /// <summary>The partition's configuration when it was assessed. The recovery is refused if that has changed.</summary>
    public long Configuration { get; init; }

    /// <summary>The node whose replica is kept. All other replicas are deleted and copied from it.</summary>
    public required string Node { get; init; }

    /// <summary>The last slot that is kept.</summary>
    public long LastSlot { get; init; }

    /// <summary>The members whose replicas are down, lost or halted.</summary>
    public required ImmutableArray<string> Missing { get; init; }

    /// <summary>Whether the missing members may have acknowledged commands that the kept replica lacks.</summary>
    public bool MayLoseCommands { get; init; }
}
