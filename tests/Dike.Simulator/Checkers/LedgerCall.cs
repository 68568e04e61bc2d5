using System.Collections.Immutable;

namespace Dike.Testing.Checkers;

/// <summary>A call that appends its number to the ledgers of its keys, or reads the length of one. Times are in virtual microseconds.</summary>
internal sealed record LedgerCall(long Number, ImmutableArray<string> Keys, long CalledAt, long ReturnedAt, OperationEnd End)
{
    /// <summary>The length that a linearizable read returned; null for a write.</summary>
    public long? Length { get; init; }

    /// <summary>Of a read of several keys at one moment: the lengths of all but the first.</summary>
    public ImmutableArray<long> FurtherLengths { get; init; } = [];

    /// <summary>Null unless it has read that key.</summary>
    public long? LengthOf(string key) => Keys.IndexOf(key) switch
    {
        _ when Length is null => null,
        0 => Length,
        > 0 and int place => FurtherLengths[place - 1],
        _ => null,
    };
}
