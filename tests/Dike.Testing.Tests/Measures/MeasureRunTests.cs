using Dike.Testing.Measures;

namespace Dike.Testing.Tests.Measures;

/// <summary>The measures of <c>simulate --figures</c>, each in small: that they measure something, and that what they give is what must come out.</summary>
public sealed class MeasureRunTests
{
    private static readonly MeasureOptions Small = new() { RecoveryRuns = 3, HoldMs = 2_000, Sizes = [3], HeapHours = 0.05, IdleGroups = 60, Parallel = 2 };
    private static readonly Lazy<IdleMeasure[]> Idle = new(() => [.. IdleMeasurement.Run(Small)]);

    [SlowFact]
    public void Run_Recovery_EveryDisturbanceEndsInTime()
    {
        RecoveryMeasure[] measures = [.. RecoveryMeasurement.Run(Small)];

        Assert.Equal(["leader-crash", "quorum-loss", "constrained-election", "chained"], measures.Select(measure => measure.Disturbance));
        Assert.All(measures, measure => Assert.InRange(measure.P100Timeouts, 0, Measured.MaxRecoveryTimeouts));
        Assert.All(measures, measure => Assert.Equal(3, measure.Runs));

        // With three nodes a quorum that is lost and a chain leave the leader one other; the other two take the leader away.
        Assert.Equal([3, 0, 3, 0], measures.Select(measure => measure.LeaderChanges));
        Assert.True(measures[0].P50Ms > measures[3].P50Ms, $"{measures[0]} {measures[3]}");
    }

    [SlowFact]
    public void Run_RecoveryTwice_SameFigures() => Assert.Equal([.. RecoveryMeasurement.Run(Small)], [.. RecoveryMeasurement.Run(Small with { Parallel = 1 })]);

    [Fact]
    public void Run_Stability_HoldsEveryGraphInWhichTheLeaderHasAQuorum()
    {
        StabilityMeasure measure = Assert.Single(StabilityMeasurement.Run(Small));

        // Of the eight graphs of three nodes, six leave a given one a link.
        Assert.Equal((3, 6, 0), (measure.Nodes, measure.Graphs, measure.LeaderChanges));
        Assert.True(measure.Acknowledged > 100, $"{measure}");
        Assert.True(measure.Hours > 0, $"{measure}");
    }

    [Fact]
    public void Run_Idle_ManyGroupsCostWhatOneCosts()
    {
        IdleMeasure[] measures = Idle.Value;

        Assert.Equal([1, 60], measures.Select(measure => measure.Groups));
        Assert.Equal(measures[0].FramesPerSecond, measures[1].FramesPerSecond);
        Assert.All(measures, measure => Assert.Equal(0, measure.RecordsPerSecond));
        Assert.InRange(measures[0].FramesPerSecond, 119, 121);
    }

    [Fact]
    public void Run_IdleGroupsOfNodesThatMeetAgain_CostFewBytesEachAndNoRecord()
    {
        (ReconnectMeasure one, ReconnectMeasure many) = (Idle.Value[0].Reconnect, Idle.Value[1].Reconnect);

        Assert.Equal((0, 0), (one.Records, many.Records));
        Assert.InRange((many.Bytes - one.Bytes) / 59, 1, Measured.MaxReconnectBytesPerGroup);
        Assert.InRange(many.Ms, 1, 1_000);
    }

    [SlowFact]
    public void Run_Heap_CountsWhatWasDone()
    {
        HeapMeasure heap = HeapMeasurement.Run(Small, warmUpMinutes: Tier.Pick(quick: 1, full: HeapMeasurement.WarmUpMinutes));

        // Five calls a second for three minutes, three of four of them commands.
        Assert.InRange(heap.Acknowledged, 600, 700);
        Assert.True(heap.BytesBefore > 0 && heap.BytesAfter > 0, $"{heap}");
    }

    [Theory]
    [InlineData(4.0, 0, 105, 120, 0, 400, 0, true)]
    [InlineData(4.1, 0, 105, 120, 0, 400, 0, false)]
    [InlineData(4.0, 1, 105, 120, 0, 400, 0, false)]
    [InlineData(4.0, 0, 106, 120, 0, 400, 0, false)]
    [InlineData(4.0, 0, 105, 121, 0, 400, 0, false)]
    [InlineData(4.0, 0, 105, 120, 1, 400, 0, false)]
    [InlineData(4.0, 0, 105, 120, 0, 401, 0, false)]
    [InlineData(4.0, 0, 105, 120, 0, 400, 1, false)]
    public void IsMet_OneGoalMissed_IsFalse(
        double timeouts, int changes, long bytesAfter, double frames, double records, long bytesPerGroup, int reconnectRecords, bool isMet) => Assert.Equal(
        isMet,
        new Measured(
            [new RecoveryMeasure("leader-crash", 3, 1, 1, 1, 1, timeouts, 1)],
            [new StabilityMeasure(3, 6, 1, 100, changes)],
            new HeapMeasure(10, 100, 100, bytesAfter),
            [new IdleMeasure(1, 120, 7_080, 0, new(6_000, 30, 2_000, 0, 60)), new IdleMeasure(10_000, frames, 7_080, records, new(9_000, 40, 2_000 + (bytesPerGroup * 9_999), reconnectRecords, 60))]).IsMet);
}
