using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Who this node is, as connections need it: its identity, its configuration, and its membership once there is one. Set once when the node is founded
/// or recovered; read from any thread.
/// </summary>
/// <param name="identity">Name, incarnation, boot, start id.</param>
/// <param name="clusterName">The configured cluster.</param>
/// <param name="seeds">The configured seeds, in ordinal order.</param>
/// <param name="maxFrameBytes">The largest frame this node takes.</param>
/// <param name="durableMembership">The membership on disk, or null; known before the node lets anybody in.</param>
internal sealed class LocalNode(
    NodeIdentity identity, string clusterName, ImmutableArray<string> seeds, int maxFrameBytes, Func<ClusterMembership?> durableMembership)
{
    private ClusterMembership? _membership;
    private int _links;

    public NodePlatform Platform { get; init; } = NodePlatform.Default;

    public FeatureGate Features { get; init; } = new();

    /// <summary>Null in a host that has no handshakes.</summary>
    public MapExchanger? Exchanger { get; set; }

    public Guid DurableClusterId => durableMembership()?.ClusterId ?? Guid.Empty;

    /// <summary>The cluster's nodes as far as this one knows: those of its map, or else the founders.</summary>
    public IEnumerable<string> NodeNames => Exchanger?.Maps.Current?.Layout.Nodes.Select(node => node.Name)
        ?? (Membership ?? durableMembership())?.Members.Select(member => member.Node)
        ?? [];

    public NodeIdentity Identity => identity;

    public string ClusterName => clusterName;

    /// <summary>The configured seeds in ordinal order.</summary>
    public ImmutableArray<string> Seeds => seeds;

    public int MaxFrameBytes => maxFrameBytes;

    public StateMachineCollection Machines { get; init; } = new();

    /// <summary>The contracts of its machines, with their notes if a Hello has room for those.</summary>
    public string Contracts { get; set; } = "";

    /// <summary>Called with the handshake of a member that is let in, before its frames are read. It may write to the disk.</summary>
    public Action<Hello>? OnPeer { get; set; }

    /// <summary>The same with the notes that help a client of another build to convert calls. Null if a Welcome may have no room for them.</summary>
    public string? Schemas { get; init => field = 2 * Encoding.UTF8.GetByteCount(value ?? "") <= maxFrameBytes ? value : null; }

    /// <summary>The cluster in which this node takes part, or null: set when its journal is recovered, and then members and clients are let in.</summary>
    public ClusterMembership? Membership { get => Volatile.Read(ref _membership); set => Volatile.Write(ref _membership, value); }

    /// <summary>Which incarnation of each member counts; there before anybody is told of a membership.</summary>
    public Roster? Roster { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why the cluster needs what another node has on its disk, of some groups or of all, as far as this one knows, or null. Set when this node takes part.</summary>
    public Func<string, IReadOnlySet<int>?, string?> NeedOf { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = static (_, _) => "it does not take part itself yet";

    /// <summary>What status pages say of the node as a whole.</summary>
    public Func<NodeNotices> Diagnose { get; set; } = static () => NodeNotices.None;

    /// <summary>Why the node does not take part in its cluster yet, or null.</summary>
    public string? WaitsFor { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why links fail again and again, by the address that is dialed.</summary>
    public ConcurrentDictionary<string, string> RefusedLinks { get; } = new(StringComparer.Ordinal);

    public NodeLimits? Limits { get; init; }

    /// <inheritdoc cref="HandshakeExtensions.AwaitsRestore"/>
    public Func<bool> AwaitsRestore { get; set; } = static () => false;

    /// <summary>Whether some peer has welcomed this node on a connection that is still open.</summary>
    public bool HasPeer => Volatile.Read(ref _links) > 0;

    public void CountLinks(int change) => Interlocked.Add(ref _links, change);

    public Hello MakeHello(ConnectionRole role) => new(
        Protocols.Oldest, role, clusterName, Membership?.ClusterId ?? Guid.Empty,
        identity.Name, identity.Incarnation, identity.Boot, identity.StartId)
    {
        EarlierStarts = EarlierStarts,
        Extensions = HandshakeExtensions.OfThisBuild,
        Contracts = role == ConnectionRole.Peer ? Contracts : "",
    };

    public Welcome MakeWelcome(ConnectionRole role, ushort protocol) => new(
        Membership?.ClusterId ?? Guid.Empty, identity.Name, identity.Incarnation, identity.Boot, identity.StartId, Platform.UtcTicks, maxFrameBytes)
    {
        EarlierStarts = EarlierStarts,
        Extensions = HandshakeExtensions.OfThisBuild with
        {
            Protocol = protocol,
            AwaitsRestore = role == ConnectionRole.Client && AwaitsRestore(),
            Limits = role == ConnectionRole.Client ? Limits : null,
        },
        Contracts = role == ConnectionRole.Client ? Schemas ?? Contracts : "",
    };

    private ImmutableArray<ulong> EarlierStarts => identity.Starts.IsEmpty ? [] : identity.Starts[1..];

    /// <summary>
    /// What a node without a cluster is told. It is told what is on disk, not what this node takes part in already: a member that called itself empty while
    /// it recovers its journal would let a wiped node found a second cluster under the old names, and forget everything.
    /// </summary>
    /// <param name="asking">The node that asks.</param>
    /// <param name="probe">What it asks.</param>
    public FoundingAnswer MakeFoundingAnswer(string asking, FoundingProbe probe) => new(identity.Name, identity.Incarnation, clusterName, seeds, durableMembership(), Roster?.State, NeedOf(asking, probe.Groups));
}
