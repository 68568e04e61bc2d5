using System.Collections.Immutable;

namespace Dike;

/// <summary>The outboxes of a cluster. Partitions answer at different moments.</summary>
/// <param name="Rings">The totals of all entries, selected or not, in the partitions that answered.</param>
/// <param name="Entries">Selected entries: dead letters first, and then the oldest first.</param>
/// <param name="Omitted">How many more were selected.</param>
/// <param name="Problems">Each partition that did not answer, with the reason.</param>
public sealed record OutboxReport(
    ImmutableArray<RingOutbox> Rings, ImmutableArray<DikeOutboxEntry> Entries, long Omitted, ImmutableArray<string> Problems);
