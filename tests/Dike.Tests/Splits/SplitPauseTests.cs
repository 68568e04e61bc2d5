using Dike.Client;
using Dike.Wire;

namespace Dike.Tests.Splits;

public sealed class SplitPauseTests
{
    private static readonly ReplicaPosition Replica = new() { Node = "a" };

    [Fact]
    public void EmptyRing_StillPausesBriefly() => Assert.InRange(SplitPause.Estimate([], 4), TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(2));

    [Fact]
    public void BusiestNode_SetsThePause()
    {
        Assert.Equal(Of(Replica), Of(Replica, Replica with { Node = "b" }, Replica with { Node = "c" }));
        Assert.True(Of(Replica, Replica) > Of(Replica));
    }

    [Fact]
    public void Pause_GrowsWithTheChildren() => Assert.True(SplitPause.Estimate([Replica], 64) > Of(Replica));

    private static TimeSpan Of(params ReplicaPosition[] replicas) => SplitPause.Estimate(replicas, 4);
}
