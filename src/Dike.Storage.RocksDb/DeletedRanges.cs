using System.Collections.Concurrent;

namespace Dike.Storage.RocksDb;

/// <summary>Ranges whose deleted records still take disk space. RocksDB frees it only as later writes cause compactions.</summary>
internal sealed class DeletedRanges(RocksDatabase database)
{
    private const long LeastRangeBytes = 64 << 10;
    private const int MostRanges = 1024;

    /// <summary>A compaction also rewrites live neighbours, so it waits until one part in so many of the store is deleted.</summary>
    private const int WasteShare = 8;

    private readonly ConcurrentQueue<(byte[] First, byte[] End)> _added = new();
    private readonly List<(byte[] First, byte[] End)> _ranges = [];
    private long _sequence;

    /// <summary>Safe from any thread.</summary>
    public void Add(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) => _added.Enqueue((first.ToArray(), end.ToArray()));

    /// <summary>Called at intervals by one thread.</summary>
    public void Reclaim(bool lacksSpace)
    {
        bool isIdle = _sequence == database.Sequence;
        _sequence = database.Sequence;
        long waste = Measure();
        if (waste > 0 && (lacksSpace || _ranges.Count > MostRanges || (isIdle && waste >= database.StoredBytes / WasteShare)))
        {
            database.Flush();

            // One compaction often frees the other ranges too.
            foreach ((byte[] first, byte[] end) in _ranges.Where(range => database.BytesOf(range.First, range.End) >= LeastRangeBytes))
            {
                database.Compact(first, end);
            }

            _ranges.Clear();
        }
    }

    private long Measure()
    {
        while (_added.TryDequeue(out (byte[] First, byte[] End) added))
        {
            // A range that is deleted again, or extended, counts once.
            _ranges.RemoveAll(range => range.First.SequenceCompareTo(added.First) >= 0 && range.End.SequenceCompareTo(added.End) <= 0);
            _ranges.Add(added);
        }

        long waste = 0;
        for (int index = _ranges.Count - 1; index >= 0; index--)
        {
            long bytes = database.BytesOf(_ranges[index].First, _ranges[index].End);
            if (bytes < LeastRangeBytes)
            {
                _ranges.RemoveAt(index);
            }
            else
            {
                waste += bytes;
            }
        }

        return waste;
    }
}
