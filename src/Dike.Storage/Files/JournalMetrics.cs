using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Dike.Storage.Files;

/// <summary>Times the journal's synced writes for the meter <c>Dike</c>.</summary>
internal static class JournalMetrics
{
    private static readonly Histogram<double> Duration = new Meter("Dike").CreateHistogram(
        "dike.journal.fsync.duration",
        "s",
        "Writing and syncing one batch of the journal.",
        tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
        });

    public static long? Begin() => Duration.Enabled ? Stopwatch.GetTimestamp() : null;

    public static void End(long? start, string node)
    {
        if (start is { } timestamp)
        {
            Duration.Record(Stopwatch.GetElapsedTime(timestamp).TotalSeconds, new KeyValuePair<string, object?>("dike.node", node));
        }
    }
}
