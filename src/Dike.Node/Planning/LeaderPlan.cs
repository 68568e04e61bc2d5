namespace Dike.Node.Planning;

/// <summary>Chooses preferred leaders as evenly as the replicas' placement allows, and changes few of them. Pure.</summary>
internal static class LeaderPlan
{
    public static void Assign(List<GroupDraft> drafts, int nodes)
    {
        List<GroupDraft>[] led = [.. Enumerable.Range(0, nodes).Select(_ => new List<GroupDraft>())];
        foreach (GroupDraft draft in drafts.Where(draft => !draft.IsStuck).OrderByDescending(KeepsLeader))
        {
            draft.Leader = KeepsLeader(draft) ? draft.Leader : GroupDraft.Each(draft.Nodes).MinBy(node => led[node].Count);
            led[draft.Leader].Add(draft);
        }

        for (bool hasShifted = true; hasShifted;)
        {
            hasShifted = Enumerable.Range(0, nodes).OrderByDescending(node => led[node].Count).Any(node => TryShift(led, node));
        }
    }

    /// <summary>
    /// Puts the leaders of these groups on as few nodes as possible, because calls between groups of one node cross no network, and share its syncs.
    /// </summary>
    /// <param name="drafts">The groups.</param>
    /// <param name="fit">The nodes that are up and have room. A group that has none of them takes any member.</param>
    public static void Gather(List<GroupDraft> drafts, uint fit)
    {
        List<GroupDraft> open = [.. drafts.Where(draft => !draft.IsStuck && !(draft.IsFixed && KeepsLeader(draft)))];
        while (open.Count > 0)
        {
            // The present leaders break a tie, so that a node that returns moves nothing.
            int home = GroupDraft.Each(open.Aggregate(0u, (nodes, draft) => nodes | draft.Nodes)).MaxBy(node => (
                GroupDraft.Bit(fit, node),
                open.Sum(draft => GroupDraft.Bit(draft.Nodes, node)),
                open.Count(draft => draft.Leader == node && KeepsLeader(draft))));
            foreach (GroupDraft draft in open.Where(draft => GroupDraft.Bit(draft.Nodes, home) == 1))
            {
                draft.Leader = home;
            }

            open.RemoveAll(draft => GroupDraft.Bit(draft.Nodes, home) == 1);
        }
    }

    private static bool KeepsLeader(GroupDraft draft) => draft.Leader >= 0 && GroupDraft.Bit(draft.Nodes, draft.Leader) == 1;

    /// <summary>Searches breadth first for an augmenting path: a chain of transfers that ends at a node with at least two leaders fewer.</summary>
    private static bool TryShift(List<GroupDraft>[] led, int start)
    {
        var via = new GroupDraft[led.Length];
        uint seen = 1u << start;
        Queue<int> open = new(led[start].Count - led.Min(groups => groups.Count) > 1 ? [start] : []);
        while (open.TryDequeue(out int node))
        {
            if (led[start].Count - led[node].Count > 1)
            {
                while (node != start)
                {
                    GroupDraft shifted = via[node];
                    led[shifted.Leader].Remove(shifted);
                    led[node].Add(shifted);
                    (shifted.Leader, node) = (node, shifted.Leader);
                }

                return true;
            }

            foreach (GroupDraft draft in led[node].Where(draft => (draft.Nodes & ~seen) != 0 && !draft.IsFixed))
            {
                foreach (int next in GroupDraft.Each(draft.Nodes & ~seen))
                {
                    via[next] = draft;
                    open.Enqueue(next);
                }

                seen |= draft.Nodes;
            }
        }

        return false;
    }
}
