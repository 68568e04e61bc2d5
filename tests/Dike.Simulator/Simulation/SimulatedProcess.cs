using Dike.Client;
using Dike.Node;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Virtual;
using Dike.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Testing.Simulation;

/// <summary>One start of a simulated node: what <see cref="NodeComposition"/> builds on its faulty disk, network and clock.</summary>
internal sealed class SimulatedProcess : IServiceProvider
{
    /// <summary>How long the sync of a single block takes on a sound disk, in microseconds.</summary>
    private const int ProbeUs = 500;

    private readonly SimulatedWorld _world;
    private readonly SimulatedNode _node;
    private readonly ApplyMarks _marks;
    private SimulatedClient? _client;
    private ClusterMap? _map;

    /// <exception cref="IOException">The disk fails.</exception>
    public SimulatedProcess(SimulatedWorld world, SimulatedNode node, DataDirectory directory, Dictionary<GroupId, RecoveredState> recovered)
    {
        _world = world;
        _node = node;
        Platform = world.NewProcess(node.Name, node.Clock.Host);
        DikeNodeOptions options = MakeOptions();
        var identity = new NodeIdentity(node.Name, node.Incarnation, node.Boot) { Starts = node.Peers.Starts };
        Queue = new ShardQueue(options.Limits.MaxInFlight);
        _marks = new ApplyMarks(directory, identity, Queue, path => world.Observer.Fail($"{node.Name} finds the document '{path}' damaged."));

        // As little recent log as a group allows, so that short runs read from their stores.
        var tuning = new ShardTuning(world.GroupOptions, 256 << 10, 4 * world.GroupOptions.MaxCheckpointLogBytes, RecentLogBytes: 0);
        Shard = NodeComposition.MakeMember(options, tuning, new MemberEnvironment
        {
            Identity = identity,
            Membership = world.Membership,
            Features = Features,
            Roster = node.Peers.Roster,
            Scaling = null,
            Hosting = world.Plan.SharesLog ? ReadMap : null,
            Queue = Queue,
            Store = new CrashingStore(node.Store, node, world.Trace),
            Recovered = recovered,
            Snapshots = new SimulatedSnapshots(world, node, SnapshotFiles.Open(directory), Platform),
            Marks = _marks,
            RetryMarks = _marks.WriteLate,
            RunAside = work => Platform.In(300 + world.Random.Next(3_000), () => Queue.Post(work())),
            RunShard = shard => Platform.In(10 + world.Random.Next(400), () => EndRound(shard)),

            // As in production, the probe's sync causes no turn: the next tick notices it.
            ProbeDisk = () => Platform.In(ProbeUs + node.Store.Disk.SlownessUs, () => Queue.PostQuietly(new ProbeSynced())),
            BeginCall = BeginCall,
            AddressOf = ClientSession.AddressOf,
            OnStalled = reason => world.Trace.Say(node.Index, reason),
            Loggers = NullLoggerFactory.Instance,
            Stopping = CancellationToken.None,
        }).Shard;
        var local = new LocalNode(identity, world.Membership.ClusterName, [], options.Limits.MaxFrameBytes, () => world.Membership)
        {
            Platform = Platform,
            Membership = world.Membership,
            Features = Features,
            Roster = node.Peers.Roster,
        };
        Router = NodeComposition.MakeRouter(options, local, Queue, () => Shard.Routes);
    }

    public VirtualProcess Platform { get; }

    public FeatureGate Features { get; } = new();

    public ShardQueue Queue { get; }

    public Shard Shard { get; }

    public Router Router { get; }

    /// <summary>The open connections of clients.</summary>
    public List<ClientSession> Sessions { get; } = [];

    /// <summary>Drops its background work and its connections.</summary>
    public void End()
    {
        Queue.OnWake = null;
        Queue.End();
        Platform.Kill();
    }

    /// <summary>Notes on the disk that the process has stopped as planned. False if the disk fails.</summary>
    public bool TryNoteStopped()
    {
        try
        {
            _marks.Stopped();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Reply delegates get the world, to report that they ran.</summary>
    public object? GetService(Type serviceType) => serviceType == typeof(SimulatedWorld) ? _world : null;

    private DikeNodeOptions MakeOptions()
    {
        var options = new DikeNodeOptions
        {
            ElectionTimeout = SimulatedWorld.ElectionTimeout,
            HeartbeatInterval = SimulatedWorld.HeartbeatInterval,
            Client = { Timeout = SimulatedClient.CallTimeout },
            Services = this,
            Shards = _world.Plan.Shards,
            Platform = Platform,
        };
        SimulatedBuild build = _world.BuildOf(_node);
        options.StateMachines.Add(build).OptionsOf(build.Contract.Name).Durability = _world.Plan.Durability;
        return options;
    }

    private void BeginCall(KeyedRequest request, Action<Frame?, Exception?> end)
    {
        _client ??= new SimulatedClient(_world, -1, new DeterministicRandom(_world.Random.NextUInt64(), 0), _node);
        _client.Begin(request with { Arguments = _world.Links.SpoilGroupCall(request.Arguments) }, end);
    }

    private void EndRound(ApplyShard shard)
    {
        if (shard.Index == _world.Rings.Logs[0] % _world.Plan.Shards && _world.Now < _node.ShardPausedUntil)
        {
            _world.Probes.Fired(FaultKind.Pause);
            Platform.In(Math.Min(_node.ShardPausedUntil - _world.Now, 10_000), () => EndRound(shard));
        }
        else
        {
            Queue.Post(new RoundEnded(shard));
        }
    }

    /// <summary>The node's own replica of the directory as a map. No controller runs, because a plan changes members and leaders itself.</summary>
    private ClusterMap? ReadMap()
    {
        if (Shard.Groups.Directory?.Core.AppliedRing.States.Find("") is DirectoryMachine { Layout: not null } own
            && own.Version > (_map?.Version ?? 0))
        {
            _map = ClusterMap.Of(own);
        }

        return _map;
    }
}
