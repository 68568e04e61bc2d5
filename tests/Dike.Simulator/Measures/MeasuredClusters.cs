using System.Runtime.ExceptionServices;

namespace Dike.Testing.Measures;

/// <summary>Runs many clusters on several threads, each cluster on one. What they come to depends on their numbers alone.</summary>
internal static class MeasuredClusters
{
    /// <summary>Runs cluster 0 to <paramref name="count"/> - 1.</summary>
    /// <exception cref="MeasurementFailedException">One of them did what it must not.</exception>
    public static void Run(int count, int parallel, Action<int> run)
    {
        try
        {
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = parallel }, run);
        }
        catch (AggregateException error) when (error.Flatten().InnerExceptions.OfType<MeasurementFailedException>().FirstOrDefault() is { } failure)
        {
            // Several may have failed at the same time: one is enough to know that nothing was measured.
            ExceptionDispatchInfo.Throw(failure);
        }
    }
}
