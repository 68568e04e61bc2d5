using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>How a replica starts from its own snapshot. Without it nothing can be applied: what lies before it is gone from the log, and a state that leaves it out would be wrong.</summary>
internal static class SnapshotRecovery
{
    private const string Remedy =
        "Put its file back as it was. Otherwise remove this member from the group, or start the node with an empty directory, so that it comes back as a new one from the others' snapshot.";

    /// <summary>Builds the state that the recovered log starts behind.</summary>
    /// <returns>Null if the log starts at slot 1.</returns>
    /// <exception cref="GroupHaltedException">The snapshot is not there or cannot be used.</exception>
    public static RestoredState? Load(ISnapshotStore store, GroupId group, SnapshotInfo? recovered, MachineType type)
    {
        if (recovered is null)
        {
            return null;
        }

        using ISnapshotReader? found = store.Find(group, recovered.Slot, recovered.ContentHash);
        if (found is null || found.Snapshot != recovered)
        {
            string there = found is null ? "" : $" What is there is {found.Snapshot}.";
            throw new GroupHaltedException(recovered.Slot + 1, $"the log of group {group} starts behind the snapshot of slot {recovered}, which the node's store has not got.{there} {Remedy}");
        }

        try
        {
            return SnapshotLoader.Load(SnapshotContent.Of(found), group.Value, type);
        }
        catch (InvalidFrameException exception)
        {
            throw new GroupHaltedException(recovered.Slot + 1, $"the snapshot of slot {recovered} of group {group} cannot be used: {exception.Message}. {Remedy}", exception);
        }
    }

    /// <summary>Has a new replica go on from that state.</summary>
    public static void Restore(AppliedLog log, RestoredState? state)
    {
        if (state is not null)
        {
            log.Restore(state);

            // A replica that was found to be wrong only after it had saved this, and died before it heard of it, must hear of it now.
            log.Passed.Add(new Checkpoint(state.Slot, state.Chain, state.Tables.Revision.Refusal is null ? state.Hash : null));
        }
    }
}
