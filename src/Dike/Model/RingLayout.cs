namespace Dike;

/// <summary>The groups of a ring between two splits. They have consecutive numbers.</summary>
internal readonly record struct RingLayout(int FirstGroup, int Partitions);
