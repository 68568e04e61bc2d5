using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;

namespace Dike.Node.Planning;

/// <summary>How nodes enter and leave the layout. Pure; a rule that changes nothing returns the layout that it was given.</summary>
internal static class NodeRules
{
    /// <summary>The first layout of a cluster, or the first after a forced recovery, in which only the directory's voters have data.</summary>
    public static ClusterLayout Begin(
        DirectoryMachine directory, ClusterMembership cluster, ImmutableArray<PlacedReplica> voters, IEnumerable<ulong> superseded)
    {
        ClusterLayout before = directory.Layout ?? new ClusterLayout
        {
            FirstGroup = directory.LastGroup + 1,
            LastNodeId = cluster.Members.Length,
            Nodes = [.. cluster.Members.Select((one, place) => new LayoutNode(place + 1, place, one.Node, 0, "", "", NodeState.Active))],
            Rings = [.. directory.Rings.Select(LayoutRing.Of)],
        };
        IEnumerable<ulong> known = superseded.Union(before.Retired).Union(before.Nodes.Select(node => node.Incarnation));
        return before with
        {
            ClusterId = cluster.ClusterId,
            Nodes =
            [
                .. before.Nodes.Select(node => voters.FirstOrDefault(voter => voter.Node == node.Name) is { } voter
                    ? node with { Incarnation = voter.Incarnation, State = NodeState.Active }
                    : node with { Incarnation = ClusterMembership.Nobody }),
            ],
            Retired = [.. known.Except([ClusterMembership.Nobody, .. voters.Select(voter => voter.Incarnation)])],
            Groups = directory.Layout is not null ? [] :
            [
                GroupPlacement.Of(new DirectoryGroup(0, [.. before.Nodes.Select(node => node.Name)], [.. before.Nodes.Select(_ => 0UL)]), 0),
            ],
        };
    }

    /// <summary>Why a node with an empty data directory cannot enter under this name, or null.</summary>
    public static string? Obstacle(ClusterLayout layout, string name) => layout.FindNode(name) switch
    {
        null when layout.Nodes.Length >= ClusterLayout.MaxNodes =>
            $"the cluster has {ClusterLayout.MaxNodes} nodes, which is the limit. Remove one with 'dike nodes remove' first",
        null => null,
        { State: NodeState.Removing } => $"a node named '{name}' is being removed",
        _ when layout.Groups.FirstOrDefault(group => LosesMajority(layout, group, name)) is { } group => DescribeNeed(layout, group, name),
        _ when layout.Groups.FirstOrDefault(group => MayDependOn(layout, group, name)) is { } group =>
            $"{layout.Describe(group.Group)} is changing its members, and may depend on the earlier data directory of '{name}'. "
            + "If this lasts, start the node on that directory, or see 'dike status'",
        _ => null,
    };

    /// <summary>Adds a node, replaces a lost data directory, or notes a new address or zone.</summary>
    public static ClusterLayout Admit(ClusterLayout layout, NodeClaim claim, bool isNameUp)
    {
        LayoutNode? known = layout.FindNode(claim.Name);
        if (known?.Incarnation == claim.Incarnation)
        {
            LayoutNode moved = known with { Address = claim.Address.Length > 0 ? claim.Address : known.Address, Zone = claim.Zone };
            return moved == known ? layout : layout with { Nodes = layout.Nodes.Replace(known, moved) };
        }

        if (isNameUp || (known is null && !claim.IsJoining) || layout.Retired.Contains(claim.Incarnation) || Obstacle(layout, claim.Name) is not null)
        {
            return layout;
        }

        int place = known?.Place ?? Enumerable.Range(0, ClusterLayout.MaxNodes).Except(layout.Nodes.Select(node => node.Place)).First();
        var added = new LayoutNode(
            layout.LastNodeId + 1, place, claim.Name, claim.Incarnation, claim.Address, claim.Zone, known?.State ?? NodeState.Joining);
        layout = known is null ? layout : Retire(layout, known);
        return layout with { LastNodeId = added.Id, Nodes = [.. layout.Nodes.Append(added).OrderBy(node => node.Name, StringComparer.Ordinal)] };
    }

    public static ClusterLayout ForgetAddresses(ClusterLayout layout) => layout.Nodes.All(node => node.Address.Length == 0)
        ? layout
        : layout with { Nodes = [.. layout.Nodes.Select(node => node with { Address = "" })] };

    /// <summary>Activates joined nodes that are connected, and lets go of removed ones that no group needs.</summary>
    public static ClusterLayout Advance(ClusterLayout layout, ClusterFacts facts) => layout.Nodes.Aggregate(layout, (now, node) => node.State switch
    {
        NodeState.Joining when facts[node.Name].IsUp => SetState(now, node, NodeState.Active),
        NodeState.Removing when !now.Groups.Any(group => group.Needs(node.Name)) => Retire(now, node),
        _ => now,
    });

    /// <summary>Manual placements were made for the nodes as they were, so they end here.</summary>
    public static ClusterLayout SetState(ClusterLayout layout, LayoutNode node, NodeState state) => node.State == state
        ? layout
        : layout.WithGroups(group => group with { IsPinned = false }) with { Nodes = layout.Nodes.Replace(node, node with { State = state }) };

    public static ClusterLayout Retire(ClusterLayout layout, LayoutNode node) => layout with
    {
        Nodes = layout.Nodes.Remove(node),
        Retired = node.Incarnation == ClusterMembership.Nobody ? layout.Retired : layout.Retired.Add(node.Incarnation),
    };

    /// <summary>A volume that was not mounted looks like a lost disk, and once the empty node is admitted the volume is refused.</summary>
    private static bool LosesMajority(ClusterLayout layout, GroupPlacement group, string name) =>
        group.Members.Any(member => member.Node == name && layout.IsCurrent(member))
        && 2 * (group.Members.Count(layout.IsCurrent) - 1) <= group.Members.Length;

    /// <summary>The group may be in its next configuration already, which the map learns only from a leader.</summary>
    private static bool MayDependOn(ClusterLayout layout, GroupPlacement group, string name) =>
        (group.Next.Length <= 2 && group.Next.Contains(name))
        || (!group.Next.IsEmpty && group.Needs(name) && layout.ReplicasOf(group.Group) == 1);

    private static string DescribeNeed(ClusterLayout layout, GroupPlacement group, string name)
    {
        string what = layout.Describe(group.Group);
        string need = group.Members.Length == 1
            ? $"the earlier data directory of '{name}' holds the only copy of {what}"
            : $"without the earlier data directory of '{name}', {what} would lose its majority";
        string remedy = (layout.RingOf(group.Group), group.Members.Length) switch
        {
            (null, 1) => "restore a backup into a new cluster",
            (null, _) => "see 'dike recover'",
            (_, 1) => $"give its data up with 'dike nodes remove {name} --force --yes'",
            ({ } ring, _) => $"run 'dike recover-partition {ring.Name} {group.Group - ring.FirstGroup}'",
        };
        return $"{need}. Start the node on that directory. If it is lost for good, {remedy}";
    }
}
