using System.Collections.Immutable;

namespace Dike;

/// <summary>What an operator's order did. Each partition applies it by itself, so check <paramref name="Problems"/>.</summary>
/// <param name="Entries">The entries that were retried or discarded, or the pending effects that were paused or resumed.</param>
/// <param name="Partitions">The partitions that applied it.</param>
/// <param name="Problems">Each other partition, with the reason and whether it may have applied the order.</param>
public sealed record OutboxChange(long Entries, int Partitions, ImmutableArray<string> Problems);
