using System.Collections.Immutable;

namespace Dike;

/// <summary>The consumers that partitions have a position for, or that their leaders register.</summary>
/// <param name="Consumers">By ring and name.</param>
/// <param name="Problems">Each partition that did not answer, and is therefore not counted, with the reason.</param>
public sealed record DikeConsumerReport(ImmutableArray<DikeConsumerStatus> Consumers, ImmutableArray<string> Problems);
