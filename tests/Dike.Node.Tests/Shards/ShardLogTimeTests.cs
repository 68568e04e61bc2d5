using Dike.Node.Groups;
using Dike.Node.Tests.Groups;
using Dike.Node.Tests.Running;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Tests.Shards;

/// <summary>The log time of running shards while clocks are wrong: sessions live and die by it, and it cannot be taken back.</summary>
public sealed class ShardLogTimeTests
{
    private const long Year = 365L * 86_400_000;
    private const int ClockIsOff = 2115;
    private const int ClockIsAccepted = 2116;
    private static readonly GroupId Ring = new(1);
    private readonly ShardCluster _cluster = new(3);
    private readonly Caller _caller = new(DateTime.UnixEpoch.Ticks, 7);

    /// <summary>One node is down and another one comes back with a mad clock: two clocks are left, and the mad one is the leader's.</summary>
    [Theory]
    [InlineData(Year)]
    [InlineData(-Year / 365)]
    public void Submit_LeaderRestartedWithAMadClockAndAThirdNodeDown_LogTimeGoesOnAsTimePasses(long skewMs)
    {
        _cluster.CreateRing("r", 1);
        long before = Write(_cluster.LeaderOf(Ring));
        _cluster.Crash(2);
        _cluster.Crash(1);
        _cluster.ClockSkew[1] = (skewMs, 0);
        _cluster.Start(1);
        _cluster.Settle();
        _cluster.Order(Ring, (core, now, outputs) => core.Transfer(_cluster.Nodes[1], now, outputs));
        _cluster.RunUntil(() => _cluster.FindLeader(Ring) == 1, "the node with the mad clock as leader");

        long after = Write(1);

        Assert.InRange(after - before, 1, 20 * TimeSpan.TicksPerSecond);
    }

    [Fact]
    public void Tick_ClockGoesOffAndIsSetAgain_SaysEachOnce()
    {
        using var log = new RecordingLoggers();
        _cluster.Equip = (_, setup) => setup with { Logger = log.CreateLogger("node") };
        _cluster.Crash(1);
        _cluster.Start(1);

        _cluster.ClockSkew[1] = (Year, 0);
        _cluster.Run(40);
        Assert.Equal((1, 0), (log.Count(ClockIsOff), log.Count(ClockIsAccepted)));

        _cluster.ClockSkew[1] = (0, 0);
        _cluster.Run(40);
        Assert.Equal((1, 1), (log.Count(ClockIsOff), log.Count(ClockIsAccepted)));
    }

    /// <summary>The log time of a new command.</summary>
    private long Write(int leader)
    {
        Assert.Equal(CallStatus.Done, _cluster.CallAt(leader, _caller.Command(Ledger.Add, 1)).Status);
        return _cluster.Find(leader, Ring)!.AppliedRing.LogTime;
    }
}
