using System.Collections.Immutable;
using Dike.Node;

namespace Dike.Testing.Simulation;

/// <summary>What can go wrong in a run. Every kind has one way to be carried out by the simulation and one probe that tells that it had an effect.</summary>
internal enum FaultKind
{
    /// <summary>Frames vanish: <see cref="PlannedFault.Rate"/> is the share.</summary>
    Loss = 1,

    /// <summary>Frames take longer: Rate is the mean extra delay in milliseconds, drawn exponentially.</summary>
    Delay = 2,

    /// <summary>Frames overtake each other on one link; Rate is the share held back.</summary>
    Reorder = 3,

    /// <summary>Frames arrive twice, the second time up to a second later; Rate is the share.</summary>
    Duplicate = 4,

    /// <summary>Recorded frames of minutes ago arrive again, also of earlier ballots, boots and configurations; Rate is the share.</summary>
    LateReplay = 5,

    /// <summary>Nothing passes from <see cref="PlannedFault.Node"/> to <see cref="PlannedFault.Other"/>, the other direction works.</summary>
    OneWayPartition = 6,

    /// <summary>Some pairs of nodes do not hear each other, so that nodes disagree on who is there; Variant picks the graph (0 random, 1 quorum loss, 2 constrained election, 3 chained, 4 ring, 5 star).</summary>
    PartialPartition = 7,

    /// <summary>The nodes fall into two sides that do not hear each other; Variant is the bit set of one side.</summary>
    FullPartition = 8,

    /// <summary>One link is slow: Rate is its bandwidth in KiB per second.</summary>
    SlowLink = 9,

    /// <summary>One link holds everything back and then lets it go at once.</summary>
    CloggedLink = 10,

    /// <summary>A node ends without a word at an effect boundary (Variant: 0 before an append, 1 between append and sync, 2 between sync and sends, 3 between sends and answers) and starts again after the fault's length.</summary>
    Crash = 11,

    /// <summary>All nodes crash at once.</summary>
    CrashAll = 12,

    /// <summary>A node stops as planned (leadership handed over) and starts again.</summary>
    Restart = 13,

    /// <summary>A node stands still, or one of its shards (at odd times); what arrives meanwhile is handled afterwards.</summary>
    Pause = 14,

    /// <summary>Every sync of a node takes Rate milliseconds longer.</summary>
    SlowDisk = 15,

    /// <summary>At the next crash of the node, any subset of its unsynced writes is lost.</summary>
    LostWrites = 16,

    /// <summary>At the next crash of the node, its last write is torn.</summary>
    TornWrite = 17,

    /// <summary>A write of the node lands on others before it, and its own place keeps what was there.</summary>
    MisdirectedWrite = 18,

    /// <summary>A synced record of the node changes at rest.</summary>
    BitRot = 19,

    /// <summary>The node's disk is full for a while: no file may grow.</summary>
    FullDisk = 20,

    /// <summary>The node's n-th disk call from now on fails, whatever it does (Variant is n, from 1). Then the node ends, at once or when it needs what that call was for, and is started again.</summary>
    DiskError = 21,

    /// <summary>A node loses its directory and starts empty after the fault's length, as a new incarnation.</summary>
    WipedDisk = 22,

    /// <summary>A node's wall clock jumps by Rate seconds.</summary>
    ClockJump = 23,

    /// <summary>A node's monotonic clock runs Rate times as fast, within the bound that leases rest on.</summary>
    ClockDrift = 24,

    /// <summary>As above, beyond the bound: stale lease reads are then allowed to the checkers, nothing else is.</summary>
    ClockDriftBeyondBound = 25,

    /// <summary>A group changes its members (Variant: 0 grow, 1 shrink, 2 replace one, 3 swap as many as there are others).</summary>
    MembershipChange = 26,

    /// <summary>A group's leadership is transferred on request, to <see cref="PlannedFault.Node"/> or, if that is -1, to any other member.</summary>
    LeadershipTransfer = 27,

    /// <summary>A replica is told to take a snapshot now.</summary>
    Snapshot = 28,

    /// <summary>A client sends the same request again, to another node, while the first is under way; Rate is the share of requests.</summary>
    DuplicateRequest = 29,

    /// <summary>A client calls, stays silent for longer than a session lives, and calls again; Variant is the client, from 0.</summary>
    SessionExpiry = 30,

    /// <summary>
    /// A new build is rolled out, node after node within the fault's length; the log raises the machine version once every member has it (Variant: 0 forward, 1 one node
    /// goes back to the old build on the way).
    /// </summary>
    MixedVersions = 31,

    /// <summary>
    /// The present leader of a group is cut off (Variant: 0 from all, 1 with a minority, 3 it hears nobody, 4 nobody hears it, 5 from all, who restart) or stands still (2: its backlog
    /// is then handled before its timers), while its clock runs Rate times as fast and the others' as far on the other side of right.
    /// </summary>
    LeaderIsolation = 32,

    /// <summary>All messages of one kind vanish; Variant is the kind's ordinal on the wire.</summary>
    MessageLoss = 33,

    /// <summary>Leaders of a group, one after the other, append what reaches one member or none, and are then cut off (Variant 0) or die (1) and come back.</summary>
    CompetingCandidates = 34,

    /// <summary>While it lasts, old frames arrive everywhere whenever a ballot or a configuration begins; one begins through a transfer (Variant 0) or a change of members (1).</summary>
    AimedReplay = 35,

    /// <summary>A node dies while it installs a snapshot (Variant 0), while it recovers (1), right behind the append of a promise (2) or of a stop-sign (3), just after it became leader (4).</summary>
    AimedCrash = 36,

    /// <summary>A node's machine is suspended: the node stands still, and its monotonic clock with it, while its wall clock goes on.</summary>
    Suspend = 37,

    /// <summary>
    /// A copy of a node's directory is made, brought back after the fault's length, and taken away after as long again: all others must refuse it (Variant: 0 the node has been started since it was
    /// made, 1 the node has had another directory since).
    /// </summary>
    OldCopy = 38,
}

/// <summary>One fault of a plan.</summary>
/// <param name="Kind">What goes wrong.</param>
/// <param name="AtMs">When it begins, in virtual milliseconds.</param>
/// <param name="LengthMs">How long it lasts; 0 for what happens at one instant.</param>
/// <param name="Node">The node it hits, or -1 for all.</param>
/// <param name="Other">The other end of a link, or -1.</param>
/// <param name="Rate">See <see cref="FaultKind"/>.</param>
/// <param name="Variant">See <see cref="FaultKind"/>.</param>
internal sealed record PlannedFault(FaultKind Kind, long AtMs, long LengthMs, int Node = -1, int Other = -1, double Rate = 0, long Variant = 0);

/// <summary>Everything a run depends on: the same plan gives the same run, byte for byte.</summary>
/// <param name="Seed">Draws what the plan leaves open: delays, workload, contents.</param>
/// <param name="Nodes">1 to 7.</param>
/// <param name="Replicas">Replicas per group: 1 to 7, at most <paramref name="Nodes"/>.</param>
/// <param name="Groups">Partitions of the ring, or the rings of a shared log.</param>
/// <param name="Clients">Clients, each with one call under way at a time.</param>
/// <param name="Commands">How many calls the workload makes in all.</param>
/// <param name="SnapshotEverySlots">After how many slots a replica takes a snapshot: small, so that logs wrap several times.</param>
/// <param name="FaultsUntilMs">When the faults end: from then on the run demands progress, convergence and bounded recovery.</param>
/// <param name="Faults">The faults, ascending by <see cref="PlannedFault.AtMs"/>.</param>
internal sealed record FaultPlan(
    long Seed, int Nodes, int Replicas, int Groups, int Clients, int Commands, int SnapshotEverySlots, long FaultsUntilMs, ImmutableArray<PlannedFault> Faults)
{
    /// <summary>How the groups keep their entries. Below <see cref="Durability.Synced"/> a plan may kill only a minority of the nodes: beyond that losses are no fault.</summary>
    public Durability Durability { get; init; }

    /// <summary>How many transactions run besides the <see cref="Commands"/>.</summary>
    public int Transactions { get; init; }

    /// <summary>Whether its groups are rings in one shared log, which needs <see cref="Durability.Synced"/>.</summary>
    public bool SharesLog { get; init; }

    /// <summary>Apply shards per node: 2 or 3 for half of the seeds, and none for the others.</summary>
    public int Shards => Seed % 4 >= 2 ? (int)(Seed % 4) : 0;
}
