using System.Collections.Immutable;

namespace Dike.Testing.Measures;

/// <summary>Takes all measures. The heap first: whatever else had run before would be in the same heap.</summary>
internal static class MeasureRun
{
    /// <summary>Measures everything that is asked for.</summary>
    /// <param name="options">How much.</param>
    /// <param name="progress">Told of every part that begins.</param>
    /// <exception cref="MeasurementFailedException">A cluster did what it must not.</exception>
    public static Measured Run(MeasureOptions options, Action<string> progress)
    {
        progress(FormattableString.Invariant($"heap growth over {options.HeapHours} simulated hours"));
        HeapMeasure heap = HeapMeasurement.Run(options);
        progress(FormattableString.Invariant($"recovery, {options.RecoveryRuns} runs of each disturbance and size"));
        ImmutableArray<RecoveryMeasure> recovery = [.. RecoveryMeasurement.Run(options)];
        progress("leader changes in every partition graph");
        ImmutableArray<StabilityMeasure> stability = [.. StabilityMeasurement.Run(options)];
        progress(FormattableString.Invariant($"{options.IdleGroups} idle groups and one"));
        return new Measured(recovery, stability, heap, [.. IdleMeasurement.Run(options)]);
    }
}
