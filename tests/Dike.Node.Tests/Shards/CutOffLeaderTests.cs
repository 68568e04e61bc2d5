using Dike.Node.Tests.Groups;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

public sealed class CutOffLeaderTests
{
    [Fact]
    public void Leader_LosesItsPeers_SendsTheCallAndItsRetriesElsewhere()
    {
        var cluster = new ShardCluster(3);
        var group = new GroupId(1);
        cluster.CreateRing("r", 1);
        int leader = cluster.LeaderOf(group);
        Call call = new Caller(DateTime.UnixEpoch.Ticks, 7).Command(Ledger.Add, 5, timeoutMs: 60_000);

        cluster.Loses = (from, to) => from == leader || to == leader;
        CallResult? first = cluster.TryCallAt(leader, call, 3 * ShardCluster.TicksPerSecond);

        Assert.Equal((CallStatus.LeadershipLost, Outcome.Unknown), (first?.Status, first?.Outcome));
        Assert.Equal(CallStatus.NoQuorum, cluster.TryCallAt(leader, call, 1)?.Status);
        int next = Enumerable.Range(0, 3).Single(node => node != leader && cluster.Find(node, group)!.IsLeader);
        Assert.Equal(5, Calls.Value(cluster.CallAt(next, call)));
    }
}
