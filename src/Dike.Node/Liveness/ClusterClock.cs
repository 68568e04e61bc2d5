using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Liveness;

/// <summary>
/// What time the cluster has, from this node's clocks and the readings that came with heartbeats. The wall clock of one node alone moves nothing: the lower
/// median counts where there are three readings or more, or two that agree. Otherwise nobody can say whose clock is wrong, and the time goes on as the
/// monotonic clock does: from what was agreed last or, after a start, from what the logs of this node have seen.
/// Also notices when this node's two clocks part, or its process stood still. Owned by <see cref="NodeCore"/>.
/// </summary>
internal sealed class ClusterClock
{
    /// <summary>A wall clock farther off than this is not believed.</summary>
    public const long MaxOffTicks = TimeSpan.TicksPerSecond;

    /// <summary>What a lease of the default length leaves for drift.</summary>
    public const long DefaultJumpMs = 40;

    /// <summary>The fewest readings, the own one included, among which a single wrong one is outvoted.</summary>
    public const int MinReadings = 3;

    /// <summary>The own wall clock may pull the time of fewer readings by a tenth of what has passed: the drift that leases allow for, too.</summary>
    private const int MaxPullPart = 10;

    /// <summary>A log that is further ahead of the clocks may be the one that is wrong, and its time must not spread to other groups.</summary>
    private const long MaxHoldTicks = TimeSpan.TicksPerMinute;

    private readonly long _pauseMs;
    private readonly long _jumpMs;
    private (long UtcTicks, long Ms)? _seen;
    private (long Ticks, long Ms)? _agreed;
    private (long Ticks, long Ms)? _logged;
    private long _greatestLogged;
    private bool _wasConfirmed;

    /// <param name="pauseMs">Two observations farther apart are a pause.</param>
    /// <param name="jumpMs">Two clocks that part by more than this between two observations have jumped: no more than what a lease leaves for drift.</param>
    /// <param name="quorum">The fewest readings by which this node may judge its own clock; 1 for a cluster of one, which has no other.</param>
    public ClusterClock(long pauseMs, long jumpMs, int quorum)
    {
        Invariant.Require(pauseMs >= 1);
        Invariant.Require(jumpMs >= 1);
        Invariant.Require(quorum >= 1);
        _pauseMs = pauseMs;
        _jumpMs = jumpMs;
        Quorum = quorum;
    }

    /// <summary>Changes with the number of nodes.</summary>
    public int Quorum { get; set; }

    /// <summary>Whether the own wall clock was off the median at the last tick.</summary>
    public bool IsOff { get; private set; }

    /// <summary>How far the time may leap forward once clocks agree, as of the last tick. Zero if they have since the start.</summary>
    public TimeSpan PossibleLag { get; private set; }

    /// <summary>Compares the two clocks with what they were at the last tick. True once for each jump or pause.</summary>
    public bool HasJumped(in Moment now)
    {
        if (_seen is not { } seen)
        {
            _seen = (now.UtcTicks, now.MonotonicMs);
            return false;
        }

        long passedMs = now.MonotonicMs - seen.Ms;
        Invariant.Require(passedMs >= 0, $"the monotonic clock went from {seen.Ms} to {now.MonotonicMs} ms");
        long partedTicks = now.UtcTicks - seen.UtcTicks - passedMs * TimeSpan.TicksPerMillisecond;
        bool hasJumped = Math.Abs(partedTicks) > _jumpMs * TimeSpan.TicksPerMillisecond || passedMs > _pauseMs;
        if (hasJumped)
        {
            _seen = (now.UtcTicks, now.MonotonicMs);
        }

        return hasJumped;
    }

    /// <summary>A log of this node has seen this time. A quorum went by it, so a clock that is behind it is not believed after a start, and neither is one alone that is ahead of it.</summary>
    /// <param name="logTicks">A group's log time; 0 if it has none yet.</param>
    /// <param name="monotonicMs">The own monotonic clock.</param>
    public void Logged(long logTicks, long monotonicMs)
    {
        Invariant.Require(logTicks >= 0, $"log time {logTicks}");
        _greatestLogged = Math.Max(_greatestLogged, logTicks);
        if (logTicks > (After(_logged, monotonicMs) ?? 0))
        {
            _logged = (logTicks, monotonicMs);
        }
    }

    /// <summary>A tick: takes the present time of the cluster as agreed, and judges the own clock by it.</summary>
    /// <param name="now">The own clocks.</param>
    /// <param name="readings">All readings as of now, the own one included; left sorted.</param>
    public void Advance(in Moment now, Span<long> readings)
    {
        long? median = Median(readings);
        IsOff = median is { } others && readings.Length >= Math.Max(Quorum, MinReadings) && Math.Abs(now.UtcTicks - others) > MaxOffTicks;
        if ((median ?? Continued(now) ?? First(readings, now.MonotonicMs)) is { } agreed)
        {
            _agreed = (agreed, now.MonotonicMs);
        }

        _wasConfirmed |= median is not null;
        PossibleLag = TimeSpan.FromTicks(
            _wasConfirmed || Quorum == 1 ? 0 : Math.Max(0, readings[^1] - Ticks(now.UtcTicks, now.MonotonicMs, readings)));

        _seen = (now.UtcTicks, now.MonotonicMs);
    }

    /// <summary>The time of the cluster, in UTC ticks. It may go back a little; log time is the greatest that a group has seen.</summary>
    /// <param name="utcTicks">The own wall clock.</param>
    /// <param name="monotonicMs">The own monotonic clock.</param>
    /// <param name="readings">All readings as of now, the own one included; left sorted.</param>
    public long Ticks(long utcTicks, long monotonicMs, Span<long> readings)
    {
        if (Median(readings) is { } median)
        {
            return median;
        }

        if (After(_agreed, monotonicMs) is { } expected)
        {
            return Math.Abs(utcTicks - expected) <= MaxOffTicks ? utcTicks : expected;
        }

        // Nothing is known for sure yet: whatever is the earliest does no harm. A node with empty logs has nothing but its own clock, and nothing yet that it could spoil.
        return First(readings, monotonicMs) ?? Held(Math.Min(readings[0], After(_logged, monotonicMs) ?? long.MaxValue));
    }

    /// <summary>
    /// Holds the time where the logs have stopped, until a clock that was set back gets there. Otherwise a group that had been idle would
    /// run the messages of the others before they were sent.
    /// </summary>
    private long Held(long ticks)
    {
        if (_greatestLogged - ticks > MaxHoldTicks)
        {
            return ticks;
        }

        return Math.Max(ticks, _greatestLogged);
    }

    /// <summary>
    /// The lower one of the middle two if their number is even: then one mad clock ahead moves nothing, and one behind not past the next honest one. Null if one mad clock
    /// could be it: with one reading, or two that contradict each other.
    /// </summary>
    private static long? Median(Span<long> readings)
    {
        readings.Sort();
        bool isAgreed = readings.Length >= MinReadings || (readings.Length == 2 && readings[1] - readings[0] <= MaxOffTicks);
        return isAgreed ? readings[(readings.Length - 1) / 2] : null;
    }

    /// <summary>What was agreed last, and the monotonic time since. A step of the wall clock is not followed, by however little at a time; its drift against the monotonic clock is.</summary>
    private long? Continued(in Moment now)
    {
        if (After(_agreed, now.MonotonicMs) is not { } expected)
        {
            return null;
        }

        long off = now.UtcTicks - expected;
        long mostTicks = (now.MonotonicMs - _agreed!.Value.Ms) * TimeSpan.TicksPerMillisecond / MaxPullPart;
        return expected + (Math.Abs(off) <= MaxOffTicks ? Math.Clamp(off, -mostTicks, mostTicks) : 0);
    }

    /// <summary>
    /// What to begin with after a start if there is no median: the earliest clock that is not behind the logs. Of two that contradict each other either may be right. Time that is
    /// late keeps sessions too long until a third clock tells; time that is ahead would drop them all, and could not be taken back. Null if there is no such clock, or only the
    /// own one in a cluster that has more.
    /// </summary>
    /// <param name="sorted">All readings, sorted.</param>
    /// <param name="monotonicMs">The own monotonic clock.</param>
    private long? First(ReadOnlySpan<long> sorted, long monotonicMs)
    {
        long earliest = (After(_logged, monotonicMs) ?? 0) - MaxOffTicks;
        foreach (long reading in sorted)
        {
            if (reading >= earliest && sorted.Length >= Math.Min(Quorum, 2))
            {
                return reading;
            }
        }

        return null;
    }

    private static long? After((long Ticks, long Ms)? known, long monotonicMs) =>
        known is { } at ? at.Ticks + (monotonicMs - at.Ms) * TimeSpan.TicksPerMillisecond : null;
}
