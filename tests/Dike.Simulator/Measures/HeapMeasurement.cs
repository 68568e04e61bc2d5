using Dike.Testing.Simulation;

namespace Dike.Testing.Measures;

/// <summary>
/// How the heap of three nodes and their clients grows under constant load on few keys, with snapshots and expiring sessions. What is measured is all that the process can still reach after a full
/// collection; nothing else must run in it. What only the simulation keeps does not count: what the checkers saw and the records from which no node starts again are dropped as it goes, and the files on
/// the simulated disks, whose length depends on where in a segment the journal is, are taken off.
/// </summary>
internal static class HeapMeasurement
{
    public const int WarmUpMinutes = 30;

    private const int Nodes = 3;
    private const long CallEveryUs = 200_000;
    private const long MinuteUs = 60_000_000;

    public static HeapMeasure Run(MeasureOptions options, int warmUpMinutes = WarmUpMinutes)
    {
        var cluster = new MeasuredCluster(1, Nodes, CallEveryUs, isRecorded: false);
        cluster.Start();
        Run(cluster, warmUpMinutes);
        long acknowledged = cluster.Load.Acknowledged;
        long before = Held(cluster);
        Run(cluster, (int)(options.HeapHours * 60));
        var measure = new HeapMeasure(options.HeapHours, cluster.Load.Acknowledged - acknowledged, before, Held(cluster));
        GC.KeepAlive(cluster);
        return measure;
    }

    private static void Run(MeasuredCluster cluster, int minutes)
    {
        for (int minute = 0; minute < minutes; minute++)
        {
            cluster.Run(MinuteUs);
            foreach (SimulatedNode node in cluster.World.Nodes)
            {
                node.Store.Discard();
            }
        }
    }

    private static long Held(MeasuredCluster cluster)
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return GC.GetTotalMemory(forceFullCollection: true) - cluster.World.Nodes.Sum(static node => node.Store.Disk.FileBytes);
    }
}
