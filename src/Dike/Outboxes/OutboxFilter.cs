namespace Dike;

/// <summary>The parts of an outbox.</summary>
[Flags]
public enum OutboxParts
{
    /// <summary>No entry.</summary>
    None = 0,

    /// <summary>Pending messages.</summary>
    Messages = 1,

    /// <summary>Pending effects.</summary>
    Effects = 2,

    /// <summary>Dead letters.</summary>
    DeadLetters = 4,

    /// <summary>All entries.</summary>
    All = Messages | Effects | DeadLetters,
}

/// <summary>Selects the outbox entries that meet all its conditions.</summary>
/// <param name="Parts">Where to look.</param>
public sealed record OutboxFilter(OutboxParts Parts)
{
    /// <summary>The ring that holds the entries. Default: any.</summary>
    public string? Ring { get; init; }

    /// <summary>Selects only messages to or from this ring, which need not exist. Default: no such condition.</summary>
    public string? PeerRing { get; init; }
}
