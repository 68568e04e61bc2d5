using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>For a replica on disk: writes the records to a new layer over its own latest snapshot, so that only changes travel.</summary>
internal sealed class LayerIntake(DraftHandle draft, SnapshotInfo head, GroupLayers layers) : RecordIntake(head)
{
    private DiskRecords? _records;

    protected override UInt128 Sum => _records!.Totals.Sum;

    public override (DraftHandle Draft, SnapshotInfo Info) Finish()
    {
        _records!.Top.Seal();
        layers.Disk.Flush(layers.Save(Head, _records.Top));
        return (draft, Head);
    }

    public override void Drop()
    {
        _records?.Lease.Dispose();
        _records = null;
    }

    protected override Slot Start(bool mayReuse)
    {
        Drop();
        _records = new DiskRecords(layers.BeginBefore(mayReuse ? Head.Slot : Slot.None)) { IsLoading = true };
        return _records.Top.Place.Since;
    }

    protected override void Add(PackedRecord record)
    {
        if (_records!.Top.Place.Parent is null)
        {
            // Each key comes once.
            _records.Remember(record with { Value = default });
        }

        _records.Put(record.Key.Span, record.Value.Span);
    }
}
