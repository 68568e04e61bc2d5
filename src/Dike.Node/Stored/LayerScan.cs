using Dike.Node.Packed;

namespace Dike.Node.Stored;

/// <summary>Reads several layers as one, a page at a time. The first layer that has a key gives its value.</summary>
internal static class LayerScan
{
    private const int FirstPageBytes = 4 << 10;

    /// <summary>The pages grow, so that a reader who stops early pays for about what it took.</summary>
    public static IEnumerable<PackedRecord> All(GroupKeys keys, Func<Part[]> parts, byte[] first, byte[] end)
    {
        int bytes = FirstPageBytes;
        for (byte[]? next = first; next is not null; bytes *= 2)
        {
            bytes = Math.Min(bytes, keys.Disk.BatchBytes);
            (List<PackedRecord> records, next) = Read(keys, parts, next, end, bytes)!;
            foreach (PackedRecord record in records)
            {
                yield return record;
            }
        }
    }

    /// <summary>Null if <paramref name="findParts"/> gives null. It reads again if a merge may have deleted one of them meanwhile.</summary>
    public static Page? Read(GroupKeys keys, Func<Part[]?> findParts, byte[] first, byte[] end, int bytes)
    {
        while (true)
        {
            long deletions = keys.Deletions;
            Page? page = findParts() is { } parts ? Read(keys, parts, first, end, 1 + (bytes / Math.Max(parts.Length, 1))) : null;
            if (keys.Deletions == deletions)
            {
                return page;
            }
        }
    }

    public static byte[] After(PackedRecord record) => [.. record.Key.Span, 0];

    private static Page Read(GroupKeys keys, Part[] parts, byte[] first, byte[] end, int bytes)
    {
        List<PackedRecord> page = [];
        byte[]? next = null;

        // The lowest is the densest, so it bounds the reads of the others.
        foreach ((LayerPlace place, PackedMap? buffer) in Enumerable.Reverse(parts))
        {
            Overlay(place.Bytes > 0 ? keys.Scan(place.Id, first, next ?? end, bytes) : null);
            Overlay(buffer is null ? null : Page.Of(buffer.Copy(first, next ?? end, bytes), bytes));
        }

        page.RemoveAll(record => record.Key.Span.SequenceCompareTo(next ?? end) >= 0);
        return new Page(page, next);

        void Overlay(Page? newer)
        {
            if (newer is { Records.Count: > 0 })
            {
                (page, next) = (page.Count == 0 ? newer.Records : Merge(page, newer.Records), newer.Next ?? next);
            }
        }
    }

    public static List<PackedRecord> Merge(List<PackedRecord> older, List<PackedRecord> newer)
    {
        var merged = new List<PackedRecord>(older.Count + newer.Count);
        for (int old = 0, young = 0; old < older.Count || young < newer.Count;)
        {
            int order = old == older.Count ? 1 : young == newer.Count ? -1 : older[old].Key.Span.SequenceCompareTo(newer[young].Key.Span);
            merged.Add(order < 0 ? older[old] : newer[young++]);
            old += order <= 0 ? 1 : 0;
        }

        return merged;
    }

    public readonly record struct Part(LayerPlace Place, PackedMap? Buffer);

    /// <param name="Records">With deletions. Only the last page can be empty.</param>
    /// <param name="Next">Where the next page starts, or null.</param>
    public sealed record Page(List<PackedRecord> Records, byte[]? Next)
    {
        /// <summary>Of a read that stops at <paramref name="bytes"/>.</summary>
        public static Page Of(List<PackedRecord> records, int bytes) =>
            new(records, records.Sum(record => (long)record.Length) >= bytes ? After(records[^1]) : null);
    }
}
