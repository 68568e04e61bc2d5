using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Shards;

/// <summary>What belongs to the node and to no group: liveness, routes and peer outboxes. The shard calls it within its turns.</summary>
internal sealed class NodeControl
{
    private readonly GroupTable _groups;
    private readonly LeaderBoard _leaders;

    public NodeControl(ShardSetup setup, GroupTable groups)
    {
        int self = setup.Membership.IndexOf(setup.Identity.Name);
        Invariant.Require(self >= 0, $"node {setup.Identity.Name}");
        _groups = groups;
        Outboxes = [.. setup.Membership.Members.Select(_ => new PeerOutbox(setup.TargetFrameBytes))];
        Liveness = new NodeSide(setup, self, groups, Outboxes);
        _leaders = new LeaderBoard(setup, self, Liveness.Core);
        Routes = _leaders.MakeRoutes(groups);
    }

    /// <summary>One for each member, by its index in the membership.</summary>
    public PeerOutbox[] Outboxes { get; }

    public NodeSide Liveness { get; }

    /// <summary>The routing table after the last turn. Before the first, it names only the nodes. Safe to read from any thread.</summary>
    public RoutingTable Routes { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Why the cluster needs a node's data, of some groups or of all, or null. Safe to call from any thread.</summary>
    public string? NeedOf(string node, IReadOnlySet<int>? groups) => NodeNeed.Of(node, Routes, _leaders.DirectoryLeader, groups);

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
    public void Publish(IReadOnlyCollection<int> notOpened, bool isFull)
    {
        if (_leaders.Update(_groups.Touched, _groups.Directory, notOpened.Count) | Liveness.TakeChange())
        {
            _leaders.Report(_groups.All, notOpened, isFull);
            Routes = _leaders.MakeRoutes(_groups);
        }
    }
}
