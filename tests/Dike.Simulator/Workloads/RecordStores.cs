using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Stored;
using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Where a seed's nodes keep their records: all in memory, all on disk, or drawn anew at each start.</summary>
internal sealed class RecordStores
{
    /// <summary>A base, the changes of the latest snapshot, and the live ones. Backups and deploys add a few.</summary>
    private const int MostLayers = 7;

    private readonly DeterministicRandom _random;
    private readonly int _percentOnDisk;

    public RecordStores(int seed, bool isMixed = false)
    {
        _random = new DeterministicRandom(unchecked((ulong)seed), 11);
        _percentOnDisk = isMixed ? 50 : 50 * _random.Next(3);
    }

    /// <summary>A lease that is never given up would let layers pile up.</summary>
    public static Task CheckAsync(SimulationContext run) =>
        run.Cluster.UntilAsync("the layers of records to be merged", () => run.Cluster.Replicas.All(IsMerged));

    public void Draw(VirtualNode node, DikeNodeOptions options)
    {
        bool isOnDisk = _random.Next(100) < _percentOnDisk;
        if (isOnDisk || node.Disk.Records is not null)
        {
            // Small enough for many batches, and for values that travel in pieces.
            VirtualDisk disk = node.Disk;
            options.RecordStore = new RecordStoreSetup(_ => disk.OpenRecords(), !isOnDisk)
            {
                BatchBytes = 256 << (2 * _random.Next(3)),
                ServedSeconds = 1,
            };
        }
    }

    private static bool IsMerged(RingCore replica) =>
        replica.AppliedRing.Tables.Disk is not { } disk || (disk.Lease.Group.Leases == LeasesOf(replica) && disk.Top.Chain.Count() <= MostLayers);

    /// <summary>The rings of a shared log have their layers together.</summary>
    private static int LeasesOf(RingCore replica) =>
        replica.AppliedRing.Rings.All.Where(ring => ring.Tables.Disk is not null).Sum(ring => 1 + ring.Contract.Indexes.Length);
}
