using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>A replica that was found to differ stays stopped on its node, whoever starts that again; one that halted for another reason does not.</summary>
public sealed class RefutedReplicaTests
{
    private static readonly GroupId Group = new(1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Start_AfterAHalt_StaysStoppedOnlyIfItWasRefuted(bool isRefuted)
    {
        var cluster = new ShardCluster(3);
        cluster.CreateRing("r", partitions: 1);
        int node = (cluster.LeaderOf(Group) + 1) % 3;
        cluster.Post(node, new Node.Shards.GroupOrder(Group, (_, _, _) => throw new GroupHaltedException(new Slot(5), "the evidence") { IsRefuted = isRefuted }));
        cluster.Run(1);
        Assert.NotNull(cluster.HaltedBy(node, Group));

        cluster.Crash(node);
        cluster.Start(node);
        cluster.Run(ShardCluster.TicksPerSecond);

        Assert.Equal(isRefuted, cluster.HaltedBy(node, Group)?.Message.Contains("the evidence", StringComparison.Ordinal) ?? false);
        Assert.InRange(cluster.LeaderOf(Group), 0, 2);
        Assert.Null(cluster.HaltedBy(node, GroupId.Directory));
    }
}
