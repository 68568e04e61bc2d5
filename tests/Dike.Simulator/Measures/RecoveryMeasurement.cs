using Dike.Testing.Simulation;
using HdrHistogram;

namespace Dike.Testing.Measures;

/// <summary>
/// How long callers wait after one disturbance: the leader's process is killed, or one of the three partial partitions of the Omni-Paxos paper (EuroSys 2023, section 2) falls in.
/// Measured at the clients, with their retries, as the time until the first acknowledgement of a command that was called after the disturbance; a command is called every 10 ms.
/// Where a partition leaves the leader its quorum, nobody should notice anything.
/// </summary>
internal static class RecoveryMeasurement
{
    private const long CallEveryUs = 10_000;
    private const long LongestRecoveryUs = 30_000_000;
    private const int MostDelayMs = 4;

    /// <summary>The disturbances, with the variant of the partition.</summary>
    private static readonly (string Name, long? Variant)[] Disturbances = [("leader-crash", null), ("quorum-loss", 1), ("constrained-election", 2), ("chained", 3)];

    public static IEnumerable<RecoveryMeasure> Run(MeasureOptions options) =>
        from nodes in options.Sizes
        from disturbance in Disturbances
        select Measure(options, nodes, disturbance.Name, disturbance.Variant);

    private static RecoveryMeasure Measure(MeasureOptions options, int nodes, string name, long? variant)
    {
        var results = new (long Us, bool HasNewLeader)[options.RecoveryRuns];
        MeasuredClusters.Run(results.Length, options.Parallel, run => results[run] = RunOnce(run + 1, nodes, variant));
        var times = new LongHistogram(LongestRecoveryUs, 3);
        foreach ((long us, _) in results)
        {
            times.RecordValue(us);
        }

        double p50 = times.GetValueAtPercentile(50) / 1_000.0;
        double p100 = results.Max(static result => result.Us) / 1_000.0;
        double timeout = SimulatedWorld.ElectionTimeout.TotalMilliseconds;
        return new RecoveryMeasure(name, nodes, results.Length, p50, p100, p50 / timeout, p100 / timeout, results.Count(static result => result.HasNewLeader));
    }

    private static (long Us, bool HasNewLeader) RunOnce(long seed, int nodes, long? variant)
    {
        var cluster = new MeasuredCluster(seed, nodes, CallEveryUs);
        var random = new DeterministicRandom((ulong)seed, 6);
        Delay(cluster.World.Links, random.NextDouble() * MostDelayMs);
        cluster.Start();
        cluster.Run(2_000_000 + random.Next(1_000_000));
        int leader = cluster.Leader;
        long since = cluster.World.Now;
        long recovered = -1;
        cluster.Load.OnAcknowledged = calledAt => recovered = recovered < 0 && calledAt >= since ? cluster.World.Now : recovered;
        if (variant is { } shape)
        {
            cluster.Cut(PartitionGraph.Cuts(shape, nodes, leader, random));
        }
        else
        {
            cluster.World.WhenEnded(leader, static _ => { });
            cluster.World.Nodes[leader].Die("killed");
        }

        bool hasRecovered = cluster.Until(LongestRecoveryUs, () => recovered >= 0);
        return (hasRecovered ? recovered - since : LongestRecoveryUs, cluster.World.Observer.LastLeaderOf(1) != leader);
    }

    private static void Delay(PeerLinks network, double meanMs)
    {
        for (int from = 0; from < network.Count; from++)
        {
            for (int to = 0; to < network.Count; to++)
            {
                network[from, to].DelayMs = meanMs;
            }
        }
    }
}
