using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Founding;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Paxos;

namespace Dike.Node.Tests.Founding;

/// <summary>When the others can do without what a damaged member has on its disk: only if every one of them says so, and each says so only if every group of the member has a leader elsewhere.</summary>
public sealed class DamagedMemberTests
{
    private static readonly ClusterMembership Cluster = new(Guid.NewGuid(), "c", [new("a", 1, new ReplicaId(1)), new("b", 2, new ReplicaId(2)), new("d", 3, new ReplicaId(3))]);

    [Fact]
    public void NeedOf_AllOthersCanDoWithout_None() =>
        Assert.Null(DamagedMember.NeedOf("a", Cluster, [Answer("b", null), Answer("d", null), Answer("a", "it is damaged")]));

    [Fact]
    public void NeedOf_OneIsSilent_NamesIt() =>
        Assert.Equal("'d' does not answer as a member", DamagedMember.NeedOf("a", Cluster, [Answer("b", null)]));

    [Fact]
    public void NeedOf_OneBelongsToNoCluster_CountsAsSilent() =>
        Assert.Equal("'d' does not answer as a member", DamagedMember.NeedOf("a", Cluster, [Answer("b", null), Answer("d", null) with { Membership = null }]));

    [Fact]
    public void NeedOf_OneNeedsIt_SaysWhy() =>
        Assert.Equal("'d' says: no leader", DamagedMember.NeedOf("a", Cluster, [Answer("b", null), Answer("d", "no leader")]));

    [Theory]
    [InlineData(1, "b", "b", null)]
    [InlineData(0, "b", "b", "it has not caught up with the directory yet")]
    [InlineData(1, null, "b", "the directory has no leader yet")]
    [InlineData(1, "a", "b", "the directory has no leader yet")]
    [InlineData(1, "b", null, "partition 1 of ring 'r' has no leader without it")]
    [InlineData(1, "b", "a", "partition 1 of ring 'r' has no leader without it")]
    public void Of_WhoLeads_Decides(long version, string? directoryLeader, string? leader, string? need) =>
        Assert.Equal(need, NodeNeed.Of("a", Routes(version, new PartitionRoute(2, ["a", "b", "d"], leader)), directoryLeader));

    [Fact]
    public void Of_OnlyReplica_SaysThatItIsNowhereElse() =>
        Assert.Equal("partition 1 of ring 'r' is nowhere else", NodeNeed.Of("a", Routes(1, new PartitionRoute(2, ["a"], null)), "b"));

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Of_OnlySomeGroupsAreLost_OnlyThoseMatter(int lost, bool isNeeded) =>
        Assert.Equal(isNeeded, NodeNeed.Of("a", Routes(1, new PartitionRoute(2, ["a"], null)), "b", new HashSet<int> { lost }) is not null);

    [Fact]
    public void Of_GroupOfOthersHasNoLeader_DoesNotMatter() =>
        Assert.Null(NodeNeed.Of("a", Routes(1, new PartitionRoute(2, ["b"], null)), "b"));

    private static RoutingTable Routes(long version, PartitionRoute second) =>
        new(version, [], [new RingRoute("r", "M", [new PartitionRoute(1, ["a", "b", "d"], "b"), second])]);

    private static FoundingAnswer Answer(string node, string? need) => new(node, 1, "c", ImmutableArray<string>.Empty, Cluster, null, need);
}
