using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// Finds the match at an offset among several partitions, without running a query. Keys hash evenly, so each partition skips a little less than
/// its share, and lists the entries around it. Their merge gives the match, unless a partition has skipped beyond it.
/// </summary>
internal static class IndexOffsets
{
    /// <summary>In standard deviations of a partition's share. A wider margin lists more entries, and a narrower one misses more often.</summary>
    private const double Margin = 3.5;

    private const int Widening = 4;

    /// <summary>The last entry before the offset, or null if there are fewer matches.</summary>
    public static async Task<byte[]?> FindAsync(IndexCalls calls, IndexRange range, int offset)
    {
        int share = (offset - 1) / calls.Partitions;
        for (long margin = 1 + (long)(Margin * Math.Sqrt(share)); ; margin *= Widening)
        {
            int skip = (int)Math.Max(0, share - margin);
            int listed = PageMerge<bool>.ShareOf(offset - (skip * calls.Partitions), calls.Partitions);
            IndexRange skipping = range with { Selection = range.Selection! with { Skip = skip } };
            Scan scan = IndexCalls.ScanOf(ScanKind.IndexKeys, skipping).Limited(listed, skipsRejected: false);
            IndexAnswer<bool>[] first = await calls.BeginAsync(scan, NoItem).ConfigureAwait(false);
            int left = offset - (int)first.Sum(one => one.Skipped.Count);
            var merge = new PageMerge<IndexItem<bool>>(left, calls.Partitions) { MaxBytes = long.MaxValue };
            await calls.MergeAsync(merge, scan, first, NoItem).ConfigureAwait(false);
            if (merge.Missing > 0)
            {
                return null;
            }

            byte[] found = merge.Items[^1].Entry.ToArray();
            if (!Array.Exists(first, one => Follows(one.Skipped.Last, found, range.IsDescending)))
            {
                return found;
            }

            WireFormat.Require(skip > 0);
        }
    }

    private static bool NoItem(string key, ReadOnlySpan<byte> value) => false;

    private static bool Follows(byte[] entry, byte[] other, bool isDescending) =>
        entry.Length > 0 && entry.AsSpan().SequenceCompareTo(other) * (isDescending ? -1 : 1) > 0;
}
