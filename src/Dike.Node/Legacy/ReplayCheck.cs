using System.Buffers;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Legacy;

/// <summary>
/// What the log of a replica had come to when its node was stopped. Another build must come to the same with it: a changed handler would otherwise change the past, and no other replica would
/// object once all have that build, or if there is none.
/// </summary>
/// <param name="Group">The group.</param>
/// <param name="Partition">Its partition, which commands can ask for.</param>
/// <param name="Slot">The last applied slot.</param>
/// <param name="LogTime">The log time there. With another one it is another log, as after a recovery.</param>
/// <param name="Hash">Of the timers and the states of all keys. Not of results: their types may change while no caller waits for one.</param>
internal sealed record ReplayCheck(GroupId Group, int Partition, Slot Slot, long LogTime, UInt128 Hash)
{
    /// <summary>Exports all states of a group.</summary>
    /// <returns>Null if a state cannot be written.</returns>
    public static ReplayCheck? Of(AppliedRing applier)
    {
        var hash = new StateHash();
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        hash.Append(applier.Timers.Count);
        foreach (PendingTimer timer in applier.Timers.All)
        {
            TimerCodec.Write(writer, timer);
            Flush();
        }

        foreach (string key in applier.States.Keys)
        {
            if (!applier.States.TryExportRecord(key, out KeyRecord record, out _))
            {
                return null;
            }

            ReadOnlySpan<byte> state = record.Bytes.Span;
            writer.String(key);
            writer.Int32(state.Length);
            Flush();
            hash.Item(state);
        }

        return new ReplayCheck(applier.Description.Group, applier.Description.Partition, applier.Applied, applier.LogTime, hash.End());

        void Flush()
        {
            hash.Item(output.WrittenSpan);
            output.ResetWrittenCount();
        }
    }

    /// <summary>
    /// Whether a log has all that lies between its snapshot and the slot, and takes none of it back later: the states may or may not have had a command that is skipped behind the slot,
    /// and the new build need not run it as the old one did. No single build applies a log across a change of revision.
    /// </summary>
    public bool CanReplay(RecoveredState log) => log.Log.TakeWhile(batch => batch.Lost is null).Any(batch => batch.First <= Slot && Slot <= batch.Last)
        && !log.Log.Any(batch => batch.First <= Slot && RevisionChange.In(batch) is not null)
        && !log.Log.Any(batch => batch.First > Slot && batch.Lost is null && BatchCodec.SkippedSlot(batch) <= Slot);

    /// <summary>Applies a log through the slot, aside: nothing of it leaves, and no delegate runs.</summary>
    /// <param name="type">The machine of the new build.</param>
    /// <param name="log">A log that <see cref="CanReplay"/>.</param>
    /// <param name="state">What it starts behind, or null.</param>
    /// <param name="cancellationToken">Ends it between two batches.</param>
    /// <returns>Whether that comes to another state. Not if the build lacks a version: its replica says so.</returns>
    /// <exception cref="GroupHaltedException">The build cannot apply the log.</exception>
    public bool Fails(MachineType type, RecoveredState log, RestoredState? state, CancellationToken cancellationToken)
    {
        Invariant.Require(CanReplay(log), $"slot {Slot} of a log through {log.Last}");
        var copy = new AppliedLog(new GroupDescription(Group, type.Contract.Name, Partition, [], ReplicaId.None), type, self: default);
        try
        {
            SnapshotRecovery.Restore(copy, state);
            return Fails(copy, log, cancellationToken);
        }
        finally
        {
            copy.Own.Tables.Release();
        }
    }

    private bool Fails(AppliedLog copy, RecoveredState log, CancellationToken cancellationToken)
    {
        AppliedRing applier = copy.Own;
        EntryBatch[] batches = [.. log.Log.TakeWhile(batch => batch.First <= Slot)];
        foreach (EntryBatch batch in batches)
        {
            if (BatchCodec.SkippedSlot(batch) is { } skipped)
            {
                applier.Skipped.Learn(skipped, batch, applier.Applied);
            }
        }

        foreach (EntryBatch batch in batches.TakeWhile(_ => IsSound()))
        {
            cancellationToken.ThrowIfCancellationRequested();
            copy.Apply(batch, batch.Last < Slot ? batch.Last : Slot, [], new ApplyOutputs());
        }

        return IsSound() && applier.LogTime == LogTime && Of(applier) != this;

        bool IsSound() => applier.Version.StalledReason is null && applier.Skipped.Overdue is null;
    }
}
