using static System.FormattableString;

namespace Dike.Wire;

/// <summary>The refusals that both a split and its estimate give.</summary>
internal static class SplitRules
{
    /// <summary>A replica writes all its children side by side, each with a file and a buffer.</summary>
    public const int MostChildren = 64;

    public const string HasNoKeys = "Its machine has one state for each partition (StateScope.Partition), which cannot be divided.";

    /// <summary>Why a ring cannot go from its number of partitions to this count, or null.</summary>
    public static string? FindBadCount(string ring, int partitions, int count)
    {
        string has = Invariant($"The partition count of ring '{ring}' is {partitions}");
        if (count < partitions)
        {
            return Invariant($"{has}, and partitions cannot be merged. Give the new count, such as {2 * partitions}, and not a factor.");
        }

        if (count > FrameLimits.MaxPartitions)
        {
            return Invariant($"A ring has at most {FrameLimits.MaxPartitions} partitions, not {count}.");
        }

        if (count % partitions != 0)
        {
            return Invariant($"{has}, so the new count must be a multiple of that, such as {count - (count % partitions) + partitions}.");
        }

        return count / partitions > MostChildren
            ? Invariant($"{has}, and one split multiplies it by at most {MostChildren}. Split it twice.")
            : null;
    }
}
