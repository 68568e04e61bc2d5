namespace Dike.Client;

/// <summary>The orders in which another cluster may have numbered the rings of a transaction.</summary>
internal static class RingOrders
{
    /// <summary>Each order costs a commit to try, and five rings have 120.</summary>
    public const int MaxRings = 5;

    /// <summary>All permutations, the given order first.</summary>
    public static IEnumerable<T[]> Of<T>(T[] rings) => rings.Length == 1
        ? [rings]
        : rings.SelectMany((first, at) => Of<T>([.. rings[..at], .. rings[(at + 1)..]]).Select(rest => (T[])[first, .. rest]));
}
