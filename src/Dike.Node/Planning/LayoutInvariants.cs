using Dike.Node.Directory;
using Dike.Paxos;

namespace Dike.Node.Planning;

/// <summary>What no round of planning may do, because nodes delete replicas on the word of the map.</summary>
internal static class LayoutInvariants
{
    public static void Require(ClusterMap before, ClusterLayout after)
    {
        Invariant.Require(after.Nodes.DistinctBy(node => node.Place).Count() == after.Nodes.Length, "two nodes have one place");
        foreach (LayoutNode gone in before.Layout.Nodes.Where(node => after.FindNode(node.Name)?.Incarnation != node.Incarnation))
        {
            Invariant.Require(gone.Incarnation == 0 || after.Retired.Contains(gone.Incarnation), $"the old data of {gone.Name} could come back");
        }

        foreach (GroupPlacement group in after.Groups)
        {
            if (before.Find(group.Group) is { } known && known != group)
            {
                Require(known, group);
            }
        }
    }

    private static void Require(GroupPlacement before, GroupPlacement after)
    {
        Invariant.Require(after.Configuration >= before.Configuration, $"group {after.Group} goes back to configuration {after.Configuration}");
        Invariant.Require(after.Next.All(after.Needs), $"group {after.Group} moves to a node that is not invited");
        Invariant.Require(
            after.Configuration > before.Configuration || before.Nodes().Concat(before.Invited).All(after.Needs),
            $"group {after.Group} lets a node go that a stop-sign of configuration {after.Configuration} may still name");
    }
}
