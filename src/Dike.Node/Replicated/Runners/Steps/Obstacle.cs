namespace Dike.Node.Replicated;

internal enum ObstacleKind
{
    /// <summary>A prepared transaction has the key.</summary>
    LockedKey,

    /// <summary>A prepared transaction has some key of the ring, and may add it to the result of a look-up.</summary>
    LockedRing,

    /// <summary>The ring is being restored.</summary>
    ClosedRing,

    /// <summary>The claims of a unique rule, or an index, are not complete yet.</summary>
    Unready,
}

/// <summary>Why steps cannot run now. They leave no trace, and may run again later.</summary>
/// <param name="Kind">What is in the way.</param>
/// <param name="Ring">Where.</param>
internal sealed record Obstacle(ObstacleKind Kind, AppliedRing Ring)
{
    /// <summary>The locked key, or empty.</summary>
    public string Key { get; init; } = "";

    /// <summary>For a caller that does not wait; empty for a lock.</summary>
    public string Reason { get; init; } = "";

    public bool IsLock => Kind is ObstacleKind.LockedKey or ObstacleKind.LockedRing;
}
