using System.Collections.Immutable;
using Dike.Client;

namespace Dike.Outboxes;

/// <summary>Why a partition did not answer an operator.</summary>
internal sealed record PartitionProblem(RingPartition At, string Reason)
{
    public static ImmutableArray<string> TextsOf(IEnumerable<PartitionProblem> problems) => [.. problems.Select(one => one.ToString())];

    public override string ToString() => $"In {At}: {Reason}";
}
