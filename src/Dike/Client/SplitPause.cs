using Dike.Wire;

namespace Dike.Client;

/// <summary>Estimates how long a ring pauses for its split. The times are those of the benchmark's slow cores, which three nodes share.</summary>
internal static class SplitPause
{
    /// <summary>The rounds through the directory, and the elections of the new partitions.</summary>
    private const double LeastSeconds = 0.4;

    private const double SecondsPerChild = 0.005;

    /// <param name="replicas">The running replicas of the ring.</param>
    /// <param name="factor">How many children each partition gets.</param>
    /// <remarks>A node ends the copies of its replicas one after the other, so the busiest node sets the pause.</remarks>
    public static TimeSpan Estimate(IEnumerable<ReplicaPosition> replicas, int factor)
    {
        IEnumerable<double> nodes = replicas.GroupBy(replica => replica.Node, (_, own) => own.Count() * factor * SecondsPerChild);
        return TimeSpan.FromSeconds(LeastSeconds + nodes.DefaultIfEmpty().Max());
    }
}
