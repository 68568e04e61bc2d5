using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Groups;

/// <summary>What an invitation does to a replica, by what that replica believes to be.</summary>
public sealed class GroupMembersTests
{
    private static readonly ReplicaId Inviter = new(77);
    private static readonly ImmutableArray<Member> Founders = [new(new ReplicaId(1), 1, "a", 11), new(new ReplicaId(2), 2, "b", 22), new(new ReplicaId(3), 3, "c", 33)];
    private readonly Effects _effects = new();

    /// <summary>
    /// It votes in a configuration that has long ended, and all its members there have other ids or are gone: the invitation is all that it ever hears. Ignored, it would be
    /// waited for in vain.
    /// </summary>
    [Fact]
    public void OnInvite_VoterOfAnEarlierConfiguration_AsksTheInviterForTheEndOfIt()
    {
        Replica replica = Voter();

        Members(replica).OnInvite(Inviter, Invitation(new ConfigurationId(4)), _effects);

        Assert.Equal([new Send(Inviter, new Learn(ConfigurationId.First, Slot.None, 11))], _effects.SendsNow);
        Assert.Equal(new ReplicaId(1), replica.Self.Id);
        Assert.Equal(ReplicaRole.Voter, replica.Role);
    }

    [Fact]
    public void OnInvite_VoterOfTheSameConfiguration_NothingHappens()
    {
        Replica replica = Voter();

        Members(replica).OnInvite(Inviter, Invitation(ConfigurationId.First), _effects);

        Assert.Empty(_effects.SendsNow);
        Assert.Equal(new ReplicaId(1), replica.Self.Id);
    }

    [Fact]
    public void OnInvite_ReplicaThatLearns_TakesTheNewId()
    {
        Replica replica = Learner();

        Members(replica).OnInvite(Inviter, Invitation(new ConfigurationId(4)), _effects);

        Assert.Equal(new ReplicaId(99), replica.Self.Id);
    }

    [Theory]
    [InlineData("a", 12UL)]
    [InlineData("b", 11UL)]
    public void OnInvite_MeantForAnotherDirectory_KeepsItsId(string node, ulong incarnation)
    {
        Replica replica = Learner();

        Members(replica).OnInvite(Inviter, Invitation(new ConfigurationId(4)) with { Here = new Member(new ReplicaId(99), 0, node, incarnation) }, _effects);

        Assert.Equal(new ReplicaId(5), replica.Self.Id);
    }

    private Replica Voter() => Started(new Replica(Founders[0], Founders, RecoveredState.Empty, new PaxosOptions()));

    private Replica Learner() => Started(new Replica(new Member(new ReplicaId(5), 0, "a", 11), Founders, RecoveredState.Empty, new PaxosOptions()));

    private Replica Started(Replica replica)
    {
        replica.Start(_effects);
        _effects.Clear();
        return replica;
    }

    private static GroupMembers Members(Replica replica) =>
        new(replica, new GroupDescription(new GroupId(1), "r", 0, [.. Founders.Select(GroupMember.Of)], replica.Self.Id) { Here = replica.Self });

    private static Invite Invitation(ConfigurationId configuration) => new(new Member(new ReplicaId(99), 0, "a", 11), configuration, [new(Inviter, 1, "c", 34)]);
}
