namespace Dike.Node.Groups;

/// <summary>What the outside world says at one instant: the cores never read a clock or draw a random number themselves.</summary>
/// <param name="UtcTicks">The wall clock.</param>
/// <param name="MonotonicMs">A clock that never goes back, for deadlines.</param>
/// <param name="Entropy">64 fresh random bits. All groups of a turn get the same, so they must not seed a batch.</param>
internal readonly record struct Moment(long UtcTicks, long MonotonicMs, ulong Entropy);
