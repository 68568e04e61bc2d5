using Dike.Node.Liveness;
using Dike.Wire;

namespace Dike.Node.Directory;

/// <summary>
/// The peers of release 0.6, which may be held below <see cref="FeatureLevels.Floor"/>. Their handshake hides that, but the first heartbeat of
/// each link shows it. Until that admits a peer, its frames are dropped, and it is sent only heartbeats. Safe from any thread.
/// </summary>
internal sealed class EarlierPeers
{
    private readonly Lock _gate = new();

    // By node, its incoming link.
    private readonly Dictionary<string, long> _links = new(StringComparer.Ordinal);
    private readonly HashSet<string> _admitted = new(StringComparer.Ordinal);

    // By node, the level at which it is held. It outlasts the link, which the peer makes anew as long as it is not heard.
    private readonly SortedDictionary<string, int> _held = new(StringComparer.Ordinal);

    private bool _isFloorLogged;

    public bool AnyAdmitted
    {
        get
        {
            lock (_gate)
            {
                return _admitted.Count > 0;
            }
        }
    }

    /// <summary>The peer that allows the lowest level, if any is held below the floor.</summary>
    public (string Node, int Level)? LowestHeld
    {
        get
        {
            lock (_gate)
            {
                return _held.Count == 0 ? null : _held.Select(peer => (peer.Key, peer.Value)).MinBy(peer => peer.Value);
            }
        }
    }

    /// <summary>Whether a build with this level in its handshake can be held below the floor.</summary>
    public static bool Includes(int buildLevel) => buildLevel <= FeatureLevels.Floor;

    public bool IsAdmitted(string node)
    {
        lock (_gate)
        {
            return _admitted.Contains(node);
        }
    }

    /// <summary>Why each held node among the cluster's members is refused.</summary>
    public string[] Refusals(IEnumerable<string> members)
    {
        lock (_gate)
        {
            return [.. _held.IntersectBy(members, peer => peer.Key).Select(peer => Explain(peer.Key, peer.Value))];
        }
    }

    /// <summary>A peer of any release has opened its link to this node.</summary>
    public void Opened(string node, long link, int buildLevel)
    {
        lock (_gate)
        {
            _links[node] = link;
            _admitted.Remove(node);
            if (!Includes(buildLevel))
            {
                _held.Remove(node);
            }
        }
    }

    /// <summary>
    /// The cluster has logged the floor, so no peer is held any more. One that restarts within its day allows less until a note tells it the level.
    /// </summary>
    public void FloorLogged()
    {
        lock (_gate)
        {
            _isFloorLogged = true;
            _held.Clear();
        }
    }

    public void Closed(string node, long link)
    {
        lock (_gate)
        {
            if (_links.GetValueOrDefault(node) == link)
            {
                _links.Remove(node);
                _admitted.Remove(node);
            }
        }
    }

    /// <summary>Whether a frame of such a peer counts.</summary>
    /// <param name="node">The peer.</param>
    /// <param name="link">The link on which the frame came.</param>
    /// <param name="build">The report, if the frame is a heartbeat that has one.</param>
    public bool Admits(string node, long link, BuildReport? build)
    {
        lock (_gate)
        {
            if (_links.GetValueOrDefault(node) != link)
            {
                return false;
            }

            int? offer = build?.Find(DirectoryMachine.WireName)?.Version;
            if (offer < FeatureLevels.Floor && !_isFloorLogged)
            {
                _admitted.Remove(node);
                _held[node] = offer.Value;
            }
            else if (offer is not null)
            {
                _admitted.Add(node);
                _held.Remove(node);
            }

            return _admitted.Contains(node);
        }
    }

    private static string Explain(string node, int level) =>
        $"It refuses node '{node}', which allows only feature level {level}, and this release needs level {FeatureLevels.Floor}. "
        + $"Restart '{node}' with Dike:Cluster:MaxFeatureLevel set to {FeatureLevels.Floor}, which also ends the day's wait after its last upgrade. "
        + "Continue the rollout once 'dike status' shows that level.";
}
