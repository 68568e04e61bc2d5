using System.Collections.Immutable;

namespace Dike;

/// <summary>The transactions that hold locks. Each partition is read at its own moment.</summary>
/// <param name="Transactions">Oldest first.</param>
/// <param name="Problems">The partitions that did not answer or had too many to list; empty if the list is complete.</param>
public sealed record TransactionReport(ImmutableArray<OpenTransaction> Transactions, ImmutableArray<string> Problems);
