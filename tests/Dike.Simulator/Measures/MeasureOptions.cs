namespace Dike.Testing.Measures;

/// <summary>How much is measured. The defaults are those whose results are published.</summary>
internal sealed record MeasureOptions
{
    /// <summary>Runs of each disturbance and size, each with its own seed.</summary>
    public int RecoveryRuns { get; init; } = 200;

    /// <summary>How long each partition graph is held, in virtual milliseconds.</summary>
    public long HoldMs { get; init; } = 10_000;

    /// <summary>Sizes of the clusters whose recovery and whose graphs are measured.</summary>
    public IReadOnlyList<int> Sizes { get; init; } = [3, 5];

    /// <summary>How long the cluster whose heap is measured runs, in simulated hours, after half an hour of warming up.</summary>
    public double HeapHours { get; init; } = 10;

    /// <summary>How many idle groups are compared with one.</summary>
    public int IdleGroups { get; init; } = 10_000;

    /// <summary>How many clusters run at the same time. Changes no result.</summary>
    public int Parallel { get; init; } = Environment.ProcessorCount;
}
