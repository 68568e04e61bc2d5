using System.Collections.Immutable;

namespace Dike;

/// <summary>What a node says of itself and of its replicas, or why it has said nothing.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Address">Where it listens, as <c>host:port</c>; empty while unknown.</param>
public sealed record NodeStatus(string Name, string Address)
{
    /// <summary>The <see cref="Shortage"/> that free space does not end. Tools compare it, so its text must not change.</summary>
    internal const string DamagedStore = "Its RocksDB store is damaged. Restore a backup into a new data directory.";

    /// <summary>Why it did not answer; null if it did. Nothing else is known of it then.</summary>
    public string? Error { get; init; }

    /// <summary>How often it has been started on its data directory; null if it did not answer.</summary>
    public ulong? Boot { get; init; }

    /// <summary>Why it takes no commands (a full disk or a damaged store), or null.</summary>
    public string? Shortage { get; init; }

    /// <summary>What keeps this node or a ring from serving, each with its remedy. A replica's own problem is in <see cref="Groups"/>.</summary>
    public ImmutableArray<string> Findings { get; init; } = [];

    /// <summary>What does no harm yet but needs an operator, each with its remedy.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>The pending work of the partitions that it leads, sampled about once a second. Of very many rings, those with the oldest.</summary>
    public ImmutableArray<RingOutbox> Outboxes { get; init; } = [];

    /// <summary>Likewise their consumers, unless they are removed.</summary>
    public ImmutableArray<DikeConsumerStatus> Consumers { get; init; } = [];

    /// <summary>Its scheduled backups; null if it has no schedule.</summary>
    public DikeBackupStatus? Backup { get; init; }

    /// <summary>The cluster's feature level as this node sees it; null if it did not answer.</summary>
    public FeatureLevelStatus? FeatureLevel { get; init; }

    /// <summary>Its replicas, in the order of their groups' numbers. Many are read in several steps, so not at one moment.</summary>
    public ImmutableArray<GroupStatus> Groups { get; init; } = [];
}
