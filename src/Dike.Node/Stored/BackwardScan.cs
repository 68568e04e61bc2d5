using Dike.Node.Packed;

namespace Dike.Node.Stored;

/// <summary>A <see cref="LayerScan"/> from the last record to the first.</summary>
internal static class BackwardScan
{
    private const int FirstPageBytes = 1 << 10;

    public static IEnumerable<PackedRecord> All(GroupKeys keys, Func<LayerScan.Part[]> parts, byte[] first, byte[] end)
    {
        int bytes = FirstPageBytes;
        for (byte[]? before = end; before is not null; bytes *= 2)
        {
            bytes = Math.Min(bytes, keys.Disk.BatchBytes);
            long deletions = keys.Deletions;
            LayerScan.Page page = Read(keys, parts(), first, before, bytes);

            // Otherwise a merge may have deleted one of the parts, so the page is read again.
            if (keys.Deletions == deletions)
            {
                before = page.Next;
                foreach (PackedRecord record in Enumerable.Reverse(page.Records))
                {
                    yield return record;
                }
            }
        }
    }

    /// <summary>The last records of a range in ascending order, and where the page before them ends.</summary>
    private static LayerScan.Page Read(GroupKeys keys, LayerScan.Part[] parts, byte[] first, byte[] end, int bytes)
    {
        List<PackedRecord> page = [];
        byte[]? start = null;
        foreach ((LayerPlace place, PackedMap? buffer) in Enumerable.Reverse(parts))
        {
            Overlay(place.Bytes > 0 ? keys.ScanBack(place.Id, start ?? first, end, bytes) : []);
            Overlay(buffer?.Before(end) ?? []);
        }

        page.RemoveAll(record => record.Key.Span.SequenceCompareTo(start ?? first) < 0);
        return new LayerScan.Page(page, start);

        void Overlay(IEnumerable<PackedRecord> descending)
        {
            List<PackedRecord> newer = [];
            long left = bytes;
            foreach (PackedRecord record in descending.TakeWhile(record => left > 0 && record.Key.Span.SequenceCompareTo(start ?? first) >= 0))
            {
                newer.Add(record);
                left -= GroupKeys.PrefixBytes + record.Length;
            }

            // This part may have more, so the page is complete only from here on.
            start = left <= 0 ? newer[^1].Key.ToArray() : start;
            newer.Reverse();
            page = LayerScan.Merge(page, newer);
        }
    }
}
