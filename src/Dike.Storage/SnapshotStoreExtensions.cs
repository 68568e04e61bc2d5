using Dike.Paxos;

namespace Dike.Storage;

/// <summary>What can be said with the calls of an <see cref="ISnapshotStore"/>.</summary>
internal static class SnapshotStoreExtensions
{
    /// <summary>Makes a snapshot durable whose content is there as a whole: it survives any crash once this returns. Drops what is older than the last two.</summary>
    /// <param name="store">The store.</param>
    /// <param name="group">Whose it is.</param>
    /// <param name="snapshot">What it is.</param>
    /// <param name="blocks">Its content, all of one length but the last.</param>
    /// <exception cref="DiskFullException">There is no space for it. It can be tried again.</exception>
    /// <exception cref="IOException">It could not be written or synced. What was there before is there.</exception>
    public static void Save(this ISnapshotStore store, GroupId group, SnapshotInfo snapshot, IReadOnlyList<ReadOnlyMemory<byte>> blocks)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(snapshot);
        ArgumentNullException.ThrowIfNull(blocks);
        using ISnapshotDraft draft = store.Begin(group, blocks[0].Length, snapshot);
        for (int index = 0; index < blocks.Count; index++)
        {
            draft.Write(index, blocks[index].Span);
        }

        draft.Complete(snapshot);
    }

    /// <summary>Reads a whole snapshot and verifies each block.</summary>
    /// <param name="store">The store.</param>
    /// <param name="group">The group.</param>
    /// <param name="slot">The snapshot's slot.</param>
    /// <param name="contentHash">The hash of its content.</param>
    /// <param name="snapshot">What it is; null if it is not there.</param>
    /// <returns>Its blocks; none if it is not there.</returns>
    /// <exception cref="LogDamagedException">It is there and damaged; the message names file and block.</exception>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Read(this ISnapshotStore store, GroupId group, Slot slot, UInt128 contentHash, out SnapshotInfo? snapshot)
    {
        ArgumentNullException.ThrowIfNull(store);
        using ISnapshotReader? reader = store.Find(group, slot, contentHash);
        snapshot = reader?.Snapshot;
        return Read(reader, 0, int.MaxValue);
    }

    /// <summary>Reads some blocks and verifies them, without the rest.</summary>
    /// <param name="store">The store.</param>
    /// <param name="group">The group.</param>
    /// <param name="slot">The snapshot's slot.</param>
    /// <param name="contentHash">The hash of its content.</param>
    /// <param name="first">The first block, from 0.</param>
    /// <param name="count">How many; fewer come at the end.</param>
    /// <returns>The blocks; none if the snapshot is not there.</returns>
    /// <exception cref="LogDamagedException">A block is damaged; the message names file and block.</exception>
    public static IReadOnlyList<ReadOnlyMemory<byte>> ReadBlocks(this ISnapshotStore store, GroupId group, Slot slot, UInt128 contentHash, int first, int count)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentOutOfRangeException.ThrowIfNegative(first);
        using ISnapshotReader? reader = store.Find(group, slot, contentHash);
        return Read(reader, first, count);
    }

    private static List<ReadOnlyMemory<byte>> Read(ISnapshotReader? reader, int first, int count)
    {
        var blocks = new List<ReadOnlyMemory<byte>>();
        for (long index = first; reader is not null && index - first < count && index * reader.BlockBytes < reader.Snapshot.Bytes; index++)
        {
            byte[] block = new byte[Math.Min(reader.BlockBytes, reader.Snapshot.Bytes - (index * reader.BlockBytes))];
            int length = reader.Read((int)index, block);
            blocks.Add(block.AsMemory(0, length));
        }

        return blocks;
    }
}
