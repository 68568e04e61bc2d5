using System.Diagnostics;

namespace Dike.Release;

/// <summary>Checks and bounded waits that throw when they fail.</summary>
internal static class Expect
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static void Equal<T>(T expected, T actual, string what)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new InvalidOperationException($"{what}: expected {expected}, got {actual}.");
        }
    }

    /// <summary>Returns the error of a call, or null if the call succeeds.</summary>
    public static async Task<T?> ErrorOfAsync<T>(Task call)
        where T : DikeException
    {
        try
        {
            await call;
            return null;
        }
        catch (T error)
        {
            return error;
        }
    }

    public static async Task EventuallyAsync(Func<Task<bool>> condition, string what)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        long start = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(start) > Timeout)
            {
                throw new TimeoutException($"Timed out waiting for {what}.");
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Waits until all replicas of each partition report a state hash at the same slot, and compares the hashes.</summary>
    public static async Task EqualReplicasAsync(IDikeClient client, RingRoute ring)
    {
        foreach ((int partition, PartitionRoute route) in ring.Partitions.Index())
        {
            string[] hashes = [];
            await EventuallyAsync(
                async () => (hashes = await HashesAsync(client, ring.Name, partition)).Length == route.Members.Length,
                $"all replicas of {ring.Name}/{partition}");
            Equal(1, hashes.Distinct().Count(), $"Distinct state hashes of {ring.Name}/{partition}");
        }
    }

    private static async Task<string[]> HashesAsync(IDikeClient client, string ring, int partition)
    {
        // A replica that catches up from a snapshot skips the slot and never answers, so ask again long before the call's deadline.
        using var attempt = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        try
        {
            IReadOnlyList<ReplicaCheck> checks = await client.Admin.CompareReplicasAsync(ring, partition, attempt.Token);
            return [.. checks.Select(check => check.StateHash).OfType<string>()];
        }
        catch (OperationCanceledException)
        {
            return [];
        }
    }
}
