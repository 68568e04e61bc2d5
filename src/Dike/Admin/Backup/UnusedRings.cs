using Dike.Client;

namespace Dike.Backup;

/// <summary>Finds the empty rings whose machine the nodes lack, as a rollback leaves them. They have no leader that a backup could ask.</summary>
internal sealed class UnusedRings(AdminClient admin, CancellationToken cancellationToken)
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    public async Task<RingRoute[]> AmongAsync(RingRoute[] rings)
    {
        if (rings.Length == 0)
        {
            return [];
        }

        IReadOnlyList<NodeStatus> nodes = await admin.WithTimeout(StatusTimeout).GetStatusAsync(cancellationToken).ConfigureAwait(false);
        ILookup<int, (string Node, GroupStatus Replica)> replicas =
            nodes.SelectMany(node => node.Groups, (node, replica) => (node.Name, replica)).ToLookup(one => one.replica.Group);
        return Array.FindAll(rings, ring => ring.Partitions.All(partition => IsUnused(partition, replicas[partition.Group])));
    }

    /// <summary>A majority has every decided command. Without syncs it may have lost some, so no other replica may show a sign of one.</summary>
    private static bool IsUnused(PartitionRoute partition, IEnumerable<(string Node, GroupStatus Replica)> replicas)
    {
        int empty = 0;
        foreach ((string node, GroupStatus replica) in replicas)
        {
            if (LostRing.IsEmpty(replica.Problem))
            {
                empty += partition.Members.Contains(node) ? 1 : 0;
            }
            else if (replica.Version > 0 || replica.Problem is not null)
            {
                return false;
            }
        }

        return 2 * empty > partition.Members.Length;
    }
}
