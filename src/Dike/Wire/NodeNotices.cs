using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>A node's <see cref="NodeStatus.Findings"/> and <see cref="NodeStatus.Warnings"/>.</summary>
internal sealed record NodeNotices(ImmutableArray<string> Findings, ImmutableArray<string> Warnings)
{
    public static NodeNotices None { get; } = new([], []);

    /// <inheritdoc cref="NodeStatus.Outboxes"/>
    public ImmutableArray<RingOutbox> Outboxes { get; init; } = [];

    /// <inheritdoc cref="NodeStatus.Consumers"/>
    public ImmutableArray<DikeConsumerStatus> Consumers { get; init; } = [];
}
