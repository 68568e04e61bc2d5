using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Identity;
using Dike.Paxos;

namespace Dike.Node.Shards.Scaling;

/// <summary>
/// Without a cluster map, and so without a planner, brings groups back to the members that the directory wants for them,
/// after a recovery from the loss of a majority has left each with one. Nodes that come back with empty directories are
/// taken in two at a time: with an even number of members a group would need more of them, and stand no more losses. Owned by the shard.
/// </summary>
internal sealed class Regrowth(ClusterMembership membership, NodeSide nodes)
{
    /// <summary>How many ticks pass between two looks at all groups.</summary>
    private const int LookTicks = 20;

    private int _ticks;

    public void Tick(GroupTable groups, in Moment now)
    {
        // Only a recovery takes members away without putting others in their places.
        if (membership.Former.IsEmpty || ++_ticks % LookTicks != 0 || groups.Directory is not { } directory)
        {
            return;
        }

        Grow(directory, [.. membership.Members.Select(member => member.Node)], now);
        foreach (DirectoryRing ring in (directory.Core.AppliedRing.States.Find("") as DirectoryMachine)?.Rings ?? [])
        {
            foreach (DirectoryGroup group in ring.Groups)
            {
                if (groups.Find(group.Number) is { } host)
                {
                    Grow(host, group.Members, now);
                }
            }
        }
    }

    /// <summary>The members that a group can have by now.</summary>
    /// <param name="present">Its members.</param>
    /// <param name="wanted">The nodes that it is to be on, the one preferred as leader first.</param>
    /// <param name="incarnationOf">The incarnation of a node that is there, or <see cref="ClusterMembership.Nobody"/>.</param>
    /// <returns>The places; none if there is nobody to take in.</returns>
    public static ImmutableArray<MemberPlace> Next(ImmutableArray<Member> present, IReadOnlyList<string> wanted, Func<string, ulong> incarnationOf)
    {
        string[] newcomers = [.. wanted.Where(node => present.All(member => member.Node != node) && incarnationOf(node) != ClusterMembership.Nobody)];
        int size = Math.Min(present.Length + newcomers.Length, wanted.Count);
        size -= 1 - (size % 2);
        if (size <= present.Length)
        {
            return [];
        }

        string[] taken = newcomers[..(size - present.Length)];
        IEnumerable<MemberPlace> stay = present.Select(member => new MemberPlace(member.Node, incarnationOf(member.Node) is not ClusterMembership.Nobody and var now ? now : member.Incarnation));
        return [.. stay.Concat(taken.Select(node => new MemberPlace(node, incarnationOf(node)))).OrderBy(place => Rank(wanted, place.Node))];
    }

    private static int Rank(IReadOnlyList<string> wanted, string node)
    {
        int rank = 0;
        while (rank < wanted.Count && wanted[rank] != node)
        {
            rank++;
        }

        return rank;
    }

    private void Grow(GroupHost host, List<string> wanted, in Moment now)
    {
        if (host.IsHalted || host.IsBlocked || !host.Summary.IsLeader || host.Summary.Members.Length >= wanted.Count)
        {
            return;
        }

        ImmutableArray<MemberPlace> next = Next(host.Summary.Members, wanted, node => nodes.IncarnationOf(membership.IndexOf(node)));
        if (!next.IsEmpty)
        {
            host.Step(static (core, places, _, _) => core.Log.Members.Keeper.Want(places), next, now);
        }
    }
}
