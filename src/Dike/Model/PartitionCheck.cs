using System.Collections.Immutable;

namespace Dike;

/// <summary>The comparison of one partition's replicas.</summary>
public sealed record PartitionCheck
{
    /// <summary>The ring's name.</summary>
    public required string Ring { get; init; }

    /// <summary>The partition, from 0.</summary>
    public int Partition { get; init; }

    /// <summary>One row for each member. A member that did not answer has no hash.</summary>
    public required ImmutableArray<ReplicaCheck> Replicas { get; init; }

    /// <summary>Where replicas differ, including one that has halted. Null if none does, or their nodes cannot tell.</summary>
    public StateDifference? Difference { get; init; }

    /// <summary>A description for each replica whose indexes do not match its states, or could not be checked.</summary>
    public ImmutableArray<string> IndexProblems { get; init; } = [];

    /// <summary>Whether two replicas hold different states.</summary>
    public bool Differs =>
        Difference is not null || Replicas.Where(replica => replica.IsCompared).DistinctBy(replica => replica.StateHash).Count() > 1;

    /// <summary>Whether every member answered, all hold the same state, and their indexes match it.</summary>
    public bool Agrees => !Differs && IndexProblems.IsEmpty && Replicas.All(replica => replica.IsCompared);
}
