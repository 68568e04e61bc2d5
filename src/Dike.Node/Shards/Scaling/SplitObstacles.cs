using Dike.Node.Directory;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Node.Shards.Scaling;

/// <summary>Finds what only a node knows to be in the way of a split. Owned by the shard.</summary>
internal sealed class SplitObstacles(ShardSetup setup, GroupTable groups)
{
    /// <summary>An estimate of what an open replica takes besides its records.</summary>
    private const long EmptyReplicaBytes = 64 << 10;

    private string Node => setup.Identity.Name;

    /// <summary>Why the split must be cancelled, with the remedy; or null.</summary>
    /// <param name="split">The split.</param>
    /// <param name="parents">This node's replicas of its ring.</param>
    /// <param name="hasBegun">Whether the node has begun to copy. From then on its heap has the copies, which watch it themselves.</param>
    public string? Find(RingSplit split, GroupHost[] parents, bool hasBegun)
    {
        if (parents.Length == 0)
        {
            return null;
        }

        if ((setup.Store.Shortage ?? setup.Snapshots.Shortage) is not null)
        {
            return $"The disk of node '{Node}' is full, and a split needs room for a second copy of the ring.";
        }

        // During a deploy, the directory's leader may not know this build's procedures.
        if (!hasBegun && setup.Machines.ProcedureRings.RefuseSplit(split.Ring, parents[0].Machine, split.Children) is { } limit)
        {
            return limit;
        }

        return parents.Select(host => Find(host, split)).FirstOrDefault(found => found is not null)
            ?? (split.Phase == DikeSplitPhase.Preparing && !hasBegun ? FindLackOfMemory(split, parents) : null);
    }

    private string? Find(GroupHost host, RingSplit split)
    {
        string replica = Invariant($"The replica of partition {host.Description.Partition} on node '{Node}'");
        if (host.IsHalted)
        {
            return $"{replica} has halted. See 'dike status'.";
        }

        GroupSummary parent = host.Summary;
        return parent switch
        {
            { Keys: < 0 } when split.Factor() > 1 => SplitRules.HasNoKeys,
            _ when host.Records.Durability != Durability.Synced =>
                $"Node '{Node}' keeps the ring as {host.Records.Durability}, and could forget its seal in a crash. "
                + "Set its Durability to Synced first.",
            { IsClosed: true } => "It is being restored from a backup. Finish the restore first.",
            { Deploy: not null } => $"{replica} waits for a deploy. Finish the deploy, and split the ring then.",
            { Fault: not null } => $"{replica} does not apply its log. See 'dike status'.",
            { IsSpoiled: true } when parent.Split == split.Id =>
                "A deploy, a skipped slot or a late transaction has changed it meanwhile. Split it again.",
            _ => null,
        };
    }

    /// <summary>The states exist twice until the switch, and every child has the <see cref="GroupSummary.SharedBytes"/> of its parent.</summary>
    private string? FindLackOfMemory(RingSplit split, GroupHost[] parents)
    {
        if (setup.Heap is not { } heap)
        {
            return null;
        }

        // Each parent's own memory has one copy of what it shares. The parents are copied in turn, with an open block for each child.
        long shared = (split.Factor() - 1) * parents.Sum(host => host.Summary.SharedBytes);
        long buffers = (long)split.Factor() * setup.GroupOptions.SnapshotBlockBytes;
        long needed = parents.Sum(host => host.Summary.MemoryBytes + (split.Factor() * EmptyReplicaBytes)) + shared + buffers;
        long used = Math.Max(heap.Pressure == MemoryPressure.None ? 0 : heap.Live, groups.Rings.Sum(host => host.Summary.MemoryBytes));
        long free = Math.Max(heap.FullBytes - used, 0);
        if (needed <= free)
        {
            return null;
        }

        string lack = Invariant($"The copies would take {needed >> 20} MiB of memory on node '{Node}', which has {free >> 20} MiB left.");
        return shared < needed / 2
            ? $"{lack} Raise its heap limit, keep the keys on disk with UseRocksDb, or split into fewer partitions."
            : $"{lack} Most of that is what every new partition gets: sessions, idempotency keys and the records of erased keys. "
                + "Split into fewer partitions, raise the heap limit, or wait until these have expired. 'dike purge' removes some.";
    }
}
