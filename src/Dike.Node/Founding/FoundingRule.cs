using System.Collections.Immutable;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Paxos;

namespace Dike.Node.Founding;

/// <summary>What an empty node does next.</summary>
internal abstract record FoundingDecision
{
    /// <summary>Not yet; ask again.</summary>
    public sealed record Wait(string Reason) : FoundingDecision;

    /// <summary>The cluster exists and names this incarnation: belong to it.</summary>
    public sealed record Adopt(ClusterMembership Membership) : FoundingDecision;

    /// <summary>The cluster exists and knows this node's name with another incarnation, whose directory is lost: belong to it as a new one, which votes on nothing yet.</summary>
    /// <param name="Membership">The cluster as it was founded.</param>
    /// <param name="Roster">Which incarnations count by now, as all that answered know together.</param>
    public sealed record Rejoin(ClusterMembership Membership, RosterState Roster) : FoundingDecision;

    /// <summary>The cluster exists, and no founder had this node's name: ask the directory to admit it.</summary>
    public sealed record Join(ClusterMembership Membership) : FoundingDecision;

    /// <summary>This node founds the cluster with these members; the id is still to be drawn.</summary>
    public sealed record Found(ImmutableArray<FoundingMember> Members) : FoundingDecision;

    /// <summary>This node must not go on: an operator has to decide.</summary>
    public sealed record Refuse(string Reason) : FoundingDecision;
}

/// <summary>
/// The rule by which empty nodes become a cluster. Pure. Silence is never emptiness: a cluster is founded only if every configured seed answers, all are
/// empty, and all were given the same seeds. A node whose name an existing membership knows with another incarnation has lost its directory: it belongs to the
/// cluster as a new incarnation, and votes only where a group's log has admitted it anew.
/// </summary>
internal static class FoundingRule
{
    /// <param name="self">This node.</param>
    /// <param name="clusterName">The configured name of the cluster.</param>
    /// <param name="seeds">The configured seeds, in ordinal order.</param>
    /// <param name="answers">The answers of this round, by seed; a seed that did not answer is absent.</param>
    public static FoundingDecision Decide(
        NodeIdentity self, string clusterName, ImmutableArray<string> seeds, IReadOnlyDictionary<string, FoundingAnswer> answers)
    {
        foreach (string seed in seeds)
        {
            if (answers.TryGetValue(seed, out FoundingAnswer? answer) && answer.Membership is { } membership && !IsFormer(membership, answers.Values))
            {
                return DecideOnMembership(self, clusterName, seed, membership, seeds.Select(answers.GetValueOrDefault));
            }
        }

        string[] silent = [.. seeds.Where(seed => !answers.ContainsKey(seed))];
        return silent.Length == 0
            ? DecideOnEmptySeeds(self, clusterName, seeds, [.. seeds.Select(seed => answers[seed])])
            : new FoundingDecision.Wait($"waiting for {string.Join(", ", silent)}: a cluster is founded only when all seeds are there");
    }

    /// <summary>Whether somebody knows that a cluster goes on under another id: who still calls it by the old one was given up.</summary>
    private static bool IsFormer(ClusterMembership membership, IEnumerable<FoundingAnswer> answers) =>
        answers.Any(answer => answer.Membership is { } other && other.Former.Contains(membership.ClusterId));

    private static FoundingDecision DecideOnMembership(NodeIdentity self, string clusterName, string seed, ClusterMembership membership, IEnumerable<FoundingAnswer?> answers)
    {
        if (membership.ClusterName != clusterName)
        {
            return new FoundingDecision.Refuse(
                $"Seed {seed} belongs to cluster '{membership.ClusterName}', this node is configured for '{clusterName}' (Dike:Cluster:Name). Correct the name or the seeds.");
        }

        if (membership.IndexOf(self.Name, self.Incarnation) >= 0)
        {
            return new FoundingDecision.Adopt(membership);
        }

        return membership.IndexOf(self.Name) >= 0
            ? new FoundingDecision.Rejoin(membership, KnownOf(membership, answers))
            : new FoundingDecision.Join(membership);
    }

    /// <summary>A node that has lost its directory has forgotten who was superseded: without this it would let in an incarnation whose successor the others count.</summary>
    private static RosterState KnownOf(ClusterMembership membership, IEnumerable<FoundingAnswer?> answers) => answers
        .Where(answer => answer?.Membership?.ClusterId == membership.ClusterId && answer.Roster is not null)
        .Aggregate(RosterState.Founded(membership), (known, answer) => known.With(answer!.Roster!));

    private static FoundingDecision DecideOnEmptySeeds(
        NodeIdentity self, string clusterName, ImmutableArray<string> seeds, ImmutableArray<FoundingAnswer> answers)
    {
        for (int index = 0; index < seeds.Length; index++)
        {
            FoundingAnswer answer = answers[index];
            if (answer.ClusterName != clusterName)
            {
                return new FoundingDecision.Wait(
                    $"seed {seeds[index]} ('{answer.Node}') is configured for cluster '{answer.ClusterName}', this node for '{clusterName}'; correct Dike:Cluster:Name");
            }

            if (!answer.Seeds.AsSpan().SequenceEqual(seeds.AsSpan()))
            {
                return new FoundingDecision.Wait(
                    $"seed {seeds[index]} ('{answer.Node}') was given the seeds {string.Join(", ", answer.Seeds)}, this node {string.Join(", ", seeds)}; give all nodes the same list");
            }
        }

        if (answers.FirstOrDefault(answer => answer.Node == self.Name && answer.Incarnation == self.Incarnation) is null)
        {
            return new FoundingDecision.Wait(
                $"node '{self.Name}' is not reached at any of its own seeds ({string.Join(", ", seeds)}), so it joins once they have a cluster");
        }

        if (seeds.Length is not (1 or 3 or 5))
        {
            return new FoundingDecision.Refuse(
                $"Dike:Cluster:Seeds lists {seeds.Length} empty nodes. Bootstrap with 1, 3 or 5, and give further nodes that same list: they join.");
        }

        if (answers.Select(answer => answer.Node).Distinct(StringComparer.Ordinal).Count() != answers.Length)
        {
            return new FoundingDecision.Refuse(
                $"Two seeds have the same node name ({string.Join(", ", answers.Select(answer => answer.Node))}). Give every node its own Dike:Node:Name and list every node once.");
        }

        FoundingAnswer[] ordered = [.. answers.OrderBy(answer => answer.Node, StringComparer.Ordinal)];
        return ordered[0].Node == self.Name
            ? new FoundingDecision.Found([.. ordered.Select((answer, index) => new FoundingMember(answer.Node, answer.Incarnation, new ReplicaId((uint)index + 1)))])
            : new FoundingDecision.Wait($"waiting for '{ordered[0].Node}' to found the cluster");
    }
}
