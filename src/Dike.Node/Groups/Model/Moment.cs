namespace Dike.Node.Groups;

/// <summary>What the outside world says at one instant: the cores never read a clock or draw a random number themselves.</summary>
/// <param name="UtcTicks">The wall clock.</param>
/// <param name="MonotonicMs">A clock that never goes back, for deadlines.</param>
/// <param name="Entropy">64 fresh random bits. All groups of a turn get the same, so they must not seed a batch.</param>
internal readonly record struct Moment(long UtcTicks, long MonotonicMs, ulong Entropy)
{
    /// <summary>The time since earlier readings of both clocks. The wall clock is finer, and counts unless it has been set since.</summary>
    public long TicksSince(long utcTicks, long monotonicMs)
    {
        long monotonic = (MonotonicMs - monotonicMs) * TimeSpan.TicksPerMillisecond;
        long wall = UtcTicks - utcTicks;
        return Math.Abs(wall - monotonic) < TimeSpan.TicksPerMillisecond ? wall : monotonic;
    }
}
