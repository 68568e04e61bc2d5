using Dike.Node.Shards;

namespace Dike.Cli.Status;

/// <summary>Empty rings whose machine some nodes lack. They are a warning, so that a deploy which drops an unused machine can finish.</summary>
internal static class DroppedRings
{
    /// <summary>The groups that are not judged. One replica with data, or with another problem, makes its whole ring count again.</summary>
    public static HashSet<int> GroupsOf(IEnumerable<NodeStatus> nodes) => [.. Find(nodes).SelectMany(ring => ring, (_, one) => one.Replica.Group)];

    public static IEnumerable<string> WarningsOf(IEnumerable<NodeStatus> nodes) => Find(nodes).Select(ring =>
        $"The machine of ring '{ring.Key}' is not registered on {string.Join(", ", ring.Select(one => one.Node).Distinct())}, "
        + $"where the ring is empty. {DroppedMachine.HowToDelete(ring.Key)}");

    private static IEnumerable<IGrouping<string, (string Node, GroupStatus Replica)>> Find(IEnumerable<NodeStatus> nodes) => nodes
        .SelectMany(node => node.Groups.Where(replica => replica.Problem is not null), (node, replica) => (Node: node.Name, Replica: replica))
        .GroupBy(one => one.Replica.Ring)
        .Where(ring => ring.All(one => DroppedMachine.IsEmpty(one.Replica.Problem)));
}
