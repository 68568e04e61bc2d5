using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>A group's records on disk at one slot, for a snapshot or a backup.</summary>
/// <param name="dirty">Completes them.</param>
/// <param name="lease">Their layer.</param>
/// <param name="top">The live records, which the completion needs even if the replica has replaced its state.</param>
internal sealed class FrozenRecords(DirtyKeys dirty, LayerLease lease, LayerLease top)
{
    private DiskFullException? _shortage;
    private long _mark;

    public Layer Layer => lease.Layer;

    public FrozenIndexes? Indexes { get; set; }

    /// <summary>Whether the layer has the state of every key.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The key that could not be exported, or null.</summary>
    public (string Key, Exception Error)? Failure { get; private set; }

    /// <inheritdoc cref="DirtyKeys.Continue"/>
    public void Continue(long budget)
    {
        if (!IsComplete && Failure is null)
        {
            dirty.Continue(budget);
        }
    }

    public void End((string Key, Exception Error)? failure, DiskFullException? shortage) =>
        (IsComplete, Failure, _shortage) = (failure is null, failure, shortage);

    /// <summary>Makes them the records of a snapshot. Only <see cref="Flush"/> waits for the disk.</summary>
    public void Save(SnapshotInfo snapshot, int ring = 0)
    {
        Invariant.Require(IsComplete, $"the records of {snapshot} lack changed keys");
        try
        {
            _mark = _shortage is null ? lease.Group.Save(snapshot, ring, Layer, Indexes?.Save() ?? []) : 0;
        }
        catch (DiskFullException shortage)
        {
            _shortage = shortage;
        }
    }

    /// <exception cref="DiskFullException">The snapshot must not be saved.</exception>
    public void Flush() => lease.Group.Disk.Flush(_mark > 0 ? _mark : throw _shortage!);

    /// <summary>Only the first call counts.</summary>
    public void Release()
    {
        if (lease.IsHeld)
        {
            lease.Dispose();
            top.Dispose();
            Indexes?.Release();
        }
    }
}
