namespace Dike.Node.Replicated;

/// <summary>The hash of the whole replicated state at one slot, asked for through the log so that all replicas hash at the same point.</summary>
/// <param name="CheckId">The asker's number of the check.</param>
/// <param name="Slot">The slot.</param>
/// <param name="StateHash">XxHash128 in hexadecimal over sessions and all keys' canonical state in ordinal order of keys.</param>
internal readonly record struct StateCheckResult(ulong CheckId, long Slot, string StateHash);
