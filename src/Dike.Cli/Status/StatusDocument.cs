using System.Globalization;
using Dike.Node.Shards;

namespace Dike.Cli.Status;

/// <summary>How a cluster is, for people and as JSON.</summary>
/// <param name="Findings">What is not well, a sentence each.</param>
/// <param name="Nodes">What each node has said; none if no node has answered.</param>
internal sealed record StatusDocument(IReadOnlyList<string> Findings, IReadOnlyList<NodeStatus> Nodes)
{
    public bool IsHealthy => Findings.Count == 0;

    /// <summary>They leave the cluster healthy, so that they hold up no rolling restart: that is often their remedy.</summary>
    public IReadOnlyList<string> Warnings =>
        [.. DroppedRings.WarningsOf(Nodes), .. Nodes.SelectMany(node => node.Warnings, (node, text) => $"Node '{node.Name}': {text}")];

    /// <summary>The most advanced view of any node. A pending level is no finding: a rolling upgrade waits for health after each node.</summary>
    public FeatureLevelStatus? FeatureLevel =>
        Nodes.Select(node => node.FeatureLevel).OfType<FeatureLevelStatus>().MaxBy(level => (level.Active, level.Supported));

    /// <summary>A deploy is a finding only while a replica switches or refuses.</summary>
    public IReadOnlyList<RingDeploy> Deploys => RingDeploy.AllOf(Nodes);

    /// <summary>The rings that have pending work, dead letters or paused effects.</summary>
    public IReadOnlyList<RingOutbox> Outboxes => [.. RingOutbox.Sum(Nodes.SelectMany(node => node.Outboxes))];

    /// <summary>The consumers that are not removed.</summary>
    public IReadOnlyList<DikeConsumerStatus> Consumers => [.. DikeConsumerStatus.Sum(Nodes.SelectMany(node => node.Consumers))];

    /// <summary>Null without scheduled backups.</summary>
    public DikeBackupStatus? Backup => DikeBackupStatus.Of(Nodes);

    /// <summary>The rings' sizes and largest keys.</summary>
    public IReadOnlyList<DikeRingSize> Rings { get; init; } = [];

    /// <summary>The number of groups whose members have yet to change. A move is no finding.</summary>
    public int MovesLeft { get; init; }

    /// <summary>The split that is under way, or null. It is no finding, because it ends by itself.</summary>
    public DikeRingSplit? Split { get; init; }

    /// <summary>Judges a cluster whose directory holds the placement. Replicas on their way in or out, and drained nodes, serve no calls.</summary>
    public static StatusDocument Of(RoutingTable table, IReadOnlyList<NodeStatus> nodes, ClusterStatus cluster)
    {
        HashSet<int> dropped = DroppedRings.GroupsOf(nodes);
        Dictionary<int, PartitionPlacement> groups =
            cluster.Partitions.ExceptBy(dropped, one => one.Group).Prepend(cluster.Directory).ToDictionary(one => one.Group);
        NodeStatus[] serving =
        [
            .. nodes.ExceptBy(cluster.Nodes.Where(node => node.State == NodeState.Drained).Select(node => node.Name), node => node.Name)
                .Select(node => node with { Groups = [.. node.Groups.Where(replica => !dropped.Contains(replica.Group) && Counts(node, replica))] }),
        ];
        HashSet<string> silent = [.. nodes.Where(node => node.Error is not null).Select(node => node.Name)];
        ILookup<int, string> holders =
            nodes.SelectMany(node => node.Groups, (node, replica) => (replica.Group, node.Name)).ToLookup(one => one.Group, one => one.Name);
        IEnumerable<string> missing =
            from one in groups.Values
            from member in one.Members.Except(silent).Except(holders[one.Group])
            select $"{Name(one)} has no replica on node '{member}', which is a member. {Remedies.MissingReplica}";
        IEnumerable<string> undersized = groups.Values.Where(one => one.Members.Length < one.Desired.Length)
            .Select(one => $"{Name(one)} has {one.Members.Length} of {one.Desired.Length} members. {Remedies.TooFewMembers}");
        string[] findings = [.. WithoutQuorum(groups.Values, nodes), .. Of(table, serving).Findings, .. missing, .. undersized];
        return new StatusDocument(findings, nodes)
        {
            MovesLeft = cluster.MovesLeft,
            Split = cluster.Split is { Phase: < DikeSplitPhase.Done } ? cluster.Split : null,
        };

        bool Counts(NodeStatus node, GroupStatus replica) => replica is { Role: GroupRole.Leader } or { Problem: not null }
            || groups.GetValueOrDefault(replica.Group)?.Members.Contains(node.Name) == true;
    }

    /// <param name="table">Which replicas there should be; asked for before the nodes were.</param>
    /// <param name="nodes">What the nodes have said.</param>
    public static StatusDocument Of(RoutingTable table, IReadOnlyList<NodeStatus> nodes)
    {
        string[] ofTable = table.Version == RoutingTable.Empty.Version ? ["The node that was asked has not caught up with the directory, so it is not known which groups there should be."] : [];
        IEnumerable<string> ofNodes = nodes.Where(node => (node.Error ?? node.Shortage) is not null)
            .Select(node => node.Error is null
                ? $"Node '{node.Name}' takes no commands: {Remedies.Explain(node.Shortage!)}"
                : $"Node '{node.Name}' did not answer: {node.Error}")
            .Concat(nodes.SelectMany(node => node.Findings, (node, text) => $"Node '{node.Name}': {text}"));
        HashSet<int> led = [.. nodes.SelectMany(node => node.Groups).Where(replica => replica.Role == GroupRole.Leader).Select(replica => replica.Group)];
        IEnumerable<string> ofReplicas =
            from node in nodes
            from replica in node.Groups
            let problem = replica switch
            {
                { Deploy: > DeployState.Standby } => null,
                { Problem: { } own, Role: GroupRole.Halted } when !DroppedMachine.IsCauseOf(own) =>
                    $"{own.TrimEnd('.')}. {Remedies.Halted(replica, node.Name)}",
                { Problem: { } own } => own,
                { Role: GroupRole.Learner } => $"It is catching up, and has no vote yet. {Remedies.Learner}",
                { Role: GroupRole.Follower, Leader: null } when led.Contains(replica.Group) => "It is cut off from its leader. If that lasts, the logs of both nodes say why, as for builds that refuse each other.",
                _ => null,
            }
            where problem is not null
            select $"{Name(replica)} on node '{node.Name}': {problem}";
        IEnumerable<string> ofGroups = nodes.SelectMany(node => node.Groups).GroupBy(replica => replica.Group).OrderBy(group => group.Key)
            .Where(group => !led.Contains(group.Key) && group.All(replica => replica.Deploy <= DeployState.Standby))
            .Select(group => $"{Name(group.First())} has no leader among the nodes that answered. {Remedies.NoLeader(group.First())}");
        string[] ofDeploys = [.. RingDeploy.ProblemsOf(nodes, DeployState.Refused), .. RingDeploy.ProblemsOf(nodes, DeployState.Switching)];
        return new StatusDocument([.. ofTable, .. ofNodes, .. ofDeploys, .. ofReplicas, .. ofGroups], nodes);
    }

    /// <summary>A leader keeps its role when it loses its quorum, so the voters are counted.</summary>
    private static IEnumerable<string> WithoutQuorum(IEnumerable<PartitionPlacement> groups, IReadOnlyList<NodeStatus> nodes)
    {
        HashSet<(int, string)> voters =
        [
            .. nodes.SelectMany(node => node.Groups.Where(one => one.Role <= GroupRole.Leader), (node, replica) => (replica.Group, node.Name)),
        ];
        return from one in groups
               let count = one.Members.Union(one.IsMoving ? one.Desired : []).Count(node => voters.Contains((one.Group, node)))
               where 2 * count <= one.Members.Length
               select $"{Name(one)} has no quorum: {count} of its members {string.Join(", ", one.Members)} can vote. {Remedies.NoQuorum(one)}";
    }

    private static string Name(PartitionPlacement one) => one.Group == 0 ? "The directory" : Name(one.Group, one.Ring, one.Partition);

    private static string Name(GroupStatus replica) => Name(replica.Group, replica.Ring, replica.Partition);

    private static string Name(int group, string ring, int partition) => string.Create(CultureInfo.InvariantCulture, $"Group {group} (ring '{ring}', partition {partition})");
}
