namespace Dike.Client;

/// <summary>Compares the replicas of each log once. The hash of a shared log covers all its rings, so they get the same rows.</summary>
/// <param name="admin">Asks the leaders.</param>
/// <param name="logs">The shared log of each hosted group.</param>
/// <param name="cancellationToken">Ends all comparisons.</param>
internal sealed class LogComparisons(AdminClient admin, Dictionary<int, int> logs, CancellationToken cancellationToken)
{
    private readonly Dictionary<int, Task<IReadOnlyList<ReplicaCheck>>> _begun = [];

    public static async Task<LogComparisons> OfAsync(AdminClient admin, RingRoute[] rings, CancellationToken cancellationToken)
    {
        Dictionary<int, int> logs = [];
        try
        {
            if (rings.Count(ring => ring.Partitions.Length == 1) > 1)
            {
                ClusterStatus status = await admin.Cluster.GetStatusAsync(cancellationToken).ConfigureAwait(false);
                logs = status.Partitions.Where(one => one.SharedLog is not null).ToDictionary(one => one.Group, one => one.SharedLog!.Value);
            }
        }
        catch (DikeException)
        {
            // Each ring is then compared by itself, which only takes longer.
        }

        return new LogComparisons(admin, logs, cancellationToken);
    }

    /// <summary>Call it from one thread at a time.</summary>
    public Task<IReadOnlyList<ReplicaCheck>> CompareAsync(RingRoute ring, int partition)
    {
        int group = ring.Partitions[partition].Group;
        int log = logs.GetValueOrDefault(group, group);
        return _begun.TryGetValue(log, out Task<IReadOnlyList<ReplicaCheck>>? rows) ? rows : _begun[log] = AskAsync(ring, partition);
    }

    private async Task<IReadOnlyList<ReplicaCheck>> AskAsync(RingRoute ring, int partition)
    {
        try
        {
            return await admin.CompareReplicasAsync(ring.Name, partition, cancellationToken).ConfigureAwait(false);
        }
        catch (DikeException error) when (error is DikeUnavailableException or DikeTimeoutException)
        {
            return [.. ring.Partitions[partition].Members.Select(member => new ReplicaCheck(member, null, null))];
        }
    }
}
