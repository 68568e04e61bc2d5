using System.Collections.Immutable;

namespace Dike;

/// <summary>A transaction that holds locks.</summary>
/// <param name="Id">Its coordinator's group and slot, as <c>group/slot</c>.</param>
/// <param name="StartedAt">When its coordinator prepared it.</param>
/// <param name="Locks">Its locks in the partitions that answered.</param>
/// <param name="WaitsFor">What must happen next, in words.</param>
/// <param name="BlockedBy">The id of a transaction that holds a key which this one needs, or null.</param>
public sealed record OpenTransaction(string Id, DateTimeOffset StartedAt, ImmutableArray<KeyLock> Locks, string WaitsFor, string? BlockedBy);
