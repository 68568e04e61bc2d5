using System.Buffers;
using System.Buffers.Binary;
using Dike.Backup;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Loads a backup into a group's tables, one <see cref="RestoreStep"/> at a time.</summary>
internal static class RestoreRules
{
    public static RestoreStatus StatusOf(RecordTable tables) =>
        new(tables.Restore.Id, tables.Restore.IsClosed, HasData(tables), tables.Restore.Offset, tables.Restore.Failure);

    /// <summary>Whether a step is the next one. Any other changes nothing, so each may be decided twice or late.</summary>
    public static bool Accepts(RestoreStep step, RecordTable tables)
    {
        RestoreTable restore = tables.Restore;
        if (step.Action == BackupAction.Close)
        {
            return step.Id != restore.Id && !restore.IsClosed && !HasData(tables);
        }

        long offset = step.Action == BackupAction.Cancel ? 0 : step.Offset;
        return step.Id == restore.Id && restore.IsClosed && restore.Failure.Length == 0 && restore.Offset == offset;
    }

    /// <returns>The outcome, for the result chain.</returns>
    public static long Apply(RestoreStep step, RecordTable tables, Slot slot)
    {
        if (!Accepts(step, tables))
        {
            return 0;
        }

        // A restore replaces the head of the events, which no change set can follow.
        tables.Tracker?.Dispose();
        RestoreTable restore = tables.Restore;
        try
        {
            switch (step.Action)
            {
                case BackupAction.Close:
                    (restore.Id, restore.IsClosed, restore.Offset) = (step.Id, true, 0);
                    tables.Events.ForgetStarts();
                    tables.ClaimedRules.Clear();
                    break;
                case BackupAction.Load:
                    Load(step.Payload.Span, tables, slot);
                    break;
                case BackupAction.Open:
                    Open(step.Summary!, tables);
                    break;
                default:
                    (restore.Id, restore.IsClosed) = (0, false);
                    break;
            }

            return (long)step.Action;
        }
        catch (InvalidFrameException error)
        {
            restore.Failure = error.Message;
            return -1;
        }
    }

    private static bool HasData(RecordTable tables) =>
        tables.States.Count > 0 || tables.Timers.Count > 0 || tables.Outbox.Count > 0 || !tables.Transactions.IsIdle
        || tables.Events.Retained.Count > 0;

    private static void Import(ReadOnlySpan<byte> item, RecordTable tables, Slot slot)
    {
        var reader = new WireReader(item);
        (var kind, string key) = ((BackupItemKind)reader.Byte(), reader.String(KeyRing.MaxKeyBytes));
        foreach (RecordKind records in RecordKinds.All)
        {
            if (records.Restores(kind) && records.Restore(tables, key, ref reader, item, slot))
            {
                return;
            }
        }

        throw new InvalidFrameException($"key '{ErrorText.ShortKey(key)}' is repeated, or its item is of an unknown kind");
    }

    private static void Load(ReadOnlySpan<byte> bytes, RecordTable tables, Slot slot)
    {
        RestoreTable restore = tables.Restore;
        restore.Offset += bytes.Length;
        restore.Partial.Write(bytes);
        ReadOnlySpan<byte> rest = restore.Partial.WrittenSpan;
        while (BinaryPrimitives.TryReadUInt32LittleEndian(rest, out uint length) && length <= rest.Length - sizeof(uint))
        {
            Import(rest.Slice(sizeof(uint), (int)length), tables, slot);
            rest = rest[(sizeof(uint) + (int)length)..];
        }

        if (rest.Length < restore.Partial.WrittenCount)
        {
            restore.Partial = new ArrayBufferWriter<byte>();
            restore.Partial.Write(rest);
        }
    }

    private static void Open(PartitionSummary summary, RecordTable tables)
    {
        if (tables.Restore.Partial.WrittenCount > 0 || tables.States.Count != summary.Keys || tables.Timers.Count != summary.Timers)
        {
            throw new InvalidFrameException("the loaded keys and timers are not those that the manifest announces");
        }

        // Sessions are not restored, so a retry from the old cluster must not run a second time. Indexes in the state must stay unique.
        tables.Sessions.RaiseHorizon(summary.Horizon);
        tables.States.IndexOffset = Math.Max(tables.States.IndexOffset, summary.Index);
        tables.Restore.IsClosed = false;
    }
}
