using Dike.Node.Groups;
using Dike.Node.Liveness;

namespace Dike.Node.Tests.Liveness;

public sealed class SteadyClockTests
{
    private const long Ms = TimeSpan.TicksPerMillisecond;
    private static readonly long Start = DateTime.UnixEpoch.Ticks;
    private readonly SteadyClock _clock = new();

    [Fact]
    public void LateHeartbeats_CostOnlyTheDelayOfTheFastest()
    {
        _clock.Advance(At(0), Start - Ms);

        for (long ms = 10; ms <= 1000; ms += 10)
        {
            Assert.InRange(At(ms).UtcTicks - _clock.Advance(At(ms), At(ms - 5 - (ms % 30)).UtcTicks), Ms, 2 * Ms);
        }
    }

    [Fact]
    public void MedianThatFalls_IsMetWithoutGoingBack()
    {
        long last = _clock.Advance(At(0), Start);

        for (long ms = 50; ms <= 60_000; ms += 50)
        {
            long time = _clock.Advance(At(ms), At(ms - 900).UtcTicks);
            Assert.InRange(time - last, 40 * Ms, 50 * Ms);
            last = time;
        }

        Assert.Equal(At(60_000 - 900).UtcTicks, last);
    }

    [Fact]
    public void OwnClocksThatRunFast_CannotCarryTheTimeAway()
    {
        for (long ms = 0; ms <= 60_000; ms += 50)
        {
            long lead = _clock.Advance(At(ms * 11 / 10), At(ms).UtcTicks) - At(ms).UtcTicks;
            Assert.InRange(lead, 0, SteadyClock.JitterTicks);
        }
    }

    [Fact]
    public void WrongTime_IsCorrectedAtOnce()
    {
        _clock.Advance(At(0), At(5_000).UtcTicks);

        Assert.Equal(At(1).UtcTicks, _clock.Advance(At(1), At(1).UtcTicks));
    }

    private static Moment At(long ms) => new(Start + (ms * Ms), ms, 0);
}
