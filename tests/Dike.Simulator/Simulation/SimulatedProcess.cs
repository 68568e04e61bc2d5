using Dike.Client;
using Dike.Node;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Runtime;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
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
    private bool _isEnded;

    public SimulatedProcess(SimulatedWorld world, SimulatedNode node, Dictionary<GroupId, RecoveredState> recovered)
    {
        _world = world;
        _node = node;
        DikeNodeOptions options = MakeOptions();
        var identity = new NodeIdentity(node.Name, node.Incarnation, node.Boot) { Starts = node.Peers.Starts };
        Queue = new ShardQueue(options.Limits.MaxInFlight);

        // As little recent log as a group allows, so that short runs read from their stores.
        var tuning = new ShardTuning(world.GroupOptions, 256 << 10, 4 * world.GroupOptions.MaxCheckpointLogBytes, RecentLogBytes: 0);
        var features = new FeatureGate();
        Shard = NodeComposition.MakeMember(options, tuning, new MemberEnvironment
        {
            Identity = identity,
            Membership = world.Membership,
            Features = features,
            Roster = node.Peers.Roster,
            Scaling = null,
            Queue = Queue,
            Store = new CrashingStore(node.Store, node, world.Trace),
            Recovered = recovered,
            Snapshots = new SimulatedSnapshots(world, node, node.Snapshots, node.StartId),
            Marks = node.Marks,
            RetryMarks = static () => { }, // Simulated marks take no disk space, so none is ever late.
            RunAside = work => In(300 + world.Random.Next(3_000), () => Queue.Post(work())),
            RunShard = shard => In(10 + world.Random.Next(400), () => EndRound(shard)),

            // As in production, the probe's sync causes no turn: the next tick notices it.
            ProbeDisk = () => In(ProbeUs + node.Store.Disk.SlownessUs, () => Queue.PostQuietly(new ProbeSynced())),
            BeginCall = BeginCall,
            AddressOf = static name => $"{name}:1",
            OnStalled = reason => world.Trace.Say(node.Index, reason),
            Loggers = NullLoggerFactory.Instance,
            Stopping = CancellationToken.None,
        }).Shard;
        var local = new LocalNode(identity, world.Membership.ClusterName, [], options.Limits.MaxFrameBytes, () => world.Membership)
        {
            Platform = options.Platform,
            Membership = world.Membership,
            Features = features,
            Roster = node.Peers.Roster,
        };
        Router = NodeComposition.MakeRouter(options, local, Queue, () => Shard.Routes);
    }

    public ShardQueue Queue { get; }

    public Shard Shard { get; }

    public Router Router { get; }

    /// <summary>The client for calls between groups; null before the first.</summary>
    public SimulatedClient? Client { get; private set; }

    /// <summary>Drops its background work and its connections.</summary>
    public void End()
    {
        _isEnded = true;
        Queue.OnWake = null;
        Queue.End();
        Client?.Kill();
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
            Platform = new SimulatedPlatform(_node.Clock, _world.Random, work => In(100 + _world.Random.Next(2_000), work)),
        };
        SimulatedBuild build = _world.BuildOf(_node);
        options.StateMachines.Add(build).OptionsOf(build.Contract.Name).Durability = _world.Plan.Durability;
        return options;
    }

    private void BeginCall(KeyedRequest request, Action<Frame?, Exception?> end)
    {
        Client ??= new SimulatedClient(_world, -1, new DeterministicRandom(_world.Random.NextUInt64(), 0), _node);
        Client.Begin(request with { Arguments = _world.Network.SpoilGroupCall(request.Arguments) }, end);
    }

    private void EndRound(ApplyShard shard)
    {
        if (shard.Index == 1 && _world.Time.Now < _node.ShardPausedUntil)
        {
            _world.Probes.Fired(FaultKind.Pause);
            In(Math.Min(_node.ShardPausedUntil - _world.Time.Now, 10_000), () => EndRound(shard));
        }
        else
        {
            Queue.Post(new RoundEnded(shard));
        }
    }

    private void In(long us, Action work) => _world.Time.In(us, () =>
    {
        if (!_isEnded)
        {
            work();
        }
    });
}
