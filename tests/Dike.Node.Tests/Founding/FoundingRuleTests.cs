using System.Collections.Immutable;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Paxos;

namespace Dike.Node.Tests.Founding;

/// <summary>The rule by which empty nodes become a cluster; this node is "b" at seed s2 of s1, s2, s3.</summary>
public sealed class FoundingRuleTests
{
    private static readonly ImmutableArray<string> Seeds = ["s1:1", "s2:1", "s3:1"];
    private static readonly NodeIdentity Self = new("b", 2, 1);
    private static readonly ClusterMembership Known = new(
        Guid.NewGuid(), "c", [new("a", 1, new ReplicaId(1)), new("b", 2, new ReplicaId(2)), new("d", 3, new ReplicaId(3))]);

    [Fact]
    public void Decide_AllEmptyAndThisNodeIsNotTheFirst_Waits() =>
        Assert.Contains("'a'", Assert.IsType<FoundingDecision.Wait>(Decide(Self, Empty("a", 1), Empty("b", 2), Empty("d", 3))).Reason, StringComparison.Ordinal);

    [Fact]
    public void Decide_AllEmptyAndThisNodeIsTheFirst_FoundsWithAllIncarnationsInOrder()
    {
        var found = Assert.IsType<FoundingDecision.Found>(Decide(new NodeIdentity("a", 1, 1), Empty("d", 3), Empty("a", 1), Empty("b", 2)));

        Assert.Equal([("a", 1UL, 1u), ("b", 2UL, 2u), ("d", 3UL, 3u)], found.Members.Select(member => (member.Node, member.Incarnation, member.Replica.Value)));
    }

    [Fact]
    public void Decide_OneSeedIsSilent_NeverFounds() =>
        Assert.Contains("s3:1", Assert.IsType<FoundingDecision.Wait>(Decide(new NodeIdentity("a", 1, 1), Empty("a", 1), Empty("b", 2), null)).Reason, StringComparison.Ordinal);

    [Fact]
    public void Decide_ASeedWasGivenOtherSeeds_NeverFounds()
    {
        FoundingAnswer other = Empty("d", 3) with { Seeds = ["s1:1", "s2:1", "s4:1"] };

        Assert.Contains("s4:1", Assert.IsType<FoundingDecision.Wait>(Decide(new NodeIdentity("a", 1, 1), Empty("a", 1), Empty("b", 2), other)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Decide_ASeedHasAnotherClusterName_NeverFounds()
    {
        FoundingAnswer other = Empty("d", 3) with { ClusterName = "x" };

        Assert.Contains("'x'", Assert.IsType<FoundingDecision.Wait>(Decide(new NodeIdentity("a", 1, 1), Empty("a", 1), Empty("b", 2), other)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Decide_ASeedHasAMembershipThatNamesThisIncarnation_Adopts()
    {
        FoundingAnswer member = Empty("a", 1) with { Membership = Known };

        Assert.Same(Known, Assert.IsType<FoundingDecision.Adopt>(Decide(Self, member, Empty("b", 2), null)).Membership);
    }

    /// <summary>A member that was given up still runs on its old directory, at the first seed: an empty node must not follow it into a cluster without a majority.</summary>
    [Fact]
    public void Decide_TwoMembershipsAndOneWasRecoveredFromTheOther_JoinsTheRecoveredOne()
    {
        ClusterMembership recovered = Known.GiveUpOthers(Guid.NewGuid(), new NodeIdentity("d", 3, 1));
        FoundingAnswer givenUp = Empty("a", 1) with { Membership = Known };
        FoundingAnswer survivor = Empty("d", 3) with { Membership = recovered };

        Assert.Same(recovered, Assert.IsType<FoundingDecision.Rejoin>(Decide(new NodeIdentity("b", 9, 1), givenUp, Empty("b", 9), survivor)).Membership);
    }

    [Fact]
    public void Decide_TheMembershipKnowsAnotherIncarnationOfThisNode_ComesBackAsANewOneOfTheSameCluster()
    {
        FoundingAnswer member = Empty("a", 1) with { Membership = Known };

        var rejoin = Assert.IsType<FoundingDecision.Rejoin>(Decide(new NodeIdentity("b", 99, 1), member, Empty("b", 99), null));

        // As it was founded: the lost incarnation stays the founding voter, and the new one is none.
        Assert.Same(Known, rejoin.Membership);
        Assert.Equal(-1, rejoin.Membership.IndexOf("b", 99));
    }

    /// <summary>It has forgotten that a member was replaced; whoever answers remembers, and each may know what the other has missed.</summary>
    [Fact]
    public void Decide_OthersHaveSupersededIncarnations_ComesBackKnowingAllOfThem()
    {
        RosterState founded = RosterState.Founded(Known);
        FoundingAnswer one = Empty("a", 1) with { Membership = Known, Roster = founded with { Configuration = new ConfigurationId(3), Named = [1, 2, 33], Current = [1, 2, 33], Superseded = [3] } };
        FoundingAnswer other = Empty("d", 33) with { Membership = Known, Roster = founded with { Current = [1, 2, 30], Superseded = [29] } };

        RosterState first = Assert.IsType<FoundingDecision.Rejoin>(Decide(new NodeIdentity("b", 99, 1), one, Empty("b", 99), other)).Roster;
        RosterState second = Assert.IsType<FoundingDecision.Rejoin>(Decide(new NodeIdentity("b", 99, 1), other, Empty("b", 99), one)).Roster;

        Assert.Equal([3UL, 29], first.Superseded);
        Assert.Equal([1UL, 2, 33], first.Named);
        Assert.Equal(new ConfigurationId(3), first.Configuration);
        Assert.Equal([3UL, 29], second.Superseded);
        Assert.Equal([1UL, 2, 33], second.Named);
    }

    [Fact]
    public void Decide_AMajorityIsEmptyAndOneSeedHasTheMembership_NeverFoundsAnew()
    {
        FoundingAnswer member = Empty("d", 3) with { Membership = Known };

        Assert.IsType<FoundingDecision.Rejoin>(Decide(new NodeIdentity("a", 98, 1), Empty("a", 98), Empty("b", 99), member));
    }

    [Fact]
    public void Decide_TheMembershipDoesNotKnowThisNode_Joins()
    {
        FoundingAnswer member = Empty("a", 1) with { Membership = Known };

        Assert.Equal(new FoundingDecision.Join(Known), Decide(new NodeIdentity("e", 9, 1), member, null, null));
    }

    [Fact]
    public void Decide_TwoEmptySeeds_Refuses()
    {
        Dictionary<string, FoundingAnswer> answers = new()
        {
            ["x:1"] = Empty("a", 1) with { Seeds = ["x:1", "x:2"] },
            ["x:2"] = Empty("b", 2) with { Seeds = ["x:1", "x:2"] },
        };

        var refuse = Assert.IsType<FoundingDecision.Refuse>(FoundingRule.Decide(Self, "c", ["x:1", "x:2"], answers));

        Assert.Contains("1, 3 or 5", refuse.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Decide_TheMembershipIsOfAnotherCluster_RefusesNamingBoth()
    {
        FoundingAnswer member = Empty("a", 1) with { ClusterName = "x", Membership = Known with { ClusterName = "x" } };

        var refuse = Assert.IsType<FoundingDecision.Refuse>(Decide(Self, member, Empty("b", 2), null));

        Assert.Contains("'x'", refuse.Reason, StringComparison.Ordinal);
        Assert.Contains("'c'", refuse.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Decide_ThisNodeIsAtNoSeed_WaitsToJoin() =>
        Assert.Contains(
            "not reached",
            Assert.IsType<FoundingDecision.Wait>(Decide(Self, Empty("a", 1), Empty("d", 3), Empty("e", 4))).Reason,
            StringComparison.Ordinal);

    [Fact]
    public void Decide_TwoSeedsHaveOneName_Refuses() =>
        Assert.Contains("same node name", Assert.IsType<FoundingDecision.Refuse>(Decide(Self, Empty("a", 1), Empty("b", 2), Empty("a", 3))).Reason, StringComparison.Ordinal);

    private static FoundingAnswer Empty(string node, ulong incarnation) => new(node, incarnation, "c", Seeds, null);

    private static FoundingDecision Decide(NodeIdentity self, FoundingAnswer? first, FoundingAnswer? second, FoundingAnswer? third)
    {
        var answers = new Dictionary<string, FoundingAnswer>();
        FoundingAnswer?[] given = [first, second, third];
        for (int index = 0; index < given.Length; index++)
        {
            if (given[index] is { } answer)
            {
                answers.Add(Seeds[index], answer);
            }
        }

        return FoundingRule.Decide(self, "c", Seeds, answers);
    }
}
