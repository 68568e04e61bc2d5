using Dike.Node.Shards;

namespace Dike.Node.Tests.Shards;

public sealed class ApplyShardTests
{
    [Theory]
    [InlineData(false, 11)]
    [InlineData(true, 101)]
    public void Tick_ARoundThatAdvances_IsOverdueLaterThanOneThatHangs(bool advances, int overdueAt)
    {
        var shard = new ApplyShard(0, new RunningHandler());
        shard.Begin(default);
        shard.Running.Enter(default);

        int tick = 1;
        for (; !shard.Tick(timeoutTicks: 10); tick++)
        {
            if (advances)
            {
                shard.Running.Leave();
                shard.Running.Enter(default);
            }
        }

        Assert.Equal(overdueAt, tick);
    }
}
