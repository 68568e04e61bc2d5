using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>What a group wants of the node's snapshot store.</summary>
internal abstract record SnapshotRequest
{
    /// <summary>Whether it may take seconds, because a state is built: others that want a few blocks do not wait for that.</summary>
    public virtual bool IsLong => false;

    /// <summary>Whether a deploy waits for it, so that it must not rest between writes.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>What the group is told if the store cannot read what it wants; null if that cannot happen.</summary>
    public virtual SnapshotAnswer? Unreadable => null;

    /// <summary>
    /// Does it, on any thread but the shard's: a disk that is busy with a large snapshot must not hold up commands, and in the time in which a large state is verified and built the node would send
    /// no heartbeat for any of its groups.
    /// </summary>
    /// <returns>What the group is to be told with <see cref="LogCore.SnapshotAnswered"/>; null if it does not wait.</returns>
    /// <exception cref="IOException">Something could not be written, for another reason than a full disk, or not be read.</exception>
    public abstract SnapshotAnswer? Run(GroupId group, ISnapshotStore store);
}

/// <summary>Write blocks of a snapshot that is still being made or fetched. There is no second such request for a draft before the answer.</summary>
/// <param name="Draft">The snapshot.</param>
/// <param name="Blocks">The blocks.</param>
internal sealed record WriteSnapshotBlocks(DraftHandle Draft, IReadOnlyList<DraftBlock> Blocks) : SnapshotRequest
{
    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store) => Draft.Write(group, store, Blocks);
}

/// <summary>What was written of a snapshot is not wanted any more.</summary>
/// <param name="Draft">The snapshot.</param>
internal sealed record DropSnapshot(DraftHandle Draft) : SnapshotRequest
{
    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
    {
        Draft.Drop();
        return null;
    }
}

/// <summary>Make a snapshot durable. There is no second one of a group before the answer.</summary>
/// <param name="Draft">Where its blocks are.</param>
/// <param name="Info">What it is.</param>
/// <param name="Rest">Blocks that are still to be written.</param>
/// <param name="Machine">The machine of the group if the snapshot comes from another replica, null if it was taken here.</param>
internal sealed record SaveSnapshot(DraftHandle Draft, SnapshotInfo Info, IReadOnlyList<DraftBlock> Rest, MachineType? Machine = null) : SnapshotRequest
{
    public override bool IsLong => Machine is not null;

    /// <summary>The records of a head that was taken here.</summary>
    public FrozenLog? Frozen { get; init; }

    /// <summary>Does it. What cannot be used is not saved.</summary>
    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
    {
        try
        {
            Frozen?.Flush();
            (DraftHandle draft, SnapshotInfo info) = Draft.Records?.Finish() ?? (Draft, Info);
            return (this with { Draft = draft, Info = info }).SaveFile(group, store);
        }
        catch (DiskFullException exception)
        {
            return new SavedSnapshot(Info, null, exception);
        }
        finally
        {
            Draft.Drop();
            Frozen?.Release();
        }
    }

    private SavedSnapshot SaveFile(GroupId group, ISnapshotStore store)
    {
        Draft.Write(group, store, Rest);
        RestoredState? state = null;
        try
        {
            state = Machine is null ? null : SnapshotLoader.Load(Draft.Read(Info), group.Value, Machine);
        }
#pragma warning disable CA1031 // Whatever the loading of a state throws is the group's affair, as it would be in its turn.
        catch (Exception exception) when (exception is not OutOfMemoryException)
#pragma warning restore CA1031
        {
            Draft.Drop();
            return new SavedSnapshot(Info, null, exception);
        }

        try
        {
            Draft.Complete(Info);
        }
        catch (IOException exception) when (exception is DiskFullException or LogDamagedException)
        {
            state?.Tables.Release();
            return new SavedSnapshot(Info, null, exception);
        }

        return new SavedSnapshot(Info, state, null);
    }
}

/// <summary>Build this replica's state anew from its own snapshot.</summary>
/// <param name="Info">The snapshot.</param>
/// <param name="Machine">The machine of the group.</param>
internal sealed record LoadSnapshot(SnapshotInfo Info, MachineType Machine) : SnapshotRequest
{
    public override bool IsLong => true;

    public override SnapshotAnswer? Unreadable => new LoadedSnapshot(Info, null, null);

    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store)
    {
        using ISnapshotReader? found = store.Find(group, Info.Slot, Info.ContentHash);
        try
        {
            return found is null ? Unreadable : new LoadedSnapshot(Info, SnapshotLoader.Load(SnapshotContent.Of(found), group.Value, Machine), null);
        }
        catch (InvalidFrameException exception)
        {
            return new LoadedSnapshot(Info, null, exception);
        }
        catch (DiskFullException exception)
        {
            return new LoadLacksSpace(exception);
        }
    }
}

/// <summary>Read blocks for another replica.</summary>
/// <param name="To">Who asked.</param>
/// <param name="Slot">The snapshot's slot.</param>
/// <param name="ContentHash">The hash of its content.</param>
/// <param name="First">The first block, from 0.</param>
/// <param name="Count">How many, 1 or more.</param>
internal sealed record ReadSnapshotBlocks(ReplicaId To, Slot Slot, UInt128 ContentHash, int First, int Count) : SnapshotRequest
{
    public override SnapshotAnswer? Unreadable => new SnapshotBlocksRead(this, []);

    public override SnapshotAnswer? Run(GroupId group, ISnapshotStore store) => new SnapshotBlocksRead(this, store.ReadBlocks(group, Slot, ContentHash, First, Count));
}
