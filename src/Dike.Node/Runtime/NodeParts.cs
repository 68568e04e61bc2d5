using System.Collections.Immutable;
using Dike.Node.Backups;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Shards;
using Dike.Security;
using Dike.Storage;
using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Runtime;

/// <summary>What a node has from its start on, whether it belongs to a cluster or not.</summary>
internal sealed class NodeParts
{
    private const long LeastQueuedBytes = 64 << 20;
    private DikeStorageException? _refusal;

    /// <param name="options">The checked options.</param>
    /// <param name="files">The open data directory.</param>
    /// <param name="rings">Has the routing table as of now.</param>
    /// <param name="onFailed">Told when the disk fails.</param>
    public NodeParts(DikeNodeOptions options, NodeFiles files, DeclaredRings rings, Action<Exception, bool> onFailed)
    {
        Func<RoutingTable> routes = rings.Routes;
        Rings = rings;
        Options = options;
        Files = files;
        Loggers = options.LoggerFactory ?? NullLoggerFactory.Instance;
        Logger = new PlainTextLogger(Loggers.CreateLogger(NodeLog.Category));
        // A queue that is half full still takes the largest frame.
        Limits = new TransportLimits
        {
            MaxFrameBytes = options.Limits.MaxInternalFrameBytes,
            MaxQueuedBytes = Math.Max(LeastQueuedBytes, 4L * options.Limits.MaxFrameBytes),
            Tls = options.Certificates,
            AvoidsPool = true,
        };
        ImmutableArray<string> seeds = [.. options.Cluster.Seeds.Order(StringComparer.Ordinal)];
        Local = new LocalNode(files.Identity, options.Cluster.Name, seeds, options.Limits.MaxFrameBytes, () => files.Membership)
        {
            Features = new(options.Cluster.MaxFeatureLevel) { LoggedLevel = options.LoggedLevel },
            Limits = RingLimits.Announce(options),
            Machines = options.StateMachines,
            Contracts = options.StateMachines.ForPeers(options.Limits.MaxFrameBytes) + options.StateMachines.Revisions,
            Schemas = string.Concat(options.StateMachines.Names.Select(name => PublishedSchemas.Of(options.StateMachines.Find(name)!))),
            Platform = options.Platform,
        };
        Local.Roster = files.Membership is { } known ? Read(Roster.DocumentName, () => new Roster(files.Directory, known, files.Identity)) : null;
        Queue = new ShardQueue(options.Limits.MaxInFlight, options.Platform.Budgets.QueuedCalls) { Polls = new(options.Limits.MaxWatches) };
        Routes = routes;
        Maps = new MapStore(files.Directory);
        Read(MapStore.DocumentName, () => Maps.Load(path => NodeLog.DocumentIgnored(Logger, files.Identity.Name, path)));
        Maps.Watch(map => Local.Features.AtLeast(map.Directory.HasSharedLogs ? FeatureLevels.SharedLogs : FeatureLevels.Layout));
        Addresses = new MemberAddresses(Maps, seeds, files.Identity.Name);
        Boots = Read(PeerBoots.DocumentName, () => new PeerBoots(files.Directory)) ?? new PeerBoots(files.Directory, document: null);
        if (NodeFiles.MissingOf(files.Directory, files.Membership) is { } missing)
        {
            Refuse(missing.Message, missing);
        }

        Router router = NodeComposition.MakeRouter(options, Local, Queue, routes, new LostRings(this, rings.Existing));
        Acceptor = new Acceptor(Local, Boots, Queue, router, Logger, error => onFailed(error, true))
        {
            Gate = new(options, Logger, routes),
            MaxConnectionInFlightBytes = options.Limits.MaxConnectionInFlightBytes,
        };
        Local.Exchanger = new MapExchanger(Local, options.Node, Maps, Addresses, Queue, Limits)
        {
            MayBeCopy = Acceptor.MayBeCopy,
            GrowsWithoutSeeds = options.GrowsWithoutSeeds,
        };
        FollowPeerIndexes();
        Backups = options.Backups.IsEnabled ? new BackupCondition(options.Backups.Every, options.Platform.Time) : null;
        Diagnosis = new NodeDiagnosis(this);
        Local.Diagnose = Diagnosis.Read;
    }

    /// <summary>Told why a replica applies nothing any more with this build.</summary>
    public required Action<string> OnStalled { get; init; }

    public DikeNodeOptions Options { get; }

    public NodeFiles Files { get; }

    public ILoggerFactory Loggers { get; }

    public ILogger Logger { get; }

    public TransportLimits Limits { get; }

    public LocalNode Local { get; }

    public ShardQueue Queue { get; }

    public PeerBoots Boots { get; }

    public Acceptor Acceptor { get; }

    public MemberAddresses Addresses { get; }

    public NodeDiagnosis Diagnosis { get; }

    /// <summary>Null without scheduled backups.</summary>
    public BackupCondition? Backups { get; }

    public MapStore Maps { get; }

    public NodeBuilds Builds { get; } = new();

    /// <summary>The map by which the node has taken its place. Newer ones may arrive while it reads its journal.</summary>
    public ClusterMap? FirstMap { get; set; }

    public Func<RoutingTable> Routes { get; }

    public DeclaredRings Rings { get; }

    /// <summary>The addresses that an earlier incarnation in this process knew.</summary>
    public string[] Inherited { get; init; } = [];

    /// <summary>Whether no other node could give back what this one has lost.</summary>
    public bool IsAlone => Local.NodeNames.Count() == 1;

    public SeedPoll PollSeeds(FoundingProbe probe = default) =>
        new(Local, Limits, probe) { Learned = () => Inherited.Union(Addresses.Candidates(Files.Identity.Name)).Union(Local.Exchanger!.Callers) };

    public ScalingSetup MakeScaling() => new()
    {
        Maps = Maps,
        Builds = Builds,
        FirstNodes = FirstMap?.Nodes,
        Claim = Local.Exchanger!.Claim,
        TrustsAddresses = () => Addresses.TrustsMap,
        MaxMoves = Options.Cluster.MaxMoves,
        MaxFrameBytes = Limits.MaxFrameBytes,
        ReplaceAfterTicks = (long?)(Options.Cluster.ReplaceAfter / Options.HeartbeatInterval),
        DeclaredReplicas = RingDeclaration.AllOf(Options.StateMachines)
            .ToDictionary(ring => ring.Name, ring => ring.Replicas ?? RingDeclaration.DefaultReplicas),

        // An idle client must know the new nodes before those that it knows are gone.
        OnNodesChanged = () => Acceptor.TellClients(new Routes(0, Routes())),
    };

    /// <summary>What this node knew of the others is there. Without it the node would let in whoever must not be, so it may not take part as who it was.</summary>
    /// <exception cref="DikeStorageException">A document is damaged, missing, or of another release.</exception>
    public void RequireWhole()
    {
        if (_refusal is not null)
        {
            throw _refusal;
        }
    }

    private T? Read<T>(string document, Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (LogDamagedException damage)
        {
            Refuse(damage.Message, damage);
        }
        catch (InvalidFrameException error)
        {
            Refuse(
                $"The document '{Files.Directory.DocumentPath(document)}' cannot be used: {error.Message}. Use the build that wrote it, or restore the directory.", error);
        }

        return null;
    }

    /// <summary>A loss is made good by the others, anything else is for an operator: of several faults one for him counts.</summary>
    private void Refuse(string message, Exception fault) =>
        _refusal = _refusal is null or { InnerException: LogDamagedException { IsLoss: true } } ? Refusal.Storage(message, fault) : _refusal;

    private void FollowPeerIndexes()
    {
        var indexes = new PeerIndexes(Local);
        Local.OnPeer += indexes.Learn;
        Maps.Watch(_ => indexes.Refresh());
    }
}
