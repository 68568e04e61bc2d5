using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Runtime;

/// <summary>The storage and transport that a host gives to <see cref="NodeComposition"/>. Clock and scheduler come with the options.</summary>
internal sealed class MemberEnvironment
{
    public required NodeIdentity Identity { get; init; }

    public required ClusterMembership Membership { get; init; }

    public required Roster Roster { get; init; }

    /// <inheritdoc cref="ShardSetup.Scaling"/>
    public required ScalingSetup? Scaling { get; init; }

    /// <inheritdoc cref="ShardSetup.Hosting"/>
    public Func<ClusterMap?>? Hosting { get; init; }

    public required FeatureGate Features { get; init; }

    public required ShardQueue Queue { get; init; }

    /// <inheritdoc cref="ShardSetup.Store"/>
    public required ILogStore Store { get; init; }

    /// <inheritdoc cref="ShardSetup.Recovered"/>
    public required Dictionary<GroupId, RecoveredState> Recovered { get; init; }

    public required ISnapshotRunner Snapshots { get; init; }

    public required IMarkStore Marks { get; init; }

    public FinishedSlots Finished { get; init; } = new(memory: null, boot: 0);

    /// <inheritdoc cref="ShardSetup.EndNode"/>
    public Action<Exception> EndNode { get; init; } = static _ => { };

    /// <summary>Writes the marks for which a full disk had no space.</summary>
    public required Action RetryMarks { get; init; }

    /// <inheritdoc cref="ShardSetup.RunAside"/>
    public required Action<Func<ShardInput>> RunAside { get; init; }

    /// <inheritdoc cref="ShardSetup.RunShard"/>
    public required Action<ApplyShard> RunShard { get; init; }

    /// <inheritdoc cref="ShardSetup.ProbeDisk"/>
    public required Action ProbeDisk { get; init; }

    /// <summary>A client for calls between groups. It does not share the limits and sessions of the application's client.</summary>
    public required BeginCall BeginCall { get; init; }

    /// <summary>Null in a simulation whose machines have no unique rules.</summary>
    public UniqueWorker? UniqueWorker { get; init; }

    /// <inheritdoc cref="ShardSetup.AddressOf"/>
    public required Func<string, string> AddressOf { get; init; }

    /// <inheritdoc cref="ShardSetup.OnStalled"/>
    public required Action<string> OnStalled { get; init; }

    public required ILoggerFactory Loggers { get; init; }

    /// <summary>Cancels reply delegates.</summary>
    public required CancellationToken Stopping { get; init; }

    /// <inheritdoc cref="ShardSetup.Stops"/>
    public Dictionary<GroupId, CleanStop> Stops { get; init; } = [];

    /// <inheritdoc cref="IDeployBarrier.IsRescue"/>
    public bool IsRescue { get; init; }
}
