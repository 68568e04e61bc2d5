using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Testing.Workloads;

/// <summary>
/// Notes which transactions are over in a ring's partitions, and requires it of their descendants. The fault that it guards against, a
/// part that arrives after its transaction's end and after a split, is too rare for random delays.
/// </summary>
internal sealed class TombstoneCheck(SimulationContext run, string ring)
{
    private readonly Known[] _known =
    [
        .. from replica in run.Cluster.Replicas
           where replica.Description.Ring == ring
           let lineage = replica.AppliedRing.Tables.Lineage
           let tombstones = replica.AppliedRing.Transactions.Tombstones
           select new Known(lineage?.Partition ?? 0, lineage?.Partitions ?? 1, [.. tombstones.Finished], [.. tombstones.DecidedBelow]),
    ];

    /// <summary>The ring must have begun with one partition.</summary>
    public void CheckDescendants()
    {
        foreach (RingCore replica in run.Cluster.Replicas.Where(replica => replica.Description.Ring == ring))
        {
            if (replica.AppliedRing.Tables.Lineage is not { } lineage)
            {
                continue;
            }

            Tombstones tombstones = replica.AppliedRing.Transactions.Tombstones;
            foreach (Known ancestor in _known.Where(known => known.IsAncestorOf(lineage)))
            {
                // The id before a watermark is the last one that it covers.
                IEnumerable<TransactionId> over = ancestor.Finished.Concat(ancestor.DecidedBelow.Select(id => id with { Slot = id.Slot - 1 }));
                run.Require(over.All(tombstones.Contains), $"Group {replica.Description.Group} would prepare a transaction that is over.");
            }
        }
    }

    private sealed record Known(int Partition, int Partitions, TransactionId[] Finished, TransactionId[] DecidedBelow)
    {
        public bool IsAncestorOf(Lineage child) => child.Partitions > Partitions && child.Partition / (child.Partitions / Partitions) == Partition;
    }
}
