using System.Diagnostics;
using Dike.Cli.Status;
using Dike.Node.Network;
using Dike.Node.Shards;

namespace Dike.Cli.Dev;

/// <summary>Asks the nodes during a deploy whether the next one may restart, by the rules of <c>dike status</c>.</summary>
internal sealed class DeployMonitor(IReadOnlyList<DevNode> all, DevOptions options, Action<string> say, CancellationToken cancellationToken)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan NoticeAfter = TimeSpan.FromSeconds(15);

    private readonly HashSet<string> _reported = [];

    /// <summary>The nodes before the deploy. Their problems do not stop it, because the new build may be the fix.</summary>
    private IReadOnlyList<NodeStatus> _before = [];

    /// <summary>What the nodes have answered in the current look.</summary>
    private IReadOnlyList<NodeStatus> _latest = [];

    private IEnumerable<DevNode> Nodes => all.Where(node => !node.IsRemoved);

    private HashSet<int> BrokenGroups =>
        [.. ReplicasOf(_before).Where(one => one is { Problem: not null, Deploy: not DeployState.Switching }).Select(one => one.Group)];

    /// <summary>Waits for nodes that are still starting.</summary>
    /// <returns>Why the deploy cannot begin, or null.</returns>
    public Task<string?> WaitForClusterAsync() => PollAsync("the cluster", async admin =>
    {
        if (!Nodes.Any(node => node.IsRunning))
        {
            return null;
        }

        _before = await ReadStatusAsync(admin);
        if (FindSilent(_before) is { } silent)
        {
            return silent;
        }

        // A host that has started once is expected to start with the new build too.
        await Task.WhenAll(Nodes.Select(node => node.HasStartedAsync(cancellationToken)));
        return Nodes.All(node => node.IsRunning) ? await FindProblemAsync(admin, _before) : null;
    });

    /// <param name="turn">The nodes that have just started.</param>
    /// <param name="pending">The nodes whose turn is still to come.</param>
    /// <returns>Why the turn has failed, or null.</returns>
    public Task<string?> WaitForTurnAsync(DevNode[] turn, IReadOnlyList<DevNode> pending)
    {
        string names = string.Join(", ", turn.Select(node => node.Name));
        return PollAsync(names, async admin =>
        {
            DevNode[] deployed = [.. Nodes.Except(pending)];
            if (Array.Find(deployed, node => !node.IsRunning && !node.IsRemoved) is { } exited)
            {
                return new Obstacle($"{exited.Name} has exited on {exited.Build}. {exited.LastError}", IsFinal: true);
            }

            if (pending.Any(node => !node.IsRunning))
            {
                // The cluster cannot become healthy before that node's turn.
                return null;
            }

            IReadOnlyList<NodeStatus> nodes = await ReadStatusAsync(admin);
            NodeStatus[] updated = [.. nodes.IntersectBy(deployed.Select(node => node.Name), node => node.Name)];
            NodeStatus[] started = [.. nodes.IntersectBy(turn.Select(node => node.Name), node => node.Name)];
            Obstacle? obstacle = FindRefusal(updated) ?? FindSilent(nodes) ?? await FindProblemAsync(admin, nodes)
                ?? await FindStartingHostAsync(deployed) ?? (pending.Count == 0 ? FindWaiting(nodes) : null);
            if (obstacle is null)
            {
                int waiting = ReplicasOf(started).Count(one => one.Deploy == DeployState.Standby);
                say($"{names} caught up.{(waiting > 0 ? $" Replicas that only vote until a majority has this build: {waiting}." : "")}");
                ReportSwitches(nodes, updated);
            }

            return obstacle;
        });
    }

    private static IEnumerable<GroupStatus> ReplicasOf(IEnumerable<NodeStatus> nodes) => nodes.SelectMany(node => node.Groups);

    private static bool IsRefusal(GroupStatus replica) => replica.Deploy == DeployState.Refused
        || (replica.Problem is { } problem && DroppedMachine.IsCauseOf(problem) && !DroppedMachine.IsEmpty(problem));

    private async Task<IReadOnlyList<NodeStatus>> ReadStatusAsync(IDikeAdmin admin) => _latest = await admin.GetStatusAsync(cancellationToken);

    private async Task<string?> PollAsync(string subject, Func<IDikeAdmin, Task<Obstacle?>> look)
    {
        await using var client = DikeClient.Create([.. Nodes.Select(node => $"{node.Address}")], options.Client(RequestTimeout));
        var clock = Stopwatch.StartNew();
        var progress = new DeployProgress(options.DeployTimeout);
        bool hasNoticed = false;
        while (true)
        {
            await Task.Delay(Pause, cancellationToken);
            _latest = [];
            Obstacle? obstacle;
            try
            {
                obstacle = await look(client.Admin);
            }
            catch (DikeException error)
            {
                obstacle = new Obstacle(error.Message, IsFinal: error is DikeAccessDeniedException);
            }

            if (obstacle is null or { IsFinal: true })
            {
                return obstacle?.Text;
            }

            string? wasBusy = progress.BusyNode;
            if (progress.IsStuck(clock.Elapsed, _latest, [.. Nodes.Select(node => node.ReadProcess()).OfType<NodeProcess>()]))
            {
                return $"Gave up on {subject} after {options.DeployTimeout.TotalSeconds} s without progress (--deploy-seconds). {obstacle.Text}";
            }

            if (progress.BusyNode is { } busy && busy != wasBusy)
            {
                say($"{busy} is still at work, so the deploy waits. To roll back, kill its process: {Nodes.First(node => node.Name == busy)}");
            }

            if (clock.Elapsed > NoticeAfter && !hasNoticed)
            {
                hasNoticed = true;
                say($"Waiting for {subject}, until {options.DeployTimeout.TotalSeconds} s pass without progress. {obstacle.Text}");
            }
        }
    }

    private Obstacle? FindRefusal(NodeStatus[] updated)
    {
        HashSet<int> known = [.. ReplicasOf(_before).Where(one => IsRefusal(one) && one.Deploy == DeployState.None).Select(one => one.Group)];
        IEnumerable<string> byReplicas =
            from node in updated
            from replica in node.Groups
            where IsRefusal(replica) && !known.Contains(replica.Group)
            select $"{node.Name} refuses the build. {replica.Problem}";
        IEnumerable<string> byPeers =
            from node in updated
            from finding in node.Findings
            where finding.Contains(HandshakeRule.CallsWouldFail, StringComparison.Ordinal)
            select $"The other nodes refuse {node.Name}. {finding}\nTo deploy to all nodes at once, type 'stop all' and then 'deploy'.";
        return byReplicas.Concat(byPeers).Select(text => new Obstacle(text, IsFinal: true)).FirstOrDefault();
    }

    private Obstacle? FindSilent(IReadOnlyList<NodeStatus> nodes) => Nodes
        .Where(node => node.IsRunning && !nodes.Any(status => status.Name == node.Name && status.Error is null))
        .Select(node => new Obstacle($"The process of {node.Name} runs, but its Dike node does not answer."))
        .FirstOrDefault();

    private static Obstacle? FindWaiting(IReadOnlyList<NodeStatus> nodes) => ReplicasOf(nodes)
        .Where(one => one.Deploy != DeployState.None)
        .Select(one => new Obstacle($"Partition {one.Partition} of ring '{one.Ring}' has not switched. {one.Problem}".TrimEnd()))
        .FirstOrDefault();

    private async Task<Obstacle?> FindProblemAsync(IDikeAdmin admin, IReadOnlyList<NodeStatus> nodes)
    {
        RoutingTable table = await admin.GetRoutingTableAsync(cancellationToken);
        ClusterStatus cluster = await admin.Cluster.GetStatusAsync(cancellationToken);
        HashSet<int> broken = [.. BrokenGroups.Where(group => group != cluster.Directory.Group)];
        NodeStatus[] judged =
        [
            .. nodes.Select(node => node with
            {
                Groups = node.Groups.RemoveAll(one => broken.Contains(one.Group)),
                Findings = node.Findings.RemoveRange(_before.SelectMany(earlier => earlier.Findings)),
            }),
        ];
        cluster = cluster with { Partitions = cluster.Partitions.RemoveAll(one => broken.Contains(one.Group)) };
        return StatusDocument.Of(table, judged, cluster).Findings is [var first, ..] ? new Obstacle(first) : null;
    }

    /// <summary>A node starts before the host's other services, which can still throw or hang.</summary>
    private async Task<Obstacle?> FindStartingHostAsync(DevNode[] deployed)
    {
        foreach (DevNode node in deployed)
        {
            if (!node.IsRunning || (!await node.HasStartedAsync(cancellationToken) && all.Any(one => one.HasEverStarted)))
            {
                return new Obstacle($"The host of {node.Name} has neither opened its HTTP port nor logged '{DevNode.StartedLine}'");
            }
        }

        return null;
    }

    private void ReportSwitches(IReadOnlyList<NodeStatus> nodes, NodeStatus[] updated)
    {
        IEnumerable<string> lines =
            from build in ReplicasOf(updated).DistinctBy(one => one.Ring)
            where !ReplicasOf(_before).Any(one => one.Ring == build.Ring && one.BuildRevision == build.BuildRevision)
            let used = ReplicasOf(nodes).Where(one => one.Ring == build.Ring && one.Revision is not null).GroupBy(one => one.Group).ToArray()
            let switched = used.Count(replicas => replicas.MaxBy(one => one.Decided)!.Revision == build.BuildRevision)
            where switched > 0
            select $"Ring '{build.Ring}': {switched} of {used.Length} used partitions have switched to revision {build.BuildRevision}.";
        foreach (string line in lines.Where(_reported.Add))
        {
            say(line);
        }
    }

    /// <param name="Text">What the deploy waits for.</param>
    /// <param name="IsFinal">Whether waiting is of no use.</param>
    private sealed record Obstacle(string Text, bool IsFinal = false);
}
