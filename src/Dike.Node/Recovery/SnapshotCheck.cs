using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Wire;

namespace Dike.Node.Recovery;

/// <summary>
/// Reads every snapshot that the journal names before the node takes part. A group whose snapshot is damaged could not be opened, and its vote would be missing until somebody noticed; found here,
/// the damage is treated like one of the journal.
/// </summary>
internal static class SnapshotCheck
{
    /// <summary>Not more at once than is soon read: the blocks are read again when the group is opened, then from the system's cache.</summary>
    private const int BlocksAtOnce = 16;

    /// <exception cref="LogDamagedException">A snapshot is missing or damaged.</exception>
    public static void Run(SnapshotFiles store, IReadOnlyDictionary<GroupId, RecoveredState> recovered)
    {
        foreach ((GroupId group, RecoveredState state) in recovered)
        {
            if (state.Snapshot is not { } snapshot)
            {
                continue;
            }

            long bytes = 0;
            int block = 0;
            while (store.ReadBlocks(group, snapshot.Slot, snapshot.ContentHash, block, BlocksAtOnce) is { Count: > 0 } blocks)
            {
                block += blocks.Count;
                bytes += blocks.Sum(one => (long)one.Length);
            }

            if (bytes != snapshot.Bytes)
            {
                string path = store.PathOf(group, snapshot.Slot);
                throw new LogDamagedException(
                    $"The log of group {group} starts behind the snapshot of slot {snapshot.Slot}, of which {bytes} of {snapshot.Bytes} bytes are there. Put its file '{path}' back as it was, or start the node with an empty directory: it comes back as a new member.", path, bytes)
                {
                    IsLoss = true,
                    Affected = [new LostSlots(group, Slot.First, snapshot.Slot)],
                };
            }
        }
    }

    /// <summary>Whether a log starts behind a snapshot of this machine, or behind one that cannot be read: its file may be put back.</summary>
    public static bool MayHaveOneOf(string machine, SnapshotFiles store, IReadOnlyDictionary<GroupId, RecoveredState> recovered) =>
        recovered.Any(group => group.Value.Snapshot is { } snapshot && (MachineOf(store, group.Key, snapshot) ?? machine) == machine);

    private static string? MachineOf(SnapshotFiles store, GroupId group, SnapshotInfo snapshot)
    {
        try
        {
            using ISnapshotReader? found = store.Find(group, snapshot.Slot, snapshot.ContentHash);
            return found is null ? null : SnapshotLoader.MachineOf(SnapshotContent.Of(found));
        }
        catch (Exception error) when (error is LogDamagedException or InvalidFrameException)
        {
            // Said when its group is opened.
            return null;
        }
    }
}
