using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// Who leads which group, as far as this node knows: from its own replicas, and for groups that it has no replica of from what the other nodes report
/// with their heartbeats. Makes the report of this node and the routing table. Owned by <see cref="NodeControl"/>.
/// </summary>
internal sealed class LeaderBoard(ShardSetup setup, NodePlaces places, int self, NodeCore node)
{
    private readonly Dictionary<int, string> _leaders = [];
    private bool _isChanged = true;
    private bool _isComplete;
    private int _notOpened;

    /// <summary>The node that leads the directory, as far as known when the last table was made, or null. Safe to read from any thread.</summary>
    public string? DirectoryLeader { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void MarkChanged() => _isChanged = true;

    /// <summary>Looks at the groups of the turn, and at whether the directory has caught up. True if report and routing table are to be made anew.</summary>
    public bool Update(List<GroupHost> touched, GroupHost? directory, int notOpened, bool isMapCurrent)
    {
        bool isComplete = isMapCurrent || directory is { IsHalted: false, Core.HasCaughtUp: true };
        _isChanged |= isComplete != _isComplete;
        _isComplete = isComplete;
        _isChanged |= notOpened != _notOpened;
        _notOpened = notOpened;
        foreach (GroupHost host in touched)
        {
            int group = Number(host);
            string? leader = host.IsHalted || host.Core.Log.Members.Role != ReplicaRole.Voter ? null : host.Core.Log.Leadership.LeaderNode;
            if (leader != _leaders.GetValueOrDefault(group))
            {
                _isChanged = true;
                Note(group, leader);
            }
        }

        bool isChanged = _isChanged;
        _isChanged = false;
        return isChanged;
    }

    /// <summary>Tells the other nodes, with the next heartbeat, what this one leads, has halted or could not open, and what is full.</summary>
    public void Report(IReadOnlyList<GroupHost> all, IReadOnlyCollection<int> notOpened, bool isFull, MemoryPressure memory)
    {
        foreach (GroupHost host in all.Where(host => host.IsBlocked))
        {
            Note(Number(host), null);
        }

        ImmutableArray<LedGroup> led =
        [
            .. all
                .Where(host => !host.IsHalted && !host.IsBlocked && host.Summary.IsLeader)
                .Select(host => new LedGroup(Number(host), host.Summary.Configuration, host.Summary.Id))
                .OrderBy(group => group.Group),
        ];
        ImmutableArray<int> halted =
            [.. all.Where(host => host.IsHalted || host.IsBlocked).Select(Number).Concat(notOpened).Order()];
        node.SetReport(new GroupReport(led, halted) { IsFull = isFull, Memory = memory });
    }

    public RoutingTable MakeRoutes(GroupTable groups, ClusterMap? map)
    {
        DirectoryLeader = LeaderOf(GroupId.Directory.Value);
        DirectoryMachine? machine = map?.Directory ?? groups.Directory?.Core.AppliedRing.States.Find("") as DirectoryMachine;
        return RoutingTables.Make(machine, _isComplete, places.Names, setup.AddressOf, LeaderOf, group =>
            map?.Find(group) is { } placed && placed.Configuration >= (groups.Find(group)?.Summary.Configuration.Value ?? 0)
                ? placed.Nodes()
                : MembersOf(groups, group) ?? map?.Find(group)?.Nodes());
    }

    /// <summary>Who runs a group by its own log, if this node has a replica of it that has not left; otherwise null: the directory's word counts.</summary>
    private static ImmutableArray<string>? MembersOf(GroupTable groups, int group) =>
        groups.Find(group) is { IsHalted: false } host && host.Summary is { Role: ReplicaRole.Voter } members
            ? [.. members.Members.OrderByDescending(member => member.Priority).Select(member => member.Node)]
            : null;

    private static int Number(GroupHost host) => host.Description.Group.Value;

    private void Note(int group, string? leader)
    {
        if (leader is null)
        {
            _leaders.Remove(group);
        }
        else
        {
            _leaders[group] = leader;
        }
    }

    public string? LeaderOf(int group)
    {
        if (_leaders.TryGetValue(group, out string? leader))
        {
            return leader;
        }

        for (int member = 0; member < places.Count; member++)
        {
            if (member != self && node.ReportOf(member).FindLed(group) is not null)
            {
                return places[member];
            }
        }

        return null;
    }
}
