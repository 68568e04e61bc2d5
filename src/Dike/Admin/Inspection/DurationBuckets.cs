using Dike.Wire;

namespace Dike.Inspection;

/// <summary>A lock-free histogram from a microsecond to an hour. Its percentiles are within 5%.</summary>
internal sealed class DurationBuckets
{
    private const double Smallest = 1e-6;
    private const int PerDoubling = 8;

    private readonly long[] _counts = new long[32 * PerDoubling];

    public static DurationBuckets Sum(IEnumerable<DurationBuckets> parts)
    {
        var sum = new DurationBuckets();
        foreach (DurationBuckets part in parts)
        {
            for (int bucket = 0; bucket < sum._counts.Length; bucket++)
            {
                sum._counts[bucket] += part._counts[bucket];
            }
        }

        return sum;
    }

    public static DurationBuckets Read(ref WireReader reader)
    {
        var read = new DurationBuckets();
        for (int left = reader.Count(sizeof(long)); left > 0; left--)
        {
            read._counts[reader.Byte()] = reader.Int64();
        }

        return read;
    }

    public void Write(WireWriter writer) => writer.List([.. _counts.Index().Where(bucket => bucket.Item > 0)], bucket =>
    {
        writer.Byte((byte)bucket.Index);
        writer.Int64(bucket.Item);
    });

    public void Add(double seconds)
    {
        int bucket = (int)Math.Round(Math.Log2(seconds / Smallest) * PerDoubling);
        Interlocked.Increment(ref _counts[Math.Clamp(bucket, 0, _counts.Length - 1)]);
    }

    /// <summary>Moves the durations added so far into a new histogram.</summary>
    public DurationBuckets Drain()
    {
        var drained = new DurationBuckets();
        for (int bucket = 0; bucket < _counts.Length; bucket++)
        {
            drained._counts[bucket] = Interlocked.Exchange(ref _counts[bucket], 0);
        }

        return drained;
    }

    /// <summary>In seconds, or null if it is empty.</summary>
    public double? Percentile(int percent)
    {
        (double rank, int bucket) = (_counts.Sum() * percent / 100.0, 0);
        for (long seen = _counts[0]; seen < rank; seen += _counts[bucket])
        {
            bucket++;
        }

        return rank == 0 ? null : Math.Round(Smallest * double.Exp2((double)bucket / PerDoubling), 8);
    }
}
