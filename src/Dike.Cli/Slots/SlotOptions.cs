namespace Dike.Cli.Slots;

/// <summary>What <c>skip</c>, <c>retry</c> and <c>go-on</c> were asked for.</summary>
internal sealed record SlotOptions
{
    /// <summary>Where nodes of the cluster are reached.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    public required int Group { get; init; }

    /// <summary>The slot; for <see cref="SlotOrderKind.GoOn"/> the last one of the log, or null if it is only to be said what would be lost.</summary>
    public required long? Slot { get; init; }

    public required SlotOrderKind Order { get; init; }

    /// <summary>The timeout and the credentials.</summary>
    public required DikeClientOptions Client { get; init; }

    public bool Json { get; init; }
}
