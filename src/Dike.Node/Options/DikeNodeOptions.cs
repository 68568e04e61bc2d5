using System.Net;
using Dike.Client;
using Dike.Node.Persistence;
using Dike.Paxos;
using Dike.Security;
using Dike.Settings;
using Dike.Storage;
using Microsoft.Extensions.Logging;

namespace Dike.Node;

/// <summary>
/// Everything a node is told at its start. Bound from the section <c>Dike</c> by the hosting extensions, or filled in code for <see cref="DikeNode.StartAsync"/>.
/// Checked once, at the start; a node keeps no reference to what it does not need afterwards.
/// </summary>
public sealed class DikeNodeOptions
{
    private static readonly TimeSpan DefaultElectionTimeout = TimeSpan.FromMilliseconds(500);

    private readonly BreakpointWatch _breakpoints = new();
    private TimeSpan? _electionTimeout;

    /// <summary>Who the node is and where it keeps its data.</summary>
    public NodeOptions Node { get; set; } = new();

    /// <summary>The cluster it belongs to.</summary>
    public ClusterOptions Cluster { get; set; } = new();

    /// <summary>Deadlines and limits of the node's own client.</summary>
    public NodeClientOptions Client { get; set; } = new();

    /// <summary>Limits on work and sizes.</summary>
    public LimitOptions Limits { get; set; } = new();

    /// <summary>The node's certificate and the cluster's CA, in place of <see cref="ClusterOptions.Secret"/> or beside it. Default: none.</summary>
    public NodeTlsOptions Tls { get; internal set; } = new();

    /// <summary>
    /// Whether the node may listen beyond loopback with neither a secret nor certificates. Any process that reaches its port then has full
    /// control of the cluster. It does not turn a secret or certificates off. Default: false.
    /// </summary>
    public bool Insecure { get; set; }

    /// <summary>Tokens and the host's own access rule.</summary>
    public AccessOptions Access { get; internal set; } = new();

    /// <summary>Scheduled backups. Default: none.</summary>
    public DikeBackupPlan Backups { get; } = new();

    /// <summary>The state-machine classes this node can run: <c>options.StateMachines.Add&lt;Arithmetic&gt;()</c>.</summary>
    public StateMachineCollection StateMachines { get; } = new();

    /// <summary>How long a node may be silent before it counts as gone. 4 heartbeat intervals or more, 60 s or less. Default: 500 ms.</summary>
    /// <remarks>Unless it is set, local nodes in Development wait up to 30 minutes for a node or handler that may be at a breakpoint.</remarks>
    public TimeSpan ElectionTimeout { get => _electionTimeout ?? DefaultElectionTimeout; set => _electionTimeout = value; }

    /// <summary>How often a node tells the others that it is there; also the length of a tick of the groups. 5 ms to 5 s. Default: 50 ms.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long a leader may answer linearizable queries alone after a majority has confirmed it. Zero turns that off: then every query, or every few that wait together, costs a round
    /// trip between the nodes. A node grants others no more than it says itself, so nodes may be changed one after the other. 0 to 10 s, in whole milliseconds. Default: 400 ms. After a
    /// start a node elects nobody but the last leader for this long; after the start that shortens it, for as long as it was before.
    /// </summary>
    public TimeSpan Lease { get; set; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// By how many percent the clocks of two nodes may run apart while a <see cref="Lease"/> lasts. Beyond that a query may miss what another leader has just decided. 1 to 100. Default: 10.
    /// </summary>
    public int LeaseDriftPercent { get; set; } = 10;

    /// <summary>
    /// How long what state machines of <see cref="Durability.Buffered"/> write may wait in memory for others to share a write with. It is looked at with each heartbeat. 1 ms to 1 min. Default: 100 ms.
    /// </summary>
    public TimeSpan BufferedInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// After how long without a synced write a node writes and syncs one block of 4 KiB to see whether its disk works: a node whose disk hangs falls silent, and others lead in its place. A
    /// longer interval spares the disk of an idle node, and a disk that hangs is noticed later; with zero it is noticed when there is something to write. 0 to 1 h. Default: half of
    /// <see cref="ElectionTimeout"/>.
    /// </summary>
    public TimeSpan? DiskProbeInterval { get; set; }

    /// <summary>
    /// How long the garbage collector should stop the process at most for its young generations. Where commands make these pauses longer, as those do that change a large state, the node asks for collections earlier
    /// than the runtime would, which takes a quarter of the time at most. Zero: it never asks. 0 to 1 s. Default: 0.
    /// </summary>
    public TimeSpan CollectionPause { get; set; }

    /// <summary>
    /// How long the node of a stopping host waits for requests and other hosted services before it saves and stops. Halfway, the host's client
    /// cancels its watches and long waits. Keep it well below the time after which the process is killed. 0 to 1 h. Default: 5 s.
    /// </summary>
    /// <remarks>It also bounds the wait for running effects and consumers, at a stop and before any other planned handover.</remarks>
    public TimeSpan MaxStopDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How many threads run handlers. Each has a share of the partitions, and a slow handler holds up only that share. It can change at any
    /// restart. With 0, handlers run on the node's own loop: that saves a thread switch, but a slow one stalls the whole node. 0 to 64.
    /// Default: half the cores, from 1 to 8.
    /// </summary>
    public int? Shards { get; set; }

    internal int ShardCount => Shards ?? Math.Clamp(Environment.ProcessorCount / 2, 1, 8);

    /// <summary>How long a shard's round takes on a platform without threads.</summary>
    internal Func<TimeSpan>? SimulatedRoundTime { get; set; }

    /// <summary>
    /// Whether some commands are run on a restored copy of their state first, to log what a restore would change (event 2415). A handler that never returns on such a copy then stops the node at once,
    /// instead of at its next restart. Default: true in a host whose environment is not <c>Production</c>, otherwise false.
    /// </summary>
    public bool Rehearse { get; set; }

    /// <summary>The part of the groups' settings that speaks of leases.</summary>
    internal PaxosOptions Leases => new() { LeaseMs = (int)Lease.TotalMilliseconds, LeaseDriftPercent = LeaseDriftPercent };

    /// <summary>Where reply delegates get their services from; each delegate runs in a scope of its own. Default: no services.</summary>
    public IServiceProvider? Services { get; set; }

    /// <summary>Where diagnostics go. Default: nowhere.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>The settings that could not be read. They are reported together with all other problems.</summary>
    internal List<SettingProblem> ReadProblems { get; } = [];

    /// <summary>Each setting as it was typed and as it was read, by path, so that errors can quote it.</summary>
    internal Dictionary<string, (string Text, object Value)> TypedValues { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>What <see cref="OptionsCheck.Validate"/> has loaded for <see cref="Tls"/>.</summary>
    internal TlsContext? Certificates { get; set; }

    /// <summary>Set when the node starts, which may be after its clients were created.</summary>
    internal InProcessPort? InProcessPort { get; set; }

    /// <summary>The release of Dike that the node runs. Tests of upgrades set an earlier one.</summary>
    internal Version Release { get; set; } = Migration.ReleaseRule.Of(typeof(DikeNodeOptions).Assembly.GetName().Version!);

    /// <summary>What the node runs on.</summary>
    internal NodePlatform Platform { get; set; } = NodePlatform.Default;

    /// <summary>Opens the node's log. Default: the journal in files.</summary>
    internal OpenStore OpenStore { get; set; } = NodeStore.OpenJournal;

    /// <summary>Null keeps all records in memory.</summary>
    internal Stored.RecordStoreSetup? RecordStore { get; set; }

    /// <inheritdoc cref="Replicated.CacheLimits.EvictsNow"/>
    internal Func<bool>? EvictsNow { get; set; }

    /// <summary>A node without a host counts as running.</summary>
    internal Func<Groups.HostPhase> HostPhase { get; set; } = static () => Groups.HostPhase.Running;

    /// <summary>Asked after an effect has succeeded. True drops that success and runs it again, as a new leader would.</summary>
    internal Func<bool>? RepeatsEffect { get; set; }

    /// <summary>After how many slots a snapshot is due. 1 or more, equal on all nodes.</summary>
    internal int SnapshotEverySlots { get; set; } = 65_536;

    /// <inheritdoc cref="Groups.GroupOptions.LastSetBytes"/>
    internal long LastSetBytes { get; set; } = 1 << 20;

    /// <inheritdoc cref="Groups.GroupOptions.SessionExpiry"/>
    internal TimeSpan SessionExpiry { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Whether groups take snapshots when they go quiet and at a clean stop. Tests of the log turn it off.</summary>
    internal bool SavesAtRest { get; set; } = true;

    /// <summary>Whether others may join although the seeds name no other node: in a local cluster for development, and in the test kit.</summary>
    internal bool GrowsWithoutSeeds { get => field || IsLocalDevelopment; set; }

    /// <summary>The feature level that leaders log in place of the cluster's. Tests set it to write the logs of old releases.</summary>
    internal int? LoggedLevel { get; set; }

    /// <summary>Whether the node's host runs in the Development environment.</summary>
    internal bool IsDevelopment
    {
        get => StateMachines.IsDevelopment;
        set => StateMachines.IsDevelopment = value;
    }

    /// <summary>A cluster of several hosts may be under real load even in Development, and no debugger kills all its nodes at once.</summary>
    internal bool SavesBeforeAnswering
    {
        get => field || IsLocalDevelopment;
        set;
    }

    /// <summary>Null unless the node runs in Development, alone or on loopback.</summary>
    internal BreakpointWatch? Breakpoints => IsLocalDevelopment ? _breakpoints : null;

    /// <summary>How much longer than the election timeout a process or a handler may stand still, because it may be at a breakpoint.</summary>
    internal TimeSpan Grace => IsLocalDevelopment && _electionTimeout is null ? ClientSettings.LongestPause : TimeSpan.Zero;

    /// <summary>It does not follow a long election timeout, because a pause must be noticed before calls time out.</summary>
    internal TimeSpan PauseThreshold => TimeSpan.FromTicks(Math.Max(DefaultElectionTimeout.Ticks, 4 * HeartbeatInterval.Ticks));

    /// <inheritdoc cref="ClientSettings.ExcusesDelay"/>
    internal Func<TimeSpan, bool>? ExcusesDelay
    {
        get => field ?? (Breakpoints is { } watch ? time => watch.WasPausedWithin(time, Platform.MonotonicMs) : null);
        set;
    }

    /// <summary>Whether the node is alone or on loopback. Tests with virtual addresses set it.</summary>
    internal bool IsOnOneHost { get => field || Cluster.Seeds.Count <= 1 || Cluster.Seeds.All(IsLoopback); set; }

    private bool IsLocalDevelopment => IsDevelopment && IsOnOneHost;

    internal bool HasTls => Cluster.Secret is not null || Tls.IsEnabled;

    internal bool AcceptsPlaintext => !HasTls || Tls.Mode is TlsMode.Allowed or TlsMode.Preferred;

    /// <summary>Whether other hosts can reach the node's port. A node without threads is on a virtual network.</summary>
    internal bool ListensBeyondLoopback =>
        Platform.HasThreads && AddressSetting.Parse(Node.Listener?.Address ?? Node.Listen) is { } listen && !IsLoopback(listen.Text);

    // Any other name may resolve to another address at the next start.
    private static bool IsLoopback(string address) => AddressSetting.Parse(address)?.Canonical.Host is { } host
        && (IPAddress.TryParse(host, out IPAddress? ip) ? IPAddress.IsLoopback(ip) : host.Equals("localhost", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Keeps the node's log in another store than the journal in files: what an adapter's own extension calls. Only for a node with an empty data directory, and from then on for good: the node's
    /// votes are in its log. A store that has synced records and gives back none at a later start counts as a lost log, and an empty one where another has kept the log is refused.
    /// </summary>
    /// <param name="open">Opens the store in the node's data directory, for this node; called once per start, on the thread that starts it.</param>
    /// <returns>These options.</returns>
    public DikeNodeOptions UseLogStore(Func<DataDirectory, StoreIdentity, ILogger, ILogStore> open)
    {
        ArgumentNullException.ThrowIfNull(open);
        OpenStore = (directory, identity, logger) =>
        {
            var witness = new StoreWitness(directory);
            ILogStore log = open(directory, identity, logger);
            return new NodeStore(log, log.Abandon) { Witness = witness };
        };
        return this;
    }
}
