using System.Collections.Immutable;

namespace Dike.Wire;

/// <summary>
/// The ids of the last starts from one data directory, the last one first. Whoever saw one of them can tell the directory from a copy of an earlier one, however often that was started since.
/// </summary>
internal static class StartIds
{
    /// <summary>How many are kept. A copy that is started more often than that before anybody sees it again passes for the original.</summary>
    public const int Most = 32;

    /// <exception cref="Dike.Wire.InvalidFrameException">There are more than <see cref="Most"/>.</exception>
    public static ImmutableArray<ulong> Read(ref WireReader reader)
    {
        ulong[] ids = new ulong[reader.Count(sizeof(ulong), Most)];
        for (int index = 0; index < ids.Length; index++)
        {
            ids[index] = reader.UInt64();
        }

        return [.. ids];
    }

    public static void Write(WireWriter writer, ImmutableArray<ulong> ids)
    {
        writer.UInt32((uint)ids.Length);
        foreach (ulong id in ids)
        {
            writer.UInt64(id);
        }
    }

    /// <summary>The ids with that of one more start.</summary>
    public static ImmutableArray<ulong> Add(ImmutableArray<ulong> ids, ulong id) => [id, .. ids.Take(Most - 1)];
}
