namespace Dike;

/// <summary>Selects the outbox entries that meet all its conditions.</summary>
/// <param name="Parts">Where to look.</param>
public sealed record OutboxFilter(OutboxParts Parts)
{
    /// <summary>The ring that holds the entries. Default: any.</summary>
    public string? Ring { get; init; }

    /// <summary>Selects only messages to or from this ring, which need not exist, or events parked by <c>consumer:NAME</c>. Default: all.</summary>
    public string? PeerRing { get; init; }
}
