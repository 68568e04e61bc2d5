using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>Where in the log a command runs: all that its context says besides the command itself.</summary>
/// <param name="Header">That of its batch.</param>
/// <param name="Version">The active version.</param>
/// <param name="Slot">Its slot.</param>
/// <param name="LogTime">The log time in ticks, which may be ahead of the batch's own.</param>
internal readonly record struct Occasion(BatchHeader Header, int Version, Slot Slot, long LogTime);
