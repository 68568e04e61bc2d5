using System.Collections.Immutable;

namespace Dike;

/// <summary>What an order to a consumer did. Each partition applies it by itself, so check <paramref name="Problems"/>.</summary>
/// <param name="Before">The consumer just before the order, in each ring that got it.</param>
/// <param name="ChangedPartitions">The partitions in which it changed something.</param>
/// <param name="Problems">Each partition that did not confirm it, with the reason. It is safe to repeat the order.</param>
public sealed record DikeConsumerChange(ImmutableArray<DikeConsumerStatus> Before, int ChangedPartitions, ImmutableArray<string> Problems);
