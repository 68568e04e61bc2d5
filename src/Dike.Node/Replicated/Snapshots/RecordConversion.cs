using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Migrates and imports the states that another build has left on disk, into a layer above them. A process does that for all keys once,
/// and writes only those that come out as other bytes. For later snapshots, as at the switch, it converts what has changed.
/// </summary>
internal static class RecordConversion
{
    public static void Run(RecordTable table, DiskRecords disk, Layer saved)
    {
        (GroupLayers layers, Slot slot, ulong revision) = (disk.Lease.Group, disk.Top.Place.Since, table.Revision.Current?.Id ?? 0);
        using LayerLease? earlier = layers.Resume(disk.Lease, revision, out ulong migratedHash);
        table.Revision.StatesHash = migratedHash;
        if (earlier is null)
        {
            ConvertAll(table, disk, saved);
        }
        else
        {
            ConvertChanges(table, disk, saved, earlier.Layer);
        }

        Invariant.Require(
            (disk.Totals.States, disk.Totals.Results) == (saved.Totals.States, saved.Totals.Results), $"{saved.Totals} became {disk.Totals}");

        // A state that this build cannot export is only in this table.
        if (!table.States.Live.ChangedKeys.Any())
        {
            using LayerLease result = disk.Freeze(slot);
            layers.Note(new Conversion(revision, slot, saved, result.Layer, table.Revision.StatesHash), table.Ring?.Group ?? 0);
        }
    }

    private static void ConvertAll(RecordTable table, DiskRecords disk, Layer saved)
    {
        foreach (PackedRecord record in saved.Scan([RecordSpace.States], [RecordSpace.End]))
        {
            disk.Remember(record);
            StateRecords.Load(table, CutState.Join(saved, record), isTrusted: false);
        }
    }

    private static void ConvertChanges(RecordTable table, DiskRecords disk, Layer saved, Layer earlier)
    {
        foreach (PackedRecord record in saved.ChangesTo(earlier, [RecordSpace.End]))
        {
            bool isState = record.Key.Span[0] == RecordSpace.States;
            if (isState)
            {
                table.Revision.Tally(table.States, PackedStates.Decode(record.Key.Span[1..]), isAdded: false);
            }

            if (isState && !record.Value.IsEmpty)
            {
                StateRecords.Load(table, CutState.Join(saved, record), isTrusted: false);
            }
            else
            {
                disk.Put(record.Key.Span, record.Value.Span);
            }
        }
    }
}
