using Dike.Client;
using Dike.Testing.Simulation;
using Dike.Wire;

namespace Dike.Testing.Measures;

/// <summary>
/// What idle groups cost on three nodes, for one group and for very many: frames, bytes and records per second once everything has come to rest, and until all are whole again when the link between
/// two of the nodes was broken for a while.
/// </summary>
internal static class IdleMeasurement
{
    private const int Nodes = 3;
    private const int Seconds = 10;
    private const long SecondUs = 1_000_000;
    private const int LongestUntilQuiet = 120;

    /// <summary>As long as the longest pause between two questions for a leader out of reach; what is asked in the first such time is more.</summary>
    private const long ApartUs = 16 * SecondUs;

    /// <summary>The most partitions that a ring can have.</summary>
    private const int MaxPartitions = 4_096;

    public static IEnumerable<IdleMeasure> Run(MeasureOptions options) => [Measure(1), Measure(options.IdleGroups)];

    private static IdleMeasure Measure(int groups)
    {
        var cluster = new MeasuredCluster(1, Nodes, SecondUs, isRecorded: false);
        SimulatedWorld world = cluster.World;
        if (ClusterStart.Run(world) is { } failure)
        {
            throw new MeasurementFailedException(failure);
        }

        for (int ring = 0, left = groups - 1; left > 0; ring++, left -= MaxPartitions)
        {
            Create(cluster, FormattableString.Invariant($"idle-{ring}"), Math.Min(left, MaxPartitions));
        }

        // The last group's creation was answered when the directory had it; its replicas come up and elect behind that, and then the journals put together what they hold of each.
        int written = -1;
        for (int second = 0; !IsQuiet(world, groups) || RecordsOf(world) != written; second++)
        {
            if (second == LongestUntilQuiet)
            {
                throw new MeasurementFailedException(FormattableString.Invariant($"{groups} groups without any load did not come to rest within {LongestUntilQuiet} s."));
            }

            written = RecordsOf(world);
            cluster.Run(SecondUs);
        }

        (long frames, long bytes, int records) = (world.Links.Frames, world.Links.Bytes, RecordsOf(world));
        cluster.Run(Seconds * SecondUs);
        return new IdleMeasure(
            groups,
            (world.Links.Frames - frames) / (double)Seconds,
            (world.Links.Bytes - bytes) / (double)Seconds,
            (RecordsOf(world) - records) / (double)Seconds,
            Reconnect(cluster));
    }

    private static ReconnectMeasure Reconnect(MeasuredCluster cluster)
    {
        SimulatedWorld world = cluster.World;
        cluster.Cut([(0, 1)]);
        cluster.Run(2 * ApartUs);
        long before = world.Links.Bytes;
        cluster.Run(ApartUs);
        if (AreWhole(world))
        {
            throw new MeasurementFailedException("No group noticed that a link was cut.");
        }

        double apart = (world.Links.Bytes - before) / (ApartUs / (double)SecondUs);
        cluster.Heal();
        (long since, long frames, long bytes, int records) = (world.Now, world.Links.Frames, world.Links.Bytes, RecordsOf(world));
        if (!cluster.Until(LongestUntilQuiet * SecondUs, () => AreWhole(world)))
        {
            throw new MeasurementFailedException(FormattableString.Invariant($"Groups without any load were not whole within {LongestUntilQuiet} s after a link was mended."));
        }

        (long us, frames, bytes) = (world.Now - since, world.Links.Frames - frames, world.Links.Bytes - bytes);

        // What is written lazily is written by then.
        cluster.Run(SecondUs);
        return new ReconnectMeasure(apart, frames, bytes, RecordsOf(world) - records, us / 1_000.0);
    }

    /// <summary>Whether every replica is in touch with its leader, and every leader knows that its followers lack nothing.</summary>
    private static bool AreWhole(SimulatedWorld world) =>
        world.Nodes.All(static node => node.Shard.Groups.All.All(
            static host => host.Core.Log.Leadership.LeaderNode is not null && (!host.Core.IsLeader || host.Core.Log.HasSettled)));

    private static void Create(MeasuredCluster cluster, string ring, int partitions)
    {
        bool isCreated = false;
        string? refused = null;
        cluster.World.Clients[0].Begin(
            new CreateRingRequest(ring, "simulated", partitions, Nodes) { Timeout = TimeSpan.FromSeconds(60) },
            (reply, error) =>
            {
                isCreated = error is null && reply is RingCreated;
                refused = error?.Message;
            });
        cluster.Until(LongestUntilQuiet * SecondUs, () => isCreated || refused is not null);
        if (!isCreated)
        {
            throw new MeasurementFailedException($"The ring '{ring}' was not created: {refused}");
        }
    }

    private static bool IsQuiet(SimulatedWorld world, int groups) =>
        world.Nodes.All(node => node.Store.IsSynced && node.Shard.Groups.All.Count == groups + 1
            && node.Shard.Groups.All.All(static host => host.Core.Log.IsQuiet && host.Core.Log.Leadership.LeaderNode is not null));

    private static int RecordsOf(SimulatedWorld world) => world.Nodes.Sum(static node => node.Store.Count);
}
