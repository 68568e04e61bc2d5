using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>A node's <see cref="NodeStatus.Findings"/> and <see cref="NodeStatus.Warnings"/>.</summary>
internal sealed record NodeNotices(ImmutableArray<string> Findings, ImmutableArray<string> Warnings)
{
    /// <summary>The rest of a warning is an exception's text, which the dashboard may have to hide.</summary>
    public const string BeforeError = " Last error: ";

    public static NodeNotices None { get; } = new([], []);

    /// <inheritdoc cref="NodeStatus.Outboxes"/>
    public ImmutableArray<RingOutbox> Outboxes { get; init; } = [];

    /// <inheritdoc cref="NodeStatus.Consumers"/>
    public ImmutableArray<DikeConsumerStatus> Consumers { get; init; } = [];

    /// <summary>Null without a schedule.</summary>
    public DikeBackupStatus? Backup { get; init; }
}
