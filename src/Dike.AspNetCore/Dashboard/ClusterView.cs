namespace Dike.AspNetCore.Dashboard;

/// <summary>Joins where replicas should be with what each node reports. Pure.</summary>
internal sealed record ClusterView(NodeView[] Nodes, GroupView[] Groups, string? WaitsFor)
{
    public static ClusterView Empty { get; } = new([], [], null);

    /// <summary>Null without scheduled backups.</summary>
    public BackupView? Backup { get; init; }

    public static ClusterView Of(ClusterReading reading, ClusterView previous)
    {
        Dictionary<int, long?> before = previous.DecidedSlots();
        HashSet<string> up = [.. reading.Nodes.Where(node => node.Error is null).Select(node => node.Name)];
        ILookup<int, Report> reports = reading.Nodes.SelectMany(node => node.Groups, (node, status) => new Report(node.Name, status))
            .Where(report => report.Status.Role != GroupRole.Retired)
            .ToLookup(report => report.Status.Group);
        return new ClusterView(
            [.. reading.Nodes.Select(node => NodeOf(node, reading.Layout?.Nodes.FirstOrDefault(listed => listed.Name == node.Name)))],
            [.. reading.Placements.Select(one => GroupOf(one, [.. reports[one.Group]], up, before.GetValueOrDefault(one.Group) ?? 0))],
            reading.Layout?.WaitsFor)
        {
            Backup = DikeBackupStatus.Of(reading.Nodes) is { } backup ? new BackupView(backup.Age?.TotalSeconds) : null,
        };
    }

    /// <summary>The log entries decided since an earlier view, in the partitions that answered both times.</summary>
    public long? EntriesSince(ClusterView previous)
    {
        Dictionary<int, long?> before = previous.DecidedSlots();
        return Groups.Length == 0 || before.Count == 0
            ? null
            : Groups.Where(group => group.Group != 0).Sum(group => Math.Max(0, (group.Decided - before.GetValueOrDefault(group.Group)) ?? 0));
    }

    private static NodeView NodeOf(NodeStatus node, ClusterNode? listed) =>
        new(node.Name, node.Address, listed?.Zone ?? "", listed?.State ?? NodeState.Active, node.Error, node.Shortage);

    private static GroupView GroupOf(PartitionPlacement placement, Report[] reports, HashSet<string> up, long decidedBefore)
    {
        long? decided = reports.Max(report => (long?)report.Status.Decided);

        // A deposed leader may not know it yet, so the one that more replicas name wins.
        string? leader = reports.Where(report => report.Status.Role == GroupRole.Leader)
            .MaxBy(claim => reports.Count(report => report.Status.Leader == claim.Node))?.Node;
        IEnumerable<ReplicaView> present = reports.Select(report => new ReplicaView(
            report.Node,
            StateOf(report, leader, placement),
            decided - report.Progress,
            report.Progress < Math.Min(decidedBefore, decided ?? 0),
            report.Status.Problem));
        IEnumerable<ReplicaView> absent = placement.Members.Except(reports.Select(report => report.Node))
            .Where(node => !(placement.IsMoving && up.Contains(node)))
            .Select(node => new ReplicaView(node, up.Contains(node) ? ReplicaState.Missing : ReplicaState.Down));
        Move? move = placement.IsPlaced
            ? null
            : new([.. placement.Members.Except(placement.Desired)], [.. placement.Desired.Except(placement.Members)], placement.IsMoving);
        return new GroupView(
            placement.Group, placement.Ring, placement.Partition, decided, StateOf(placement, reports, up), [.. present, .. absent], move);
    }

    private static GroupState StateOf(PartitionPlacement placement, Report[] reports, HashSet<string> up)
    {
        // The directory learns the new members only after a move. Otherwise a replica elsewhere is a leftover.
        GroupStatus[] voters =
        [
            .. reports.Where(report => placement.IsMoving || placement.Members.IsEmpty || placement.Members.Contains(report.Node))
                .Select(report => report.Status).Where(status => status.Role is GroupRole.Leader or GroupRole.Follower),
        ];

        // The leader's own role proves nothing: it keeps it when it is cut off, and during a transfer no answer may show it.
        int led = voters.Count(voter => voter.Leader is { } leader && up.Contains(leader));
        return 2 * voters.Length <= placement.Members.Length ? GroupState.NoQuorum
            : voters.All(voter => voter.Deploy != DeployState.None) ? GroupState.Deploying
            : 2 * led <= placement.Members.Length ? GroupState.NoLeader
            : GroupState.Available;
    }

    private static ReplicaState StateOf(Report report, string? leader, PartitionPlacement placement) => report.Status switch
    {
        { Role: GroupRole.Halted } or { Problem: not null, Deploy: DeployState.None } => ReplicaState.Halted,
        { Role: GroupRole.Learner } => ReplicaState.Learner,
        { Deploy: not DeployState.None } => ReplicaState.Waiting,
        _ when report.Node == leader => ReplicaState.Leader,
        { Leader: null } when leader is not null && !placement.IsMoving && placement.Members.Contains(report.Node) => ReplicaState.Isolated,
        _ => ReplicaState.Follower,
    };

    private Dictionary<int, long?> DecidedSlots() => Groups.ToDictionary(group => group.Group, group => group.Decided);

    private sealed record Report(string Node, GroupStatus Status)
    {
        /// <summary>A replica that waits for a deploy only stores the log.</summary>
        public long Progress => Status.Deploy == DeployState.None ? Status.Applied : Status.Decided;
    }
}
