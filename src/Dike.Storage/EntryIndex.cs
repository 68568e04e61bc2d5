using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Storage.Files;

namespace Dike.Storage;

/// <summary>
/// Which record holds a slot of a group, for <see cref="ILogStore.Read"/>. It follows the records as a replica does: what is written anew replaces all from its first slot on, and what a snapshot
/// stands for is forgotten. So it keeps 16 bytes and a place for each record with entries behind its group's last snapshot.
/// </summary>
/// <typeparam name="TPlace">Where the store has a record.</typeparam>
/// <remarks>Safe from several threads at once.</remarks>
public sealed class EntryIndex<TPlace>
{
    private readonly Lock _gate = new();

    // In the order of their slots, none of which is in two of them.
    private readonly Dictionary<GroupId, List<Run>> _groups = [];

    /// <summary>Notes the next record: at recovery, and when it is synced, before that is reported.</summary>
    /// <param name="record">The record.</param>
    /// <param name="place">Where it is.</param>
    public void Note(in LogRecord record, TPlace place)
    {
        lock (_gate)
        {
            Add(record, place);
        }
    }

    /// <summary>Notes the next records, each with its place, under one lock.</summary>
    internal void Note(ReadOnlySpan<LogRecord> records, ReadOnlySpan<TPlace> places)
    {
        Invariant.Require(records.Length == places.Length, $"{records.Length} records in {places.Length} places");
        lock (_gate)
        {
            for (int i = 0; i < records.Length; i++)
            {
                Add(records[i], places[i]);
            }
        }
    }

    /// <summary>Does what <see cref="ILogStore.Read"/> promises.</summary>
    /// <param name="group">The group.</param>
    /// <param name="first">The first slot of a batch.</param>
    /// <param name="last">The last slot of that or a later one.</param>
    /// <param name="read">Gives the group's batches from one slot through another of the record at a place, as <see cref="LogRecordCodec.ReadEntries"/> does; none if it is gone. Called in the order of the slots, and under no lock.</param>
    /// <returns>The batches, as far as they follow each other.</returns>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last, Func<TPlace, Slot, Slot, IReadOnlyList<EntryBatch>> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        List<EntryBatch> found = [];
        Slot next = first;
        foreach (Run run in Find(group, first, last))
        {
            Slot end = run.Last < last ? run.Last : last;
            foreach (EntryBatch batch in read(run.Place, next, end))
            {
                if (batch.First == next && batch.Last <= end && batch.Lost is null)
                {
                    found.Add(batch);
                    next = batch.Last + 1;
                }
            }

            if (next <= end)
            {
                break;
            }
        }

        return found;
    }

    private void Add(in LogRecord record, in TPlace place)
    {
        if (record.Write is PromiseWrite or DecidedWrite or ConfigurationWrite)
        {
            return;
        }

        List<Run> runs = CollectionsMarshal.GetValueRefOrAddDefault(_groups, record.Group, out _) ??= [];
        if (record.Write is RepairWrite repair)
        {
            Replace(runs, new Run(repair.Batch.First, repair.Batch.Last, place));
            return;
        }

        if (record.Write is not AcceptWrite)
        {
            Cut(runs, record.Write);
        }

        ImmutableArray<EntryBatch> batches = RecordFormat.BatchesOf(record.Write);
        if (!batches.IsEmpty)
        {
            CutFrom(runs, batches[0].First);
            CollectionsMarshal.SetCount(runs, runs.Count + 1);
            CollectionsMarshal.AsSpan(runs)[^1] = new Run(batches[0].First, batches[^1].Last, place);
        }
    }

    private static void Cut(List<Run> runs, LogWrite write)
    {
        switch (write)
        {
            case SyncWrite sync:
                CutFrom(runs, sync.Keep + 1);
                break;
            case CheckpointWrite { IsReset: true }:
                runs.Clear();
                break;
            case SnapshotWrite snapshot:
                runs.RemoveRange(0, IndexBehind(runs, snapshot.Snapshot.Slot));
                break;
            case CheckpointWrite { State.Snapshot: { } snapshot }:
                runs.RemoveRange(0, IndexBehind(runs, snapshot.Slot));
                break;
        }
    }

    private List<Run> Find(GroupId group, Slot first, Slot last)
    {
        lock (_gate)
        {
            List<Run> runs = _groups.GetValueOrDefault(group) ?? [];
            return [.. runs.Skip(IndexBehind(runs, new Slot(first.Value - 1))).TakeWhile(run => run.First <= last)];
        }
    }

    private static void CutFrom(List<Run> runs, Slot first)
    {
        Span<Run> kept = CollectionsMarshal.AsSpan(runs);
        while (!kept.IsEmpty && kept[^1].First >= first)
        {
            kept = kept[..^1];
        }

        if (!kept.IsEmpty && kept[^1].Last >= first)
        {
            kept[^1] = kept[^1] with { Last = new Slot(first.Value - 1) };
        }

        CollectionsMarshal.SetCount(runs, kept.Length);
    }

    /// <summary>One batch has another place; those around it stay where they are. The record that held it may be gone already.</summary>
    private static void Replace(List<Run> runs, Run part)
    {
        int index = IndexBehind(runs, new Slot(part.First.Value - 1));
        if (index < runs.Count && runs[index] is var whole && whole.First <= part.First && part.Last <= whole.Last)
        {
            Run[] parts = [whole with { Last = new Slot(part.First.Value - 1) }, part, whole with { First = part.Last + 1 }];
            runs.RemoveAt(index);
            runs.InsertRange(index, parts.Where(static run => run.First <= run.Last));
        }
    }

    /// <summary>The index of the first run that ends behind a slot.</summary>
    private static int IndexBehind(List<Run> runs, Slot slot) => ~CollectionsMarshal.AsSpan(runs).BinarySearch(new Behind(slot));

    /// <summary>Slots that one record holds.</summary>
    private readonly record struct Run(Slot First, Slot Last, TPlace Place);

    private readonly struct Behind(Slot slot) : IComparable<Run>
    {
        public int CompareTo(Run other) => other.Last > slot ? -1 : 1;
    }
}
