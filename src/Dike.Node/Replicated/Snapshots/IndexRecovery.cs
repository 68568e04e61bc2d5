using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>
/// Gives a table that was loaded from disk the indexes that a snapshot has saved. If that is an earlier snapshot, the changes since are
/// applied, whichever build or replica made them. So neither a restart, nor catching up, nor a deploy without a migration needs a build.
/// </summary>
internal static class IndexRecovery
{
    public static void Run(RecordTable table, DiskRecords disk, Layer saved)
    {
        if (table.States.Indexes is not { } indexes || table.Revision.Migrates)
        {
            return;
        }

        foreach ((int position, IndexReader reader) in table.Type.Indexes.Index())
        {
            SaveWith(saved, reader, disk.Lease.Group);
            using LayerLease? top = Follow(disk.Top, reader, disk.Lease.Group);
            indexes[position] = top is null ? null : new LocalIndex(reader, new IndexEntries(top.Share()) { IsSaved = true }) { IsBuilt = true };
        }
    }

    /// <summary>A replica that waits for a deploy fetches one snapshot after another, and keeps only two.</summary>
    private static void SaveWith(Layer saved, IndexReader reader, GroupLayers layers)
    {
        using LayerLease? top = layers.HasIndex(saved, reader.Id) ? null : Follow(saved, reader, layers);
        try
        {
            if (top is not null)
            {
                top.Layer.Seal();
                layers.AddIndex(saved, new SavedIndex(reader.Id, top.Layer));
            }
        }
        catch (DiskFullException)
        {
            // The snapshot is whole without it.
        }
    }

    /// <summary>A new layer that shows the entries of <paramref name="records"/>, or null if no snapshot below them has the index.</summary>
    private static LayerLease? Follow(Layer records, IndexReader reader, GroupLayers layers)
    {
        if (layers.OpenIndex(records, reader.Id) is not var (earlier, entries))
        {
            return null;
        }

        using (earlier)
        using (entries)
        {
            using LayerLease top = layers.Begin(entries, Slot.None);
            var index = new LocalIndex(reader, new IndexEntries(top));
            IEnumerable<PackedRecord> changes = records.ChangesTo(earlier.Layer, [RecordSpace.End]);
            foreach (PackedRecord change in changes.Where(record => record.Key.Span[0] == RecordSpace.States))
            {
                PackedRecord former = change with { Value = earlier.Layer.Find(change.Key.Span) };
                index.Update(PackedStates.Decode(change.Key.Span[1..]), StateOf(earlier.Layer, former), StateOf(records, change));
            }

            return top.Share();
        }
    }

    private static ReadOnlySpan<byte> StateOf(Layer layer, PackedRecord stored)
    {
        ReadOnlySpan<byte> value = CutState.Join(layer, stored).Value.Span;
        return value.IsEmpty ? [] : value[RecordSlot.Read(value, out _)..];
    }
}
