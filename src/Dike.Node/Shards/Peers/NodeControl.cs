using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>What belongs to the node and to no group: liveness, routes and peer outboxes. The shard calls it within its turns.</summary>
internal sealed class NodeControl
{
    private readonly GroupTable _groups;
    private readonly LeaderBoard _leaders;
    private readonly Func<ClusterMap?>? _hosting;

    public NodeControl(ShardSetup setup, GroupTable groups)
    {
        Places = new NodePlaces(setup.Membership);
        if (setup.Scaling?.FirstNodes is { } table)
        {
            Places.Follow(table);
        }

        int self = Places.IndexOf(setup.Identity.Name);
        Invariant.Require(self >= 0, $"node {setup.Identity.Name}");
        _groups = groups;
        _hosting = setup.Hosting;
        Outboxes = [.. Enumerable.Range(0, Places.Count).Select(_ => new PeerOutbox(setup.TargetFrameBytes))];
        Liveness = new NodeSide(setup, Places, self, groups, Outboxes);
        _leaders = new LeaderBoard(setup, Places, self, Liveness.Core);
        Routes = _leaders.MakeRoutes(groups, null);
    }

    /// <summary>One for each member, by its place.</summary>
    public List<PeerOutbox> Outboxes { get; }

    public NodeSide Liveness { get; }

    public NodePlaces Places { get; }

    /// <summary>The map that the shard acts on; null before the first one.</summary>
    public ClusterMap? Map { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The map that says which rings share a log.</summary>
    public ClusterMap? Hosting => Map ?? _hosting?.Invoke();

    /// <summary>Whether it has all that was decided before this node started.</summary>
    public bool IsMapCurrent { get; set; }

    /// <summary>The routing table after the last turn. Before the first, it names only the nodes. Safe to read from any thread.</summary>
    public RoutingTable Routes { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Why the cluster needs a node's data, of some groups or of all, or null. Safe to call from any thread.</summary>
    public string? NeedOf(string node, IReadOnlySet<int>? groups) => NodeNeed.Of(node, Routes, _leaders.DirectoryLeader, groups);

    public string? LeaderOf(int group) => _leaders.LeaderOf(Hosting?.LogOf(group) ?? group);

    public void Follow(ClusterMap map, in Moment now)
    {
        Map = map;
        Liveness.Follow(map.Nodes, now);
        MarkChanged();
    }

    /// <summary>Takes an input about links, heartbeats or the disk probe.</summary>
    public void Handle(ShardInput input, in Moment now)
    {
        switch (input)
        {
            case ProbeSynced:
                Liveness.Disk.Probed(now.MonotonicMs);
                break;
            case HeartbeatReceived heartbeat:
                Liveness.Heard(heartbeat, now);
                break;
            case LinkOpened opened when opened.Member >= Places.Count || Map?.Nodes.Has(opened.Member, opened.Incarnation) == false:
            case LinkClosed closed when closed.Member >= Places.Count:
                break; // One of the two nodes was removed meanwhile, and the link is being cut.
            case LinkOpened opened:
                Liveness.Opened(opened, now);
                break;
            case LinkClosed closed:
                Liveness.Closed(closed, now);
                break;
            default:
                throw new ArgumentException($"{input.GetType().Name} is an input for the groups.", nameof(input));
        }
    }

    /// <summary>Makes the next <see cref="Publish"/> rebuild the routes.</summary>
    public void MarkChanged() => _leaders.MarkChanged();

    /// <summary>At the end of a turn, updates the routes and the report that heartbeats carry.</summary>
    /// <param name="notOpened">The groups that this node should run and cannot.</param>
    /// <param name="isFull">Whether its disk is full.</param>
    /// <param name="memory">How full its heap is.</param>
    public void Publish(IReadOnlyCollection<int> notOpened, bool isFull, MemoryPressure memory)
    {
        if (_leaders.Update(_groups.Touched, _groups.Directory, notOpened.Count, IsMapCurrent) | Liveness.TakeChange())
        {
            _leaders.Report(_groups.All, notOpened, isFull, memory);
            Routes = _leaders.MakeRoutes(_groups, Map);
        }
    }
}
