namespace Dike;

/// <summary>The progress of a deploy in one ring, for <c>dike status</c> and the dashboard. It counts only the nodes that answered.</summary>
/// <param name="Ring">The ring's name.</param>
/// <param name="Revisions">Each revision that a node or a partition has.</param>
/// <param name="Unserved">The partitions in which every replica waits.</param>
/// <param name="WaitsFor">What must happen next.</param>
internal sealed record RingDeploy(string Ring, RevisionUse[] Revisions, int Unserved, string WaitsFor)
{
    /// <summary>The rings whose nodes have different builds, or in which a replica waits.</summary>
    public static RingDeploy[] AllOf(IEnumerable<NodeStatus> nodes) =>
    [
        .. Replicas(nodes).GroupBy(one => one.Status.Ring)
            .Where(ring => ring.Any(one => one.Status.Deploy != DeployState.None || one.Status.BuildRevision != ring.First().Status.BuildRevision))
            .Select(ring => Of(ring.Key, [.. ring])),
    ];

    /// <summary>One text for each ring with replicas in a state. Refusals may differ by key, so the first stands for all.</summary>
    public static IEnumerable<string> ProblemsOf(IEnumerable<NodeStatus> nodes, DeployState state) =>
        from one in Replicas(nodes)
        where one.Status.Deploy == state
        group one by one.Status.Ring into ring
        let first = ring.First()
        let others = ring.Count() > 1 ? $" (the first of {ring.Count()} replicas, on {string.Join(", ", NodesOf(ring))})" : ""
        select $"Ring '{ring.Key}', partition {first.Status.Partition} on node '{first.Node}'{others}: {first.Status.Problem}";

    public IEnumerable<string> Lines() => Revisions
        .Select(use => $"Ring '{Ring}': revision {use.Revision} is on {string.Join(", ", use.Nodes.DefaultIfEmpty("no node"))}, "
            + $"and active in {use.Partitions} of {Revisions.Sum(all => all.Partitions)} used partitions.")
        .Append($"Ring '{Ring}': the deploy waits for {WaitsFor}.{(Unserved > 0 ? $" Partitions that serve no calls: {Unserved}." : "")}");

    private static RingDeploy Of(string ring, Replica[] replicas)
    {
        ILookup<int, GroupStatus> groups = replicas.ToLookup(one => one.Status.Group, one => one.Status);
        string[] active = [.. groups.Select(group => group.MaxBy(status => status.Decided)!.Revision).OfType<string>()];
        ILookup<string, Replica> builds = replicas.ToLookup(one => one.Status.BuildRevision!);
        IEnumerable<RevisionUse> revisions = builds.Select(build => build.Key).Union(active)
            .Select(revision => new RevisionUse(revision, NodesOf(builds[revision]), active.Count(one => one == revision)));
        DeployState worst = replicas.Max(one => one.Status.Deploy);
        string names = string.Join(", ", NodesOf(replicas.Where(one => one.Status.Deploy == worst)));
        string waitsFor = worst switch
        {
            DeployState.Refused => $"an operator, because replicas on {names} refuse it",
            DeployState.Switching => $"replicas on {names} to load the state",
            DeployState.Standby => $"all nodes to run one build; replicas on {names} only vote meanwhile",
            _ => "all nodes to run one build",
        };
        return new RingDeploy(ring, [.. revisions], groups.Count(group => group.All(status => status.Deploy != DeployState.None)), waitsFor);
    }

    private static IEnumerable<Replica> Replicas(IEnumerable<NodeStatus> nodes) =>
        nodes.SelectMany(node => node.Groups.Where(status => status.BuildRevision is not null), (node, status) => new Replica(node.Name, status));

    private static string[] NodesOf(IEnumerable<Replica> replicas) => [.. replicas.Select(one => one.Node).Distinct().Order(StringComparer.Ordinal)];

    private sealed record Replica(string Node, GroupStatus Status);
}

/// <param name="Revision">Its id.</param>
/// <param name="Nodes">The nodes whose build it is.</param>
/// <param name="Partitions">How many partitions run it. A partition gets its first revision with its first command.</param>
internal sealed record RevisionUse(string Revision, string[] Nodes, int Partitions);
