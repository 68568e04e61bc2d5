using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Planning;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>What a shard needs to take part in a cluster whose nodes change.</summary>
internal sealed record ScalingSetup
{
    public required MapStore Maps { get; init; }

    public NodeBuilds Builds { get; init; } = new();

    /// <summary>The nodes by which this one has taken its place; null for the founders.</summary>
    public required NodeTable? FirstNodes { get; init; }

    /// <summary>This node, with the address that it has by now.</summary>
    public required Func<NodeClaim> Claim { get; init; }

    /// <summary>False while the map's addresses may be those of a cluster that this one was copied from.</summary>
    public required Func<bool> TrustsAddresses { get; init; }

    /// <summary>Starts an attempt, with or without the files that groups share. Null only where the log cannot purge.</summary>
    public Func<bool, PurgeFiles>? BeginPurge { get; init; }

    public required int MaxMoves { get; init; }

    public required int MaxFrameBytes { get; init; }

    public required long? ReplaceAfterTicks { get; init; }

    /// <summary>The replica counts of the rings that this node's options declare.</summary>
    public required IReadOnlyDictionary<string, int> DeclaredReplicas { get; init; }

    /// <summary>Told when the routes name other nodes or addresses. On the shard's thread.</summary>
    public required Action OnNodesChanged { get; init; }
}

/// <summary>The next step of a purge in a node's files, off the event loop. It returns what it waits for, or null at the end.</summary>
/// <param name="snapshots">Each replica's snapshot, which the synced log names. Nothing older stays, and nothing of other groups.</param>
/// <exception cref="IOException">An operator must act.</exception>
internal delegate string? PurgeFiles(IReadOnlyDictionary<GroupId, Slot> snapshots);
