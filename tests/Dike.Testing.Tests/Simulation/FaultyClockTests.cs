using Dike.Testing.Simulation;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Simulation;

/// <summary>The clocks of a node under faults, and that nothing of those is left once they are set right.</summary>
public sealed class FaultyClockTests
{
    [Fact]
    public void SetRight_AfterDriftAndJump_ShowsWhatAClockWithoutFaultsShows()
    {
        EventLoop time = LoopTime.NewLoop();
        var faulty = new FaultyClock(time);
        var right = new FaultyClock(time);
        faulty.Rate = 1.5;
        faulty.Jump(3);
        Pass(time, 10_000_000);
        long before = faulty.MonotonicMs;

        faulty.SetRight();

        Assert.Equal(right.UtcTicks, faulty.UtcTicks);
        Assert.Equal(before, faulty.MonotonicMs);
        Pass(time, 1_000_000);
        Assert.Equal(right.UtcTicks, faulty.UtcTicks);
        Assert.Equal(before + 1_000, faulty.MonotonicMs);
    }

    [Fact]
    public void Rate_BackToOne_WallClockStaysOff()
    {
        EventLoop time = LoopTime.NewLoop();
        var clock = new FaultyClock(time);
        var right = new FaultyClock(time);
        clock.Rate = 2;
        Pass(time, 3_000_000);

        clock.Rate = 1;

        Assert.Equal(3 * TimeSpan.TicksPerSecond, clock.UtcTicks - right.UtcTicks);
    }

    [Fact]
    public void NoteRead_AfterAJump_TheFaultHasHitOnce()
    {
        var hits = new List<FaultKind>();
        var clock = new FaultyClock(LoopTime.NewLoop()) { Hit = hits.Add };
        clock.Jump(-3);
        Assert.Empty(hits);

        clock.NoteRead();
        clock.NoteRead();

        Assert.Equal([FaultKind.ClockJump], hits);
    }

    [Fact]
    public void NoteRead_ClockWasSetRightBefore_NothingHasHit()
    {
        var hits = new List<FaultKind>();
        EventLoop time = LoopTime.NewLoop();
        var clock = new FaultyClock(time) { Hit = hits.Add };
        clock.Jump(-3);
        clock.Drift(1.5, FaultKind.ClockDrift);
        Pass(time, 1_000_000);

        clock.SetRight();
        clock.NoteRead();

        Assert.Empty(hits);
    }

    [Fact]
    public void NoteRead_DriftHasNotSummedUpYet_HitsOnlyWhenTheTimeIsWrong()
    {
        var hits = new List<FaultKind>();
        EventLoop time = LoopTime.NewLoop();
        var clock = new FaultyClock(time) { Hit = hits.Add };
        clock.Drift(1.01, FaultKind.ClockDrift);
        Pass(time, 50_000);
        clock.NoteRead();
        Assert.Empty(hits);

        Pass(time, 50_000);
        clock.NoteRead();

        Assert.Equal([FaultKind.ClockDrift], hits);
    }

    [Fact]
    public void IsStanding_UntilTheNextReading_MissesThatTimeOnTheMonotonicClockAlone()
    {
        EventLoop time = LoopTime.NewLoop();
        var clock = new FaultyClock(time);
        var right = new FaultyClock(time);
        Pass(time, 1_000_000);
        clock.IsStanding = true;
        Pass(time, 7_000_000);
        clock.Rate = 1;
        Assert.Equal((right.UtcTicks, right.MonotonicMs - 7_000), (clock.UtcTicks, clock.MonotonicMs));

        clock.NoteRead();
        Pass(time, 2_000_000);

        Assert.Equal((right.UtcTicks, right.MonotonicMs - 7_000), (clock.UtcTicks, clock.MonotonicMs));
    }

    [Fact]
    public void SetRight_WhileItStands_BothGoOn()
    {
        EventLoop time = LoopTime.NewLoop();
        var clock = new FaultyClock(time) { IsStanding = true };
        var right = new FaultyClock(time);
        Pass(time, 3_000_000);

        clock.SetRight();
        Pass(time, 1_000_000);

        Assert.Equal((right.UtcTicks, 1_000), (clock.UtcTicks, clock.MonotonicMs));
    }

    private static void Pass(EventLoop time, long us)
    {
        bool isOver = false;
        time.In(us, () => isOver = true);
        Assert.True(time.Run(time.Microseconds + us + 1, () => isOver));
    }
}
