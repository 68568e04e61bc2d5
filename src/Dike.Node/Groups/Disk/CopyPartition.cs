using System.Collections.Immutable;
using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>What came of <see cref="CopyPartition"/>.</summary>
/// <param name="Split">The split.</param>
/// <param name="Children">Each wanted child with its durable snapshot, and the state that was loaded from it. None after a failure.</param>
/// <param name="Failure">Why there are no children, or null.</param>
internal sealed record PartitionCopied(long Split, ImmutableArray<(GroupId Group, SavedSnapshot Saved)> Children, string? Failure) : SnapshotAnswer;

/// <summary>
/// Makes the snapshots of a sealed group's children from its own. Each is loaded before it counts, because the parent is deleted next.
/// </summary>
/// <param name="Split">The split.</param>
/// <param name="Parent">A snapshot under its seal.</param>
/// <param name="Machine">The ring's machine.</param>
/// <param name="Place">Which partitions the parent becomes.</param>
/// <param name="FirstGroup">The group of its first child.</param>
/// <param name="Founding">The configuration in which the children start.</param>
internal sealed record CopyPartition(
    long Split, SnapshotInfo Parent, MachineType Machine, SplitPlace Place, int FirstGroup, LogConfiguration Founding) : SnapshotRequest
{
    private const int RecordsPerCheck = 256;

    public override bool IsLong => true;

    /// <summary>The size in which other replicas ask for blocks. The parent's file does not show it if it has only one.</summary>
    public required int BlockBytes { get; init; }

    /// <summary>The children that the journal names already, because a crash has cut its records short. They stay as they are.</summary>
    public ImmutableArray<int> Kept { get; init; } = [];

    /// <summary>Whether the heap can take so many more bytes. A copy must stop in time, because a full heap fails any thread.</summary>
    public required Func<long, bool> HasRoom { get; init; }

    public override SnapshotAnswer Run(GroupId group, ISnapshotStore store)
    {
        List<(GroupId Group, SavedSnapshot Saved)> saved = [];
        ChildCopy[] children = [];
        try
        {
            using ISnapshotReader parent = store.Find(group, Parent.Slot, Parent.ContentHash)
                ?? throw new InvalidFrameException("its snapshot is gone");
            children = [.. Enumerable.Range(FirstGroup, Place.Children).Select(child => Begin(new GroupId(child), store))];
            Seal seal = Write(SnapshotContent.Of(parent), group, children);
            foreach (ChildCopy child in children.Where(child => child.IsWanted))
            {
                RequireRoom(child.Bytes);
                saved.Add((child.Group, child.Save(new Slot(seal.Slot), Founding)));
            }

            RequireRoom(0);
            return new PartitionCopied(Split, [.. saved], null);
        }
        catch (Exception error) when (error is DiskFullException or LogDamagedException or InvalidFrameException or OutOfMemoryException)
        {
            saved.ForEach(child => child.Saved.State!.Tables.Release());
            Array.ForEach(children, child => child.Discard());
            return new PartitionCopied(Split, [], error.Message);
        }
    }

    private void RequireRoom(long bytes)
    {
        if (!HasRoom(bytes))
        {
            throw new InsufficientMemoryException("the copies would fill its memory. Raise its heap limit, or split into fewer partitions");
        }
    }

    private ChildCopy Begin(GroupId child, ISnapshotStore store)
    {
        var copy = new ChildCopy(child, store, Machine, BlockBytes) { IsWanted = !Kept.Contains(child.Value) };
        copy.DropEarlier();
        return copy;
    }

    private Seal Write(SnapshotContent parent, GroupId group, ChildCopy[] children)
    {
        var split = new SnapshotSplit(parent, group.Value, Place);
        if (split.Seal.Split != Split || split.Seal.IsSpoiled)
        {
            throw new InvalidFrameException("a deploy or a skipped slot has changed it since it was sealed");
        }

        if (split.IsHead)
        {
            DivideRecords(group, children);
        }

        split.Write([.. children.Select(child => child.ToChild())], Founding, () =>
        {
            Array.ForEach(children, child => child.Flush());
            RequireRoom(0);
        });
        return split.Seal;
    }

    private void DivideRecords(GroupId group, ChildCopy[] children)
    {
        using LayerLease records = Machine.Disk?.Of(group.Value).Open(Parent.Slot, Parent.ContentHash)
            ?? throw new InvalidFrameException("its records are gone");
        Array.ForEach(children, child => child.BeginRecords());
        foreach ((int number, PackedRecord record) in records.Layer.Scan([], [RecordSpace.End]).Index())
        {
            if (number % RecordsPerCheck == 0)
            {
                RequireRoom(0);
            }

            if (record.Key.Span[0] == RecordSpace.States)
            {
                children[Place.ChildOf(PackedKey.Utf8Of(record.Key.Span[1..]))].Add(record);
                continue;
            }

            foreach (ChildCopy child in children)
            {
                child.Add(record);
            }
        }

        int keys = children.Sum(child => child.ToChild().Records.States);
        if (Kept.IsEmpty && keys != records.Layer.Totals.States)
        {
            throw new InvalidFrameException($"only {keys} of its {records.Layer.Totals.States} keys could be read");
        }
    }
}
