using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>How far one replica's log reaches: the answer to <see cref="ClusterAction.Inspect"/>, as JSON.</summary>
internal sealed record ReplicaPosition
{
    public required string Node { get; init; }

    /// <summary>A replica that is deleted and copied again gets another id.</summary>
    public uint Id { get; init; }

    public uint Configuration { get; init; }

    public ImmutableArray<string> Members { get; init; } = [];

    public bool IsVoter { get; init; }

    /// <summary>False if it has halted, or its disk has lost entries.</summary>
    public bool IsSound { get; init; }

    /// <summary>Whether it may have forgotten votes, or the group may have entered a configuration without it.</summary>
    public bool MayLackEntries { get; init; }

    /// <summary>The number of the ballot in which the log was last written.</summary>
    public long Ballot { get; init; }

    /// <summary>Orders ballots of one number.</summary>
    public long BallotRank { get; init; }

    public long Decided { get; init; }

    public long Last { get; init; }

    /// <summary>Without it, a tool of release 0.6 would count the whole copy into the pause of a split.</summary>
    public bool CopiesWhileServing { get; init; } = true;

    /// <summary>Whether its machine has <see cref="StateScope.Partition"/>.</summary>
    public bool HasOneState { get; init; }
}
