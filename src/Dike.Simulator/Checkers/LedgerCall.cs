using System.Collections.Immutable;

namespace Dike.Testing.Checkers;

/// <summary>A call that appends its number to the ledgers of its keys, or reads the length of one. Times are in virtual microseconds.</summary>
internal sealed record LedgerCall(long Number, ImmutableArray<string> Keys, long CalledAt, long ReturnedAt, OperationEnd End)
{
    /// <summary>The length that a linearizable read returned; null for a write.</summary>
    public long? Length { get; init; }
}
