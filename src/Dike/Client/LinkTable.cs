using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// All links of the client: connects with growing pauses, greets, checks that every node is of one cluster, and notices silent nodes.
/// Knows nothing of calls except how many wait on a link. Owned by <see cref="ClientCore"/>.
/// </summary>
internal sealed class LinkTable(ClientSettings settings, IClientShell shell, Func<ulong> random)
{
    /// <summary>Begins the problem of a link whose node this client does not trust.</summary>
    public const string TlsFailed = "TLS failed: ";

    /// <summary>How long a node with unanswered calls may say nothing before it is asked for a sign of life, and then again before its link is cut.</summary>
    public static readonly TimeSpan SilenceBound = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan GreetingBound = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, NodeLink> _byAddress = new(StringComparer.Ordinal);
    private readonly Dictionary<long, NodeLink> _byId = [];
    private long _lastId;
    private Guid _clusterId;
    private string _clusterWitness = "";

    /// <summary>The links that may take calls. In the order in which they were first tried.</summary>
    public IEnumerable<NodeLink> Ready => _byAddress.Values.Where(link => link.State == LinkState.Ready);

    /// <summary>The cluster's id, and the lowest limits among the nodes that this client has met.</summary>
    public (Guid Id, NodeLimits Limits) Cluster =>
        (_clusterId, _byAddress.Values.Aggregate((NodeLimits?)null, (least, link) => link.Limits?.Least(least) ?? least) ?? NodeLimits.Unknown);

    /// <summary>The configured addresses. A hosted node's client has none until the node listens.</summary>
    public ImmutableArray<string> Endpoints { get; set; } = settings.Endpoints;

    /// <summary>Whether every endpoint refuses this client for a reason that does not pass.</summary>
    public bool AreAllRefused => !HasReady && !Endpoints.IsEmpty && Endpoints.All(address => At(address).IsRefused);

    /// <summary>Whether every known node has just failed over certificates or credentials, so that a call need not wait for its deadline.</summary>
    public bool AreAllUnauthenticated =>
        _byAddress.Count > 0 && _byAddress.Values.All(link => link.State == LinkState.Down && (IsDenied(link) || IsUntrusted(link)));

    public bool HasReady
    {
        get
        {
            foreach (NodeLink link in _byAddress.Values)
            {
                if (link.State == LinkState.Ready)
                {
                    return true;
                }
            }

            return false;
        }
    }

    public IEnumerable<NodeLink> All => _byAddress.Values;

    public static bool IsDenied(NodeLink link) => link.Problem?.StartsWith(Refused.Denied, StringComparison.Ordinal) == true;

    public static bool IsUntrusted(NodeLink link) => link.Problem?.StartsWith(TlsFailed, StringComparison.Ordinal) == true;

    public NodeLink? Find(long linkId) => _byId.GetValueOrDefault(linkId);

    public NodeLink At(string address)
    {
        if (!_byAddress.TryGetValue(address, out NodeLink? link))
        {
            link = new NodeLink(address);
            _byAddress.Add(address, link);
        }

        return link;
    }

    /// <summary>The ready link to a node: one whose node gave that name, whatever address led to it.</summary>
    public NodeLink? ReadyTo(string node)
    {
        foreach (NodeLink link in _byAddress.Values)
        {
            if (link.State == LinkState.Ready && link.NodeName == node)
            {
                return link;
            }
        }

        return null;
    }

    /// <summary>Makes sure that a link is on its way if it may be. False while it must pause.</summary>
    public bool TryBringUp(NodeLink link, TimeSpan now)
    {
        if (link.State != LinkState.Down)
        {
            return true;
        }

        if (now < link.NotBefore)
        {
            return false;
        }

        link.Id = ++_lastId;
        link.State = LinkState.Connecting;
        _byId.Add(link.Id, link);
        shell.Connect(link.Id, link.Address);
        return true;
    }

    /// <summary>Greets the node of a new connection. False if that failed; the link is cut then.</summary>
    public bool TryGreet(NodeLink link, TimeSpan now)
    {
        WireFormat.Require(link.State == LinkState.Connecting);
        if (_clusterId == Guid.Empty && settings.ClusterId() is var known && known != Guid.Empty)
        {
            // A node's own client knows its cluster: a stranger at the address of a seed must not become the witness.
            _clusterId = known;
            _clusterWitness = "as its own node";
        }

        link.State = LinkState.Greeting;
        link.Heard(now);
        var hello = new Hello(Protocols.Oldest, ConnectionRole.Client, settings.ClusterName, _clusterId, "", 0, 0, 0)
        {
            Extensions = HandshakeExtensions.OfThisBuild with { Token = settings.Token },
        };
        if (shell.Send(link.Id, hello))
        {
            return true;
        }

        Cut(link, now, "the connection ended before the handshake");
        return false;
    }

    /// <summary>Takes the node's greeting. False if it is too old or of another cluster; the link is cut then.</summary>
    public bool TryWelcome(NodeLink link, Welcome welcome, TimeSpan now)
    {
        if (welcome.Extensions.FeatureLevel < FeatureLevels.Floor)
        {
            Cut(link, now, ProtocolRefusal.OfOldNode(welcome.NodeName, welcome.Extensions.FeatureLevel), isRefused: true);
            return false;
        }

        if (_clusterId == Guid.Empty)
        {
            _clusterId = welcome.ClusterId;
            _clusterWitness = $"as node '{welcome.NodeName}'";
        }

        if (welcome.ClusterId != _clusterId)
        {
            Cut(link, now, Fail.OtherCluster(welcome, settings.ClusterName, _clusterId, _clusterWitness), isRefused: true);
            return false;
        }

        link.State = LinkState.Ready;
        link.NodeName = welcome.NodeName;
        link.Limits = welcome.Extensions.Limits;
        link.FeatureLevel = welcome.Extensions.FeatureLevel;
        link.RunningReads = [];
        link.AwaitsRestore = welcome.Extensions.AwaitsRestore;
        link.Contracts = new BuildContracts(welcome.NodeName, welcome.Contracts);
        link.MaxFrameBytes = Math.Min(settings.MaxFrameBytes, welcome.MaxFrameBytes);
        link.Problem = null;
        link.IsRefused = false;
        link.Failures = 0;
        return true;
    }

    /// <summary>Marks a link down and says when it may be tried again: after a pause that doubles, with jitter, so that clients do not come back in step.</summary>
    public void Down(NodeLink link, TimeSpan now, string reason, bool isRefused = false)
    {
        WireFormat.Require(link.State != LinkState.Down);
        _byId.Remove(link.Id);
        link.State = LinkState.Down;
        link.Problem = reason;
        link.IsRefused = isRefused || IsUntrusted(link);
        link.ProbedAt = null;
        link.NotBefore = now + Pause(link.Failures++);
    }

    /// <summary>Cuts a link and marks it down.</summary>
    public void Cut(NodeLink link, TimeSpan now, string reason, bool isRefused = false)
    {
        long id = link.Id;
        Down(link, now, reason, isRefused);
        shell.Disconnect(id, link.Address, reason);
    }

    /// <summary>The pause before attempt number <paramref name="failures"/> + 1: doubling from 20 ms up to 1 s, three quarters to all of it.</summary>
    public TimeSpan Pause(int failures)
    {
        double full = Math.Min(FirstPause.TotalMilliseconds * Math.Pow(2, Math.Min(failures, 16)), LongestPause.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(full * (0.75 + (random() % 1024 / 4096.0)));
    }

    /// <summary>What to do about a link that has been silent too long.</summary>
    public static LinkAction Check(NodeLink link, TimeSpan now) => link.State switch
    {
        LinkState.Greeting when now - link.HeardAt >= GreetingBound => LinkAction.Cut,
        LinkState.Ready when link.Awaiting == 0 => LinkAction.None,
        LinkState.Ready when link.ProbedAt is TimeSpan probed && now - probed >= SilenceBound => LinkAction.Cut,
        LinkState.Ready when link.ProbedAt is null && now - link.HeardAt >= SilenceBound => LinkAction.Probe,
        LinkState.Down or LinkState.Connecting or LinkState.Greeting or LinkState.Ready => LinkAction.None,
    };

    /// <summary>Sets when the next link wants to be looked at.</summary>
    public void SetDue(TimeSpan now, Alarm alarm)
    {
        foreach (NodeLink link in _byAddress.Values)
        {
            alarm.SetIfAhead(DueOf(link), now);
        }
    }

    /// <summary>When <see cref="Check"/> should look at the link again at the latest.</summary>
    public static TimeSpan DueOf(NodeLink link) => link.State switch
    {
        LinkState.Down => link.NotBefore,
        LinkState.Connecting => TimeSpan.MaxValue,
        LinkState.Greeting => link.HeardAt + GreetingBound,
        LinkState.Ready => link.Awaiting == 0 ? TimeSpan.MaxValue : (link.ProbedAt ?? link.HeardAt) + SilenceBound,
    };
}

/// <summary>What to do about a silent link.</summary>
internal enum LinkAction
{
    None,
    Probe,
    Cut,
}
