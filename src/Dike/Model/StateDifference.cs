namespace Dike;

/// <summary>Where two replicas of a partition first differ.</summary>
public sealed record StateDifference
{
    /// <summary>The state machine's name.</summary>
    public required string Machine { get; init; }

    /// <summary>The node whose replica has halted, or is in the minority.</summary>
    public required string Node { get; init; }

    /// <summary>The node that it was compared with.</summary>
    public required string OtherNode { get; init; }

    /// <summary>The key, or an empty string for the state of a whole partition. Null if all keys have equal states.</summary>
    public string? Key { get; init; }

    /// <summary>A path such as <c>_orders[17].Total</c>. Null if a replica lacks the key, or its state could not be read.</summary>
    public string? Member { get; init; }

    /// <summary>Whether the key was compared at one slot. Otherwise a command that only one replica has applied may explain the difference.</summary>
    public bool IsCertain { get; init; }

    /// <summary>The difference in words.</summary>
    public required string Description { get; init; }
}
