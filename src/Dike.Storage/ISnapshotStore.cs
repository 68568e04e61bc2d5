using Dike.Paxos;

namespace Dike.Storage;

/// <summary>
/// A node's durable snapshots, of all its groups. A snapshot is there whole or not at all; of a group the last two that were saved are kept, so that the one before is
/// there until the log says that the new one stands.
/// </summary>
/// <remarks>Safe from any thread, but one <see cref="ISnapshotDraft.Complete"/> of a group at a time.</remarks>
internal interface ISnapshotStore
{
    /// <summary>How many snapshots of a group are kept.</summary>
    const int Kept = 2;

    /// <summary>Begins to store a snapshot.</summary>
    /// <param name="group">Whose it is.</param>
    /// <param name="blockBytes">The length of its blocks; the last one may be shorter. 1 or more.</param>
    /// <param name="snapshot">
    /// What it will be, or null if nobody knows yet. Where its bytes are not free, nothing is begun anew. A store may go on with what an earlier process had written of the very same snapshot: see
    /// <see cref="ISnapshotDraft.Resumed"/>.
    /// </param>
    /// <returns>Where its blocks go.</returns>
    /// <exception cref="DiskFullException">There is no space for it. It can be tried again.</exception>
    ISnapshotDraft Begin(GroupId group, int blockBytes, SnapshotInfo? snapshot = null);

    /// <summary>
    /// As <see cref="Begin"/>, for a snapshot that probably differs little from the group's last one. A store may write only the difference, and
    /// then keeps and lists the earlier snapshot as long as this one. The draft throws <see cref="LogDamagedException"/> if that is gone meanwhile.
    /// </summary>
    ISnapshotDraft BeginPatch(GroupId group, int blockBytes, SnapshotInfo? snapshot = null) => Begin(group, blockBytes, snapshot);

    /// <summary>
    /// Drops the snapshots of a group that stand behind a slot: a process that ended before its log named them has left them. If they stayed, the next one saved would push out
    /// the one that the log does name, and a crash before the log names the new one would leave a log whose beginning is nowhere.
    /// </summary>
    /// <remarks>Called whenever a group is opened, before it saves anything. Until then a store may list snapshots that it had dropped before.</remarks>
    /// <param name="group">The group.</param>
    /// <param name="slot">The slot of the snapshot that the log starts behind; <see cref="Slot.None"/> if it starts at slot 1.</param>
    /// <exception cref="IOException">They could not be dropped.</exception>
    void DropBehind(GroupId group, Slot slot);

    /// <summary>What is there of a group, newest slot first. What was not saved to its end is not.</summary>
    /// <param name="group">The group.</param>
    /// <returns>The slots.</returns>
    IReadOnlyList<Slot> List(GroupId group);

    /// <summary>Opens a snapshot for reading.</summary>
    /// <param name="group">The group.</param>
    /// <param name="slot">The snapshot's slot.</param>
    /// <param name="contentHash">The hash of its content.</param>
    /// <returns>The snapshot; null if it is not there.</returns>
    /// <exception cref="LogDamagedException">It is there and damaged, and so much that nothing of it can be read; the message names the file.</exception>
    ISnapshotReader? Find(GroupId group, Slot slot, UInt128 contentHash);
}
