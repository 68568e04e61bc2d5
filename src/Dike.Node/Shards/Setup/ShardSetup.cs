using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Shards;

/// <summary>What a shard is made of. Every member is required, so that no caller can leave a capability out unnoticed.</summary>
internal sealed record ShardSetup
{
    public required NodeIdentity Identity { get; init; }

    public required ClusterMembership Membership { get; init; }

    /// <summary>The recovered and started journal.</summary>
    public required ILogStore Store { get; init; }

    /// <summary>What the journal gave back, by group; each is taken out when it is opened.</summary>
    public required Dictionary<GroupId, RecoveredState> Recovered { get; init; }

    public required StateMachineCollection Machines { get; init; }

    /// <summary>Null where the host places replicas itself, as the fault simulator does.</summary>
    public required ScalingSetup? Scaling { get; init; }

    /// <summary>Without <see cref="Scaling"/>, the map that says which rings share a log. Its nodes and placements are ignored.</summary>
    public Func<ClusterMap?>? Hosting { get; init; }

    public required FeatureGate Features { get; init; }

    public required RestoreGate RestoreGate { get; init; }

    /// <summary>Null where a shard runs without a queue.</summary>
    public OpenPolls? Polls { get; init; }

    public required GroupOptions GroupOptions { get; init; }

    /// <summary>Null where all groups have the same limits.</summary>
    public RingLimits? RingLimits { get; init; }

    /// <summary>Null where the heap is not watched.</summary>
    public HeapMeter? Heap { get; init; }

    public MemoryBudgets Budgets { get; init; } = MemoryBudgets.Ample;

    public required TimeSpan ElectionTimeout { get; init; }

    /// <inheritdoc cref="DikeNodeOptions.Grace"/>
    public TimeSpan Grace { get; init; }

    /// <inheritdoc cref="DikeNodeOptions.Breakpoints"/>
    public BreakpointWatch? Breakpoints { get; init; }

    /// <summary>How long a node must be silent, or a handler or effect must run, to count as paused.</summary>
    public TimeSpan PauseThreshold { get; init; }

    /// <summary>The size at which a frame of peer messages is sent and the next one begun, in bytes.</summary>
    public required int TargetFrameBytes { get; init; }

    /// <summary>The largest frame that carries the result of a call.</summary>
    public int MaxResultFrameBytes { get; init; } = int.MaxValue;

    /// <summary>The most bytes of arguments of commands of all groups that may wait for a slot or a decision at once.</summary>
    public required long MaxInFlightBytes { get; init; }

    /// <summary>The most bytes of payload that the logs of all groups should have in memory, besides those that are no longer than their group's snapshot.</summary>
    public required long MaxLogBytes { get; init; }

    /// <summary>How many bytes of the newest entries all long logs together keep in memory. Older ones are read from the <see cref="Store"/>, through <see cref="RunAside"/>.</summary>
    public required long RecentLogBytes { get; init; }

    /// <summary>Has work that waits for the disk done on another thread than the shard's, one after the other, and what it returns posted.</summary>
    public required Action<Func<ShardInput>> RunAside { get; init; }

    /// <summary>How long records that nobody waits for may be kept before they are handed to the journal.</summary>
    public required TimeSpan BufferedInterval { get; init; }

    /// <summary>After how long without a synced write the disk is probed; zero: never.</summary>
    public required TimeSpan DiskProbeInterval { get; init; }

    /// <summary>Has a block written to the disk that nobody needs, on another thread than the shard's, and <see cref="ProbeSynced"/> posted when it is synced.</summary>
    public required Action ProbeDisk { get; init; }

    /// <summary>Where marks of what is being applied are kept.</summary>
    public required IMarkStore Marks { get; init; }

    public FinishedSlots Finished { get; init; } = new(memory: null, boot: 0);

    /// <summary>Ends the node as a crash would, so that its supervisor starts it again.</summary>
    public Action<Exception> EndNode { get; init; } = static _ => { };

    /// <summary>Says which handler runs, for whoever looks on from another thread.</summary>
    public required RunningHandler Running { get; init; }

    /// <summary>Where the user's code runs. With none, it runs within the turns.</summary>
    public required ImmutableArray<ApplyShard> Shards { get; init; }

    /// <summary>Has a shard run its round, and <see cref="RoundEnded"/> posted.</summary>
    public required Action<ApplyShard> RunShard { get; init; }

    /// <summary>The node's snapshots.</summary>
    public required ISnapshotRunner Snapshots { get; init; }

    public required IReplyRunner Replies { get; init; }

    /// <summary>Takes what a handler in a ring has logged, and returns at once.</summary>
    public required Action<string, HandlerLog> WriteLog { get; init; }

    public required IEffectRunner Effects { get; init; }

    /// <summary>Sends what one group has to say to another and returns at once; <see cref="GroupCallEnded"/> is posted in the end.</summary>
    public required Action<GroupId, GroupCall> CallGroup { get; init; }

    /// <summary>The address of a node by its name, or an empty text while unknown.</summary>
    public required Func<string, string> AddressOf { get; init; }

    /// <summary>Told of each configuration of the directory's group that this node learns of: whom the log names, wherever links lead. On the shard's thread.</summary>
    public required Action<ConfigurationId, ImmutableArray<Member>> OnMembersDecided { get; init; }

    /// <summary>Told why a replica applies nothing any more with this build, once for each. On the shard's thread.</summary>
    public required Action<string> OnStalled { get; init; }

    /// <summary>The incarnations of members that never count again, because the log has named others in their places. On the shard's thread.</summary>
    public required Func<ImmutableSortedSet<ulong>> Superseded { get; init; }

    /// <summary>Tries again to write the node's small documents for which a full disk had no space. Called now and then, on the shard's thread.</summary>
    public required Action WriteLate { get; init; }

    /// <inheritdoc cref="DikeNodeOptions.SavesAtRest"/>
    public bool SavesAtRest { get; init; }

    /// <summary>What the last clean stop says of each group; each is taken out when it is opened.</summary>
    public Dictionary<GroupId, CleanStop> Stops { get; init; } = [];

    public required ILogger Logger { get; init; }
}
