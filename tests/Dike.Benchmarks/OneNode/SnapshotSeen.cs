namespace Dike.Benchmarks.OneNode;

/// <summary>A snapshot that a node has taken. Times are those of <see cref="System.Diagnostics.Stopwatch"/>, which all processes of a machine share.</summary>
/// <param name="Bytes">The length of its content.</param>
/// <param name="BegunAt">When the last batch that is in it went to the journal: it is begun once that is applied.</param>
/// <param name="EndedAt">When the log was told that it is durable.</param>
/// <param name="Collections">How often the node's whole heap was collected meanwhile.</param>
/// <param name="LongestCollection">The longest time for which the garbage collector stopped the node between two appends meanwhile.</param>
internal sealed record SnapshotSeen(long Bytes, long BegunAt, long EndedAt, int Collections, TimeSpan LongestCollection);
