using Dike.Client;

namespace Dike.AspNetCore.Dashboard;

/// <summary>Lists what is wrong and what to do, worst first. A thousand groups with one fault make one problem. Pure.</summary>
internal static class Diagnosis
{
    private const int ShownCases = 8;

    public static Problem[] Of(ClusterReading reading, ClusterView view, ClusterView previous)
    {
        Problem[] all = reading.Error is { } error
            ? [OfError(error)]
            : [.. OfNodes(view), .. OfDeploys(reading, view, previous), .. OfGroups(view, previous), .. OfCluster(reading)];
        return [.. all.Where(problem => problem.Cases.Length > 0).OrderBy(problem => problem.Severity)];
    }

    private static Problem OfError(Exception error) => error is DikeAccessDeniedException
        ? Make(Severity.Critical, "Access denied", "Give this app's Dike client the cluster's secret, or the admin role.", [error.Message])
        : Make(
            Severity.Critical,
            "Cluster unreachable",
            "Start the nodes; a new cluster waits for all its seeds. If they run, check this app's endpoints, secret and TLS settings.",
            [error.Message]);

    private static Problem[] OfNodes(ClusterView view) =>
    [
        Make(
            Severity.Warning,
            "Node down",
            "Start the node, or check its network. If its disk is lost, follow the runbook 'Replace a node'.",
            view.Nodes.Where(node => node is { Error: not null, State: not NodeState.Drained }).Select(node => $"{node.Name}: {node.Error}")),
        Make(
            Severity.Critical,
            "Disk full",
            "Free some space, and the node resumes. Do not delete journal segments or snapshots.",
            view.Nodes.Where(node => node.Shortage is not (null or NodeStatus.DamagedStore)).Select(node => $"{node.Name}: {node.Shortage}")),
        Make(
            Severity.Critical,
            "Store damaged",
            $"The node takes no commands. {NodeStatus.DamagedStore}",
            view.Nodes.Where(node => node.Shortage == NodeStatus.DamagedStore).Select(node => node.Name)),
    ];

    private static Problem[] OfDeploys(ClusterReading reading, ClusterView view, ClusterView previous) =>
    [
        Make(Severity.Critical, "Deploy refused", "Each case names its remedy.", RingDeploy.ProblemsOf(reading.Nodes, DeployState.Refused)),
        Make(
            Severity.Critical,
            "No replica runs the active build",
            "These partitions serve no calls until they switch. Start all their members with one build.",
            Lasting(view, previous, one => one.Groups.Where(group => group.State == GroupState.Deploying).Select(group => group.Name))),
        Make(
            Severity.Info,
            "Deploy in progress",
            "Restart the next node when 'dike status' passes.",
            RingDeploy.AllOf(reading.Nodes).SelectMany(deploy => deploy.Lines())),
    ];

    private static Problem[] OfGroups(ClusterView view, ClusterView previous) =>
    [
        Make(
            Severity.Critical,
            "No quorum",
            "Start the missing members; committed data is kept. If they cannot return, 'dike status' names the recovery.",
            view.Groups.Where(group => group.State == GroupState.NoQuorum).Select(group => group.Name)),
        Make(
            Severity.Critical,
            "No leader",
            "An election takes a moment. If this lasts, start all members and check that they reach each other.",
            Lasting(view, previous, one => one.Groups.Where(group => group.State == GroupState.NoLeader).Select(group => group.Name))),
        Make(
            Severity.Critical,
            "Replica halted",
            "Keep the data directory and read the node's log. The runbooks cover quarantined commands and diverged replicas.",
            Replicas(view, (_, replica) => replica.State == ReplicaState.Halted)),
        Make(
            Severity.Warning,
            "Replica not voting",
            "A new or replaced node copies its replicas by itself. Wait for that before you stop another node.",
            Lasting(view, previous, one => Replicas(one, (group, replica) =>
                replica.State == ReplicaState.Missing || (replica.State == ReplicaState.Learner && group.Move is null)))),
        Make(
            Severity.Warning,
            "Replica cut off from its leader",
            "If this lasts, check the network between the two nodes, and their logs for refused handshakes.",
            Lasting(view, previous, one => Replicas(one, (_, replica) => replica.State == ReplicaState.Isolated))),
        Make(
            Severity.Warning,
            "Replica lagging",
            "A restarted node catches up by itself. If the lag grows, check the node's disk, CPU and network.",
            Replicas(view, (_, replica) => replica is { IsBehind: true, State: ReplicaState.Leader or ReplicaState.Follower })),
    ];

    private static Problem[] OfCluster(ClusterReading reading) =>
    [
        Make(
            Severity.Critical,
            "Action required",
            "Each case names its remedy.",
            reading.Nodes.SelectMany(node => node.Findings, (node, text) => $"{node.Name}: {text}")),
        Make(
            Severity.Warning,
            "Needs attention",
            "These do not make 'dike status' fail, so you can deploy a fix.",
            reading.Nodes.SelectMany(node => node.Warnings, (node, text) => $"{node.Name}: {text}")),
        Make(
            Severity.Info,
            "Split in progress",
            "It ends by itself. 'dike rings split RING --cancel' cancels it.",
            SplitText.Describe(reading.Layout?.Split) is { } split ? [split] : []),
        Make(
            Severity.Info,
            "Rebalancing paused",
            "Run 'dike rebalance resume' when you are ready.",
            reading.Layout is { IsPaused: true } ? ["Drains and new nodes wait."] : []),
        Make(
            Severity.Info,
            "Upgrade unfinished",
            "Upgrade every node, and remove Dike:Cluster:MaxFeatureLevel once you need no downgrade.",
            NewestLevel(reading)?.PendingReason is { } reason ? [reason] : []),
        Make(
            Severity.Info,
            "Placement unknown",
            "Restore the directory's quorum, or finish the upgrade.",
            reading.Layout is null ? ["Zones, drains and moves are not shown."] : []),
    ];

    /// <summary>A node that has just joined reports the first level until it has caught up.</summary>
    private static FeatureLevelStatus? NewestLevel(ClusterReading reading) =>
        reading.Nodes.Select(node => node.FeatureLevel).MaxBy(level => (level?.Active, level?.Supported));

    /// <summary>Every move and leader transfer passes through some states. They count only if the previous poll, if any, saw them too.</summary>
    private static IEnumerable<string> Lasting(ClusterView view, ClusterView previous, Func<ClusterView, IEnumerable<string>> cases) =>
        previous.Groups.Length == 0 ? cases(view) : cases(view).Intersect(cases(previous));

    private static IEnumerable<string> Replicas(ClusterView view, Func<GroupView, ReplicaView, bool> matches) =>
        from one in view.Groups
        from replica in one.Replicas
        where matches(one, replica)
        select $"{one.Name} on {replica.Node}{(replica.Problem is null ? "" : ": ")}{replica.Problem}";

    private static Problem Make(Severity severity, string title, string advice, IEnumerable<string> cases)
    {
        string[] all = [.. cases];
        return new Problem(severity, title, advice, [.. all.Take(ShownCases)], Math.Max(0, all.Length - ShownCases));
    }
}
