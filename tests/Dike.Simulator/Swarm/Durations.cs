using HdrHistogram;

namespace Dike.Testing.Swarm;

/// <summary>Many durations, of which only percentiles are asked for.</summary>
internal sealed class Durations
{
    private const long LongestMs = 86_400_000;

    private const int SignificantDigits = 3;

    private readonly LongHistogram _histogram = new(LongestMs, SignificantDigits);
    private long _longestMs;

    public long Count => _histogram.TotalCount;

    public void Add(IEnumerable<long> durationsMs)
    {
        foreach (long milliseconds in durationsMs)
        {
            _histogram.RecordValue(Math.Clamp(milliseconds, 0, LongestMs));
            _longestMs = Math.Max(_longestMs, milliseconds);
        }
    }

    /// <summary>The duration that so many of a hundred do not exceed, in milliseconds; null if there is none.</summary>
    public long? MsAt(double percentile) => Count switch
    {
        0 => null,
        _ when percentile >= 100 => _longestMs,
        _ => Math.Min(_longestMs, _histogram.GetValueAtPercentile(percentile)),
    };
}
