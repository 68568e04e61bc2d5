namespace Dike.Soak;

/// <summary>Something that must level off.</summary>
/// <param name="Name">What it is, with its unit.</param>
/// <param name="Read">Its value in a sample.</param>
internal sealed record Gauge(string Name, Func<Sample, double> Read)
{
    private const double MiB = 1 << 20;

    public static Gauge[] All { get; } =
    [
        // Under load, the logs of all groups fill and are cut back at their own times.
        new("heap in MiB", sample => sample.HeapBytes / MiB) { UnderLoad = 12, AtRest = 2 },
        new("handles", sample => sample.Handles) { UnderLoad = 8, AtRest = 8 },

        // The thread pool adds and retires threads as it tunes itself.
        new("threads", sample => sample.Threads) { UnderLoad = 10, AtRest = 16 },

        // The journal grows and shrinks by segments of 8 MiB.
        new("disk in MiB", sample => sample.DiskBytes / MiB) { UnderLoad = 20, AtRest = 12 },
    ];

    /// <summary>How much the median may grow from the middle third of a run to the last. This shows whether a node cleans up by itself.</summary>
    public required double UnderLoad { get; init; }

    /// <summary>How much it may grow from the first sample at rest to the last. Without logs and calls, this shows much smaller leaks.</summary>
    public required double AtRest { get; init; }

    public double MedianOf(IEnumerable<Sample> samples)
    {
        double[] values = [.. samples.Select(Read).Order()];
        return values[values.Length / 2];
    }
}
