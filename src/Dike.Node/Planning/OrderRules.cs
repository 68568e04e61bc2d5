using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Planning;

/// <summary>The layout after an order, or why the order is refused.</summary>
internal sealed record Ruling(ClusterLayout? Layout, string Code = "", string Reason = "");

/// <summary>Judges an operator's orders. Pure. Repeating an order changes nothing more.</summary>
internal sealed class OrderRules(ClusterLayout layout, ClusterFacts facts, long utcTicks)
{
    private IEnumerable<string> RingNames => layout.Rings.Where(ring => ring.Machine != SharedLogType.WireName).Select(ring => ring.Name);

    public static ClusterLayout Delete(ClusterLayout layout, LayoutRing ring, long utcTicks) => Drop(layout, ring) with
    {
        Deleted = layout.Deleted.RemoveAll(deleted => deleted.Name == ring.Name).Add(new DeletedRing(ring.Name, utcTicks)),
    };

    /// <summary>Leaves no record that the ring was deleted.</summary>
    public static ClusterLayout Drop(ClusterLayout layout, LayoutRing ring) => layout with
    {
        Rings = layout.Rings.Remove(ring),
        Groups = layout.Groups.RemoveAll(group => ring.Contains(group.Group)),
    };

    public Ruling Judge(ClusterOrder order)
    {
        LayoutNode? node = layout.FindNode(order.Node);
        LayoutRing? ring = layout.FindRing(order.Ring);
        return order.Action switch
        {
            ClusterAction.Pause or ClusterAction.Resume => new(layout with { IsPaused = order.Action == ClusterAction.Pause }),
            ClusterAction.Remove when node is null && order.IsRepeat => new(layout),
            ClusterAction.DeleteRing when ring is null && order.IsRepeat => new(layout),
            not (ClusterAction.DeleteRing or ClusterAction.SetReplicas) when node is null => UnknownNode(order.Node),
            ClusterAction.Activate => new(node!.State == NodeState.Joining ? layout : NodeRules.SetState(layout, node, NodeState.Active)),
            ClusterAction.Remove when order.IsForced => ForceOut(node!),
            ClusterAction.Remove => Empty(node!, NodeState.Removing),
            ClusterAction.Drain => Empty(node!, NodeState.Draining),
            ClusterAction.Reseed when order.Ring == DirectoryMachine.WireName && ring is null => Reseed(layout.Groups[0], node!.Name),
            _ when ring is null => Refuse("unknown-ring", $"There is no ring '{order.Ring}'. Rings: {Join(RingNames)}."),
            ClusterAction.DeleteRing when ring.Machine == SharedLogType.WireName =>
                Refuse("unknown-ring", $"'{ring.Name}' is a shared log, and no ring. Rings: {Join(RingNames)}."),
            ClusterAction.DeleteRing => new(order.IsForced ? Delete(layout, ring, utcTicks) : With(ring, ring with { IsDeleting = true })),
            ClusterAction.SetReplicas => SetReplicas(layout.RingOf(facts.LogOf(ring.FirstGroup))!, order.Number),
            _ when order.Number >= ring.Partitions =>
                Refuse("unknown-partition", $"Ring '{ring.Name}' has partitions 0 to {ring.Partitions - 1}, not {order.Number}."),
            _ => Place(layout.Groups.First(group => group.Group == facts.LogOf(ring.FirstGroup + order.Number)), ring, order),
        };
    }

    public Ruling Empty(LayoutNode node, NodeState state)
    {
        if (node.State == state || (node.State != NodeState.Active && !layout.Groups.Any(group => group.Needs(node.Name))))
        {
            return new(NodeRules.SetState(layout, node, state));
        }

        foreach (GroupPlacement group in layout.Groups.Where(group => group.HasMember(node.Name)))
        {
            if (2 * group.Members.Count(member => facts.Works(layout, group.Group, member)) <= group.Members.Length)
            {
                return Refuse(
                    "no-quorum",
                    $"Node '{node.Name}' has a replica of {layout.Describe(group.Group)}, which cannot move without a quorum. "
                    + $"Bring back {Join(group.Members.Where(one => !facts.Works(layout, group.Group, one)).Select(one => one.Node))} first.");
            }
        }

        // A running node must hand its replicas to running ones. One that is down has nothing left to lose.
        string[] others = [.. layout.ActiveNodes().Select(one => one.Name).Except([node.Name])];
        others = facts[node.Name].IsUp ? Array.FindAll(others, other => facts[other].IsUp) : others;
        LayoutRing? widest = layout.Rings.MaxBy(ring => (ring.Replicas, ring.Machine != SharedLogType.WireName));
        return others.Length >= (widest?.Replicas ?? 1) ? new(NodeRules.SetState(layout, node, state)) : Refuse(
            "too-few-nodes",
            $"Without '{node.Name}', {others.Length} usable nodes are left ({Join(others)}), "
            + (widest is null ? "and the directory needs one. " : $"and ring '{widest.Name}' needs {widest.Replicas}. ")
            + "Start another node first, or lower the ring's replica count.");
    }

    private static Ruling Refuse(string code, string reason) => new(null, code, reason);

    private static string Join(IEnumerable<string> names) => string.Join(", ", names.DefaultIfEmpty("none"));

    private static bool IsReseeding(GroupPlacement group, string node) =>
        group.Desired.Contains(node) && (!group.HasMember(node) || (!group.Next.IsEmpty && group.Next.SequenceEqual(group.Nodes().Remove(node))));

    private Ruling UnknownNode(string name) =>
        Refuse("unknown-node", $"There is no node '{name}'. Nodes: {Join(layout.Nodes.Select(node => node.Name))}.");

    private Ruling ForceOut(LayoutNode node) =>
        facts[node.Name].IsUp ? Refuse("node-is-up", $"Node '{node.Name}' is running. Remove it without force, or stop it first.")
        : layout.ActiveNodes().All(other => other == node) ? Refuse("too-few-nodes", $"'{node.Name}' is the last active node. Activate another.")
        : new(NodeRules.Retire(layout, node));

    private Ruling SetReplicas(LayoutRing ring, int replicas) => layout.ActiveNodes().Count() is var nodes && replicas > nodes
        ? Refuse("too-few-nodes", $"{replicas} replicas need {replicas} active nodes, and the cluster has {nodes}. Start more nodes first.")
        : new(With(ring, ring with { Replicas = replicas, IsResized = true }));

    private Ruling Place(GroupPlacement group, LayoutRing ring, ClusterOrder order)
    {
        ImmutableArray<string> nodes = group.IsPinned ? group.Desired : group.Nodes();
        string what = layout.Describe(group.Group);
        string target = order.Action == ClusterAction.Move ? order.To : order.Node;
        return order.Action switch
        {
            _ when layout.FindNode(target) is null => UnknownNode(target),
            ClusterAction.Recover => Recover(group, layout.FindNode(target)!, order.Slot),
            ClusterAction.Reseed when facts.HaltedLearner(group) == target => Reseed(group, target),
            ClusterAction.Reseed when order.IsRepeat && IsReseeding(group, target) => new(layout),
            ClusterAction.Move when nodes.Contains(target) && !nodes.Contains(order.Node) => new(layout),
            _ when !nodes.Contains(order.Node) => Refuse("no-replica", $"Node '{order.Node}' has no replica of {what}. It is on {Join(nodes)}."),
            _ when layout.FindNode(target)!.State != NodeState.Active || facts[target] is not { IsUp: true, CanReceive: true } =>
                Refuse("node-unusable", $"Node '{target}' is down, full or not active. Choose another node."),
            ClusterAction.Transfer => Pin(group, nodes.Remove(target).Insert(0, target)),
            _ when facts[target].Build?.Find(ring.Machine) is null =>
                Refuse("node-unusable", $"Node '{target}' has not registered the machine '{ring.Machine}'. Choose another node."),
            ClusterAction.Reseed => Reseed(group, target),
            _ when nodes.Contains(target) => Refuse("has-replica", $"Node '{target}' already has a replica of {what}. Choose another node."),
            _ => Pin(group, nodes.Replace(order.Node, target)),
        };
    }

    /// <summary>The replica leaves the group, which deletes it, and then joins again as a learner.</summary>
    private Ruling Reseed(GroupPlacement group, string node)
    {
        if (facts.HaltedLearner(group) == node)
        {
            // Cancelling the move deletes the learner. The planner then starts the move again.
            return Pin(group.MoveTo(group.Nodes()), group.Desired);
        }

        ImmutableArray<string> others = group.Nodes().Remove(node);
        string what = layout.Describe(group.Group);
        int working = group.Members.Count(member => member.Node != node && facts.Works(layout, group.Group, member));
        return IsReseeding(group, node) ? new(layout)
            : !group.HasMember(node) ? Refuse("no-replica", $"Node '{node}' has no replica of {what}.")
            : 2 * working <= group.Members.Length ? Refuse("no-quorum", $"Without its replica on '{node}', {what} has no quorum. Fix the others.")
            : !group.Next.IsEmpty || !group.IsOn(group.Desired) || group.Configuration == 0 ? Refuse("busy", $"Wait until {what} has moved.")
            : Pin(group.MoveTo(others), group.Desired);
    }

    private Ruling Recover(GroupPlacement group, LayoutNode node, long assessed)
    {
        string what = layout.Describe(group.Group);
        var survivor = new PlacedReplica(node.Name, node.Incarnation);
        bool hasReplica = group.Members.Contains(survivor) || (group.Invited.Contains(node.Name) && !group.HasMember(node.Name));

        // During a move the map may lag, so only a leader shows that its members are still the group's.
        bool hasQuorum = 2 * group.Members.Count(member => facts.Works(layout, group.Group, member)) > group.Members.Length
            && facts.LeaderOf(group.Group) is not null;
        return group.WasRecoveredSince(assessed) && group.Members.Contains(survivor) ? new(layout)
            : group.Configuration != assessed ? Refuse("stale", $"The members of {what} have changed. Assess the recovery again.")
            : hasQuorum ? Refuse("has-quorum", $"A majority of the members of {what} is running, so it needs no recovery.")
            : !hasReplica || !facts.Works(layout, group.Group, survivor)
                ? Refuse("no-replica", $"Node '{node.Name}' has no working replica of {what}. Assess the recovery again.")
            : Pin(group.RecoverFrom(survivor), [node.Name]);
    }

    private Ruling Pin(GroupPlacement group, ImmutableArray<string> desired) =>
        new(layout.WithGroups(other => other.Group == group.Group ? group with { Desired = desired, IsPinned = true } : other));

    private ClusterLayout With(LayoutRing ring, LayoutRing changed) => layout with { Rings = layout.Rings.Replace(ring, changed) };
}
