using Dike.Node.Shards;
using Dike.Paxos;

namespace Dike.Node.Tests.Shards;

public sealed class FollowerPaceTests
{
    private static readonly Slot Applied = new(DecidePace.Streak);

    private FollowerPace _pace;

    public FollowerPaceTests()
    {
        for (int slot = 1; slot <= DecidePace.Streak; slot++)
        {
            Assert.False(_pace.CanWait(new Slot(slot), new Slot(slot - 1), vote: slot, nowMs: 0));
            _pace.OnApplied(1, FollowerPace.MaxWork / 10);
        }
    }

    [Fact]
    public void CanWait_QuickHandlers_CollectsBoundedWork()
    {
        Assert.True(_pace.CanWait(Applied + 9, Applied, vote: null, nowMs: 0));
        Assert.False(_pace.CanWait(Applied + 10, Applied, vote: null, nowMs: 0));
    }

    [Fact]
    public void CanWait_SlowHandlers_WaitsForOneVoteOnly()
    {
        _pace.OnApplied(1, FollowerPace.MaxWork * 2);

        Assert.True(_pace.CanWait(Applied + 1, Applied, vote: 7, nowMs: 0));
        Assert.True(_pace.CanWait(Applied + 2, Applied, vote: 7, nowMs: 0));
        Assert.False(_pace.CanWait(Applied + 2, Applied, vote: 8, nowMs: 0));
    }

    [Fact]
    public void CanWait_AfterATick_Applies()
    {
        _pace.IsOverdue = true;

        Assert.False(_pace.CanWait(Applied + 1, Applied, vote: 7, nowMs: 0));
    }

    [Fact]
    public void CanWait_AfterAPause_Applies() => Assert.False(_pace.CanWait(Applied + 1, Applied, vote: 7, nowMs: DecidePace.MaxGapMs + 1));
}
