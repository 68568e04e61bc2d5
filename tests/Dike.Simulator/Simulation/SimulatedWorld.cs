using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Paxos;
using Dike.Testing.Virtual;
using Dike.Transport;

namespace Dike.Testing.Simulation;

/// <summary>Everything of one run: time, network, nodes, clients, and who looks on. Made from a plan; nothing in it depends on anything else.</summary>
internal sealed class SimulatedWorld
{
    /// <summary>Few, so that clients meet on them.</summary>
    public const int KeysPerGroup = 2;

    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(50);

    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a session lives without a command where the plan lets one end: not so long that a run would be over by then.</summary>
    public static readonly TimeSpan ShortSession = TimeSpan.FromSeconds(5);

    public static readonly TransportLimits Limits = new();

    /// <summary>The longest time that a frame takes without faults.</summary>
    private static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(300);

    /// <summary>The longest time that a reply delegate waits for its thread.</summary>
    private static readonly TimeSpan TaskDelay = TimeSpan.FromMilliseconds(2);

    private readonly SortedDictionary<(int Version, bool HasProofs), SimulatedBuild> _builds = [];

    private readonly List<SimulatedNode> _nodes = [];
    private readonly List<SimulatedClient> _clients = [];
    private readonly SortedDictionary<int, Action<string>> _waiting = [];

    public SimulatedWorld(FaultPlan plan, Action<string>? lines)
    {
        Plan = plan;
        foreach ((int Version, bool HasProofs) build in new[] { (1, false), (1, true), (2, false), (2, true) })
        {
            _builds[build] = new SimulatedBuild(build.Version, build.HasProofs, hasRevision: plan.SharesLog);
        }

        Rings = new PlanRings(plan);
        Time = LoopTime.NewLoop(plan.Seed);
        Trace = new RunTrace(Time, lines);
        Random = new DeterministicRandom((ulong)plan.Seed, 12);
        Membership = new ClusterMembership(
            new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
            "simulation",
            [.. Enumerable.Range(0, plan.Nodes).Select(index => new FoundingMember(SimulatedNode.NameOf(index), SimulatedNode.IncarnationOf(index, 0), new ReplicaId((uint)index + 1)))]);
        GroupOptions = new GroupOptions
        {
            Paxos = DrawPaxos(plan),
            MaxBatchBytes = 4 << 10,
            SessionExpiry = plan.Faults.Any(fault => fault.Kind == FaultKind.SessionExpiry) ? ShortSession : TimeSpan.FromSeconds(30),
            CheckpointEverySlots = 16,
            SnapshotEverySlots = plan.SnapshotEverySlots,
            MaxBytesKeptForLaggards = 2 << 10,
            MaxCheckpointLogBytes = DrawCheckpointLogBytes(plan),
            SnapshotBlockBytes = 512,
            SnapshotBytesPerTurn = 256,
        };
        Sizes = new GroupSizes(this);
        Observer = new RunObserver(this);
        Workload = new SimulatedWorkload(this);
        Transactions = new TransactionWorkload(this);
        Links = new PeerLinks(this);
        Direct = new DirectCaller(this);
        for (int index = 0; index < plan.Nodes; index++)
        {
            _nodes.Add(new SimulatedNode(this, index, new DeterministicRandom((ulong)plan.Seed, 100 + (ulong)index)));
        }

        for (int index = 0; index < plan.Clients; index++)
        {
            _clients.Add(new SimulatedClient(this, index, new DeterministicRandom((ulong)plan.Seed, 200 + (ulong)index)));
        }
    }

    public FaultPlan Plan { get; }

    public PlanRings Rings { get; }

    public EventLoop Time { get; }

    /// <summary>Virtual microseconds since the start of the run.</summary>
    public long Now => Time.Microseconds;

    public RunTrace Trace { get; }

    public DeterministicRandom Random { get; }

    public FaultProbes Probes { get; } = new();

    public RunObserver Observer { get; }

    public SimulatedWorkload Workload { get; }

    public TransactionWorkload Transactions { get; }

    public VirtualNetwork Network { get; } = new();

    public PeerLinks Links { get; }

    public DirectCaller Direct { get; }

    public ClusterMembership Membership { get; }

    public GroupOptions GroupOptions { get; }

    /// <summary>The sizes of the groups.</summary>
    public GroupSizes Sizes { get; }

    /// <summary>A replica leads in a new ballot, or a group has another configuration.</summary>
    public event Action<SimulatedNode>? EpochBegan;

    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    public IReadOnlyList<SimulatedClient> Clients => _clients;

    /// <summary>What ended the run before its time, or null.</summary>
    public string? Failure => Observer.Failure;

    /// <summary>All keys of the workload: a few per group, so that clients meet on them.</summary>
    public ImmutableArray<string> Keys { get; private set; } = [];

    /// <summary>The group of a key.</summary>
    public int GroupOf(string key) => Rings.GroupOf(key);

    /// <summary>A process of a node, or without a clock of a client.</summary>
    public VirtualProcess NewProcess(string host, HostClock? clock = null) =>
        new(host, Time, Network, clock) { Latency = Latency, TaskDelay = TaskDelay };

    /// <summary>
    /// Chunks are small in some runs, so that logs are longer than one and a candidate must pull what it lacks piece by piece. Leases are off in some, so that every read is confirmed by a
    /// round, and outlast the election timeout in others: only then does it matter that whoever granted one refuses others. What is measured without faults has the settings of the product.
    /// </summary>
    private static PaxosOptions DrawPaxos(FaultPlan plan)
    {
        var options = new PaxosOptions { MaxChunkBytes = 512 << (2 * new DeterministicRandom((ulong)plan.Seed, 6).Next(2)) };
        return plan.Faults.IsEmpty ? options : new DeterministicRandom((ulong)plan.Seed, 9).Next(4) switch
        {
            0 => options with { LeaseMs = 0 },
            1 => options with { LeaseMs = 1_200 },
            _ => options,
        };
    }

    /// <summary>In half of the runs the journal has hardly a log copied: groups that it asks need snapshots, at other moments on each node.</summary>
    private static long DrawCheckpointLogBytes(FaultPlan plan) =>
        plan.Faults.IsEmpty || new DeterministicRandom((ulong)plan.Seed, 10).Next(2) == 0 ? new GroupOptions().MaxCheckpointLogBytes : 512;

    /// <summary>The machines that a node's build has. Every other node has proofs, so the two ways to undo are held against each other.</summary>
    public SimulatedBuild BuildOf(SimulatedNode node) => _builds[(node.Build, (Plan.Seed + node.Index) % 2 == 0)];

    /// <summary>An epoch has begun at a node.</summary>
    public void NoteEpoch(SimulatedNode node) => EpochBegan?.Invoke(node);

    public void DrawKeys()
    {
        var keys = new List<string>();
        var counts = new int[Rings.Groups[^1] + 1];
        for (int number = 0; keys.Count < KeysPerGroup * Plan.Groups; number++)
        {
            string key = FormattableString.Invariant($"k{number}");
            if (counts[GroupOf(key)] < KeysPerGroup)
            {
                counts[GroupOf(key)]++;
                keys.Add(key);
            }
        }

        Keys = [.. keys];
    }

    /// <summary>Tells <paramref name="then"/> once when the node ends.</summary>
    public void WhenEnded(int node, Action<string> then) => _waiting[node] = then;

    /// <summary>The node will not end after all.</summary>
    public void ForgetEnd(int node) => _waiting.Remove(node);

    /// <summary>Whether a node is about to end because of a fault: it may still be handing over what it leads.</summary>
    public bool AwaitsEnd => _waiting.Count > 0;

    /// <summary>Whether this node is.</summary>
    public bool IsEnding(int node) => _waiting.ContainsKey(node);

    public void NodeEnded(SimulatedNode node, string reason)
    {
        if (_waiting.Remove(node.Index, out Action<string>? then))
        {
            then(reason);
        }
        else if (node.Wipes >= 0 && !_isEnding)
        {
            // A process that ended by itself, after a failed write, is started again by whoever looks after it.
            Time.In(300_000, () => Revive(node));
        }
    }

    private bool _isEnding;

    /// <summary>Starts a node that does not run.</summary>
    public void Revive(SimulatedNode node)
    {
        if (!node.IsAlive && !_isEnding)
        {
            node.Start();
        }
    }

    /// <summary>The run is over: nobody starts nodes any more.</summary>
    public void End() => _isEnding = true;
}
