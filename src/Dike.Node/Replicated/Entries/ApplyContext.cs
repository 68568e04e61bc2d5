using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Where in the log a command runs: all that its context says besides the command itself.</summary>
/// <param name="Header">That of its batch.</param>
/// <param name="Version">The active version.</param>
/// <param name="Slot">Its slot.</param>
/// <param name="LogTime">The log time in ticks, which may be ahead of the batch's own.</param>
internal readonly record struct ApplyContext(BatchHeader Header, int Version, Slot Slot, long LogTime)
{
    // Odd, so that no two commands of one slot get the same random numbers.
    private const ulong SeedStep = 0x9E37_79B9_7F4A_7C15;

    /// <summary>For one of several commands that share the slot.</summary>
    /// <param name="number">Tells it from the others.</param>
    /// <param name="timers">How many timers the earlier ones are about to set in its ring.</param>
    public ApplyContext OfStep(int number, int timers) =>
        this with { Header = Header with { Seed = unchecked(Header.Seed + (SeedStep * (ulong)number)), MaxTimers = Header.MaxTimers - timers } };
}
