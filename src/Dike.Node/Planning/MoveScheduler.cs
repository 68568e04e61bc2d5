using Dike.Node.Directory;

namespace Dike.Node.Planning;

/// <summary>Starts a few of the planned moves, and cancels those that the plan no longer wants. Pure.</summary>
internal static class MoveScheduler
{
    /// <param name="layout">The planned layout.</param>
    /// <param name="facts">The nodes as they are now.</param>
    /// <param name="maxMoves">In how many moves one node may take part at once, as a receiver or as the group's leader.</param>
    public static ClusterLayout Schedule(ClusterLayout layout, ClusterFacts facts, int maxMoves)
    {
        layout = layout.WithGroups(group => IsUnwanted(group, facts) ? group.MoveTo(group.Nodes()) : group);

        // A move whose learner has halted copies nothing, and waits for an operator.
        Dictionary<string, int> busy = layout.Groups.Where(group => !group.Next.IsEmpty && facts.HaltedLearner(group) is null && !IsStuck(group))
            .SelectMany(group => Participants(group, group.Next, facts))
            .CountBy(node => node)
            .ToDictionary();
        HashSet<int> started = [];
        IEnumerable<GroupPlacement> waiting = layout.Groups
            .Where(group => group is { Configuration: > 0, Next.IsEmpty: true } && !group.IsOn(group.Desired) && (group.IsPinned || !layout.IsPaused))
            .OrderByDescending(group => group.Members.Count(member => facts[member.Node].IsAway))
            .ThenByDescending(group => group.IsPinned);
        foreach (GroupPlacement group in waiting)
        {
            string[] nodes = Participants(group, group.Desired, facts);
            if (nodes.Length > 0 && nodes.All(node => facts[node].IsUp && busy.GetValueOrDefault(node) < maxMoves)
                && facts.HasMajority(group.Desired))
            {
                started.Add(group.Group);
                Array.ForEach(nodes, node => busy[node] = busy.GetValueOrDefault(node) + 1);
            }
        }

        return layout.WithGroups(group => started.Contains(group.Group) ? group.MoveTo(group.Desired) : group);

        // A leader keeps its role when it loses its quorum.
        bool IsStuck(GroupPlacement group) => !facts.HasMajority(group.Nodes());
    }

    /// <summary>A group without a leader cannot move, and must not hold up others.</summary>
    private static string[] Participants(GroupPlacement group, IEnumerable<string> next, ClusterFacts facts) =>
        facts.LeaderOf(group.Group) is { } leader ? [leader, .. next.Where(node => !group.HasMember(node))] : [];

    private static bool IsUnwanted(GroupPlacement group, ClusterFacts facts)
    {
        if (group.Next.IsEmpty || group.IsOn(group.Next))
        {
            return false;
        }

        bool isReseed = group.Next.Length % 2 == 0;
        return !facts.HasMajority(group.Next) || !(isReseed || (group.Next.Length == group.Desired.Length && group.Next.All(group.Desired.Contains)));
    }
}
