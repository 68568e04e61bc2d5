using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Node.Planning;
using Dike.Paxos;

namespace Dike.Node.Tests.Planning;

/// <summary>Layouts of nodes "n0", "n1" and so on, and a ring "r".</summary>
internal static class Layouts
{
    public static DirectoryMachine Directory(int nodes, int partitions, int replicas = 3, int zones = 0)
    {
        var directory = new DirectoryMachine();
        var cluster = new ClusterMembership(new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), "c", [new("n0", 1, new ReplicaId(1))]);
        ClusterLayout layout = NodeRules.Begin(directory, cluster, [new("n0", 1)], []);
        directory.Update(0, Enumerable.Range(0, nodes).Aggregate(layout, (now, node) => now.Join(node, zones)).Plan().Finish());
        Assert.False(directory.CreateRing("r", "M", partitions, replicas, [], []).IsRejected);
        return directory;
    }

    public static ClusterLayout Of(int nodes, int partitions, int replicas = 3, int zones = 0) =>
        Directory(nodes, partitions, replicas, zones).Layout!.Plan().Finish();

    public static ClusterLayout Join(this ClusterLayout layout, int node, int zones = 0)
    {
        layout = NodeRules.Admit(layout, new NodeClaim($"n{node}", (ulong)node + 1, $"n{node}:1", zones == 0 ? "" : $"z{node % zones}", true), false);
        return NodeRules.Advance(layout, layout.Facts());
    }

    public static ClusterFacts Facts(this ClusterLayout layout, params string[] away) => new(
        layout.Nodes.ToDictionary(
            node => node.Name,
            node => new NodeFacts(!away.Contains(node.Name), away.Contains(node.Name)) { Build = new([new MachineBuild("M", 1, 1)]) }),
        group => layout.Groups[group].Nodes().Except(away).FirstOrDefault());

    public static ClusterLayout Plan(this ClusterLayout layout, params string[] away) => Planner.Plan(layout, layout.Facts(away), startsOver: true);

    /// <summary>All planned moves have happened.</summary>
    public static ClusterLayout Finish(this ClusterLayout layout) => layout.WithGroups(group => (group with { Configuration = 1 })
        .Observe(2, [.. group.Desired.Select(node => new PlacedReplica(node, layout.FindNode(node)!.Incarnation))]));

    public static int Copies(this ClusterLayout layout) => layout.Groups.Skip(1).Sum(group => group.Desired.Count(node => !group.HasMember(node)));

    public static int Spread(this ClusterLayout layout, Func<GroupPlacement, string, bool> counts)
    {
        int[] each = [.. layout.ActiveNodes().Select(node => layout.Groups.Skip(1).Count(group => counts(group, node.Name)))];
        return each.Max() - each.Min();
    }
}
