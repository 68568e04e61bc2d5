namespace Dike.AspNetCore.Dashboard;

/// <summary>A lock-free histogram from a microsecond to an hour. Its percentiles are within 5%.</summary>
internal sealed class DurationBuckets
{
    private const double Smallest = 1e-6;
    private const int PerDoubling = 8;

    private readonly long[] _counts = new long[32 * PerDoubling];

    public void Add(double seconds)
    {
        int bucket = (int)Math.Round(Math.Log2(seconds / Smallest) * PerDoubling);
        Interlocked.Increment(ref _counts[Math.Clamp(bucket, 0, _counts.Length - 1)]);
    }

    /// <summary>Summarizes and removes the durations added so far.</summary>
    public (long Count, double? P50, double? P99) Drain()
    {
        long[] counts = [.. Enumerable.Range(0, _counts.Length).Select(bucket => Interlocked.Exchange(ref _counts[bucket], 0))];
        long total = counts.Sum();
        return total == 0 ? (0, null, null) : (total, AtRank(counts, total * 0.5), AtRank(counts, total * 0.99));
    }

    private static double AtRank(long[] counts, double rank)
    {
        int bucket = 0;
        for (long seen = counts[0]; seen < rank; seen += counts[bucket])
        {
            bucket++;
        }

        return Math.Round(Smallest * double.Exp2((double)bucket / PerDoubling), 8);
    }
}
