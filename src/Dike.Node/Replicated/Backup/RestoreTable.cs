using System.Buffers;
using System.Buffers.Binary;
using Dike.Backup;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How far a group has loaded a backup. Replicated state, changed only while an entry is applied.</summary>
internal sealed class RestoreTable
{
    public const string ClosedReason = "its ring is being restored from a backup; if 'dike backup restore' was interrupted, run it again";

    // The beginning of an item whose end is in a later entry.
    private ArrayBufferWriter<byte> _partial = new();
    private long _offset;
    private string _failure = "";

    /// <summary>The backup; 0 if the group was never restored.</summary>
    public ulong Id { get; private set; }

    /// <summary>Whether commands, queries and timers must not run.</summary>
    public bool IsClosed { get; private set; }

    public static RestoreTable Read(ref WireReader reader)
    {
        var table = new RestoreTable
        {
            Id = reader.UInt64(),
            IsClosed = reader.Bool(),
            _offset = reader.Int64(),
            _failure = reader.String(int.MaxValue),
        };
        table._partial.Write(reader.Bytes(int.MaxValue));
        return table;
    }

    public void Write(WireWriter writer)
    {
        writer.UInt64(Id);
        writer.Bool(IsClosed);
        writer.Int64(_offset);
        writer.String(_failure);
        writer.Bytes(_partial.WrittenSpan);
    }

    public RestoreStatus StatusOf(AppliedRing applier) => new(Id, IsClosed, HasData(applier), _offset, _failure);

    /// <summary>Whether a step is the next one. Any other changes nothing, so each may be decided twice or late.</summary>
    public bool Accepts(RestoreStep step, AppliedRing applier) => step.Action == BackupAction.Close
        ? step.Id != Id && !IsClosed && !HasData(applier)
        : step.Id == Id && IsClosed && _failure.Length == 0 && _offset == (step.Action == BackupAction.Cancel ? 0 : step.Offset);

    /// <returns>The outcome, for the result chain.</returns>
    public long Apply(RestoreStep step, AppliedRing applier, Slot slot)
    {
        if (!Accepts(step, applier))
        {
            return 0;
        }

        // A restore replaces the head of the events, which no change set can follow.
        applier.Tables.Tracker?.Dispose();
        try
        {
            switch (step.Action)
            {
                case BackupAction.Close:
                    (Id, IsClosed, _offset) = (step.Id, true, 0);
                    applier.Events.ForgetStarts();
                    applier.Tables.ClaimedRules.Clear();
                    break;
                case BackupAction.Load:
                    Load(step.Payload.Span, applier, slot);
                    break;
                case BackupAction.Open:
                    Open(step.Summary!, applier);
                    break;
                default:
                    (Id, IsClosed) = (0, false);
                    break;
            }

            return (long)step.Action;
        }
        catch (InvalidFrameException error)
        {
            _failure = error.Message;
            return -1;
        }
    }

    private static bool HasData(AppliedRing applier) =>
        applier.States.Count > 0 || applier.Timers.Count > 0 || applier.Outbox.Count > 0 || !applier.Transactions.IsIdle
        || applier.Events.Retained.Count > 0;

    private static void Import(ReadOnlySpan<byte> item, AppliedRing applier, Slot slot)
    {
        var reader = new WireReader(item);
        (var kind, string key) = ((BackupItemKind)reader.Byte(), reader.String(KeyRing.MaxKeyBytes));
        foreach (RecordKind records in RecordTable.Kinds)
        {
            if (records.Restores(kind) && records.Restore(applier.Tables, key, ref reader, item, slot))
            {
                return;
            }
        }

        throw new InvalidFrameException($"key '{ErrorText.ShortKey(key)}' is repeated, or its item is of an unknown kind");
    }

    private void Load(ReadOnlySpan<byte> bytes, AppliedRing applier, Slot slot)
    {
        _offset += bytes.Length;
        _partial.Write(bytes);
        ReadOnlySpan<byte> rest = _partial.WrittenSpan;
        while (BinaryPrimitives.TryReadUInt32LittleEndian(rest, out uint length) && length <= rest.Length - sizeof(uint))
        {
            Import(rest.Slice(sizeof(uint), (int)length), applier, slot);
            rest = rest[(sizeof(uint) + (int)length)..];
        }

        if (rest.Length < _partial.WrittenCount)
        {
            _partial = new ArrayBufferWriter<byte>();
            _partial.Write(rest);
        }
    }

    private void Open(PartitionSummary summary, AppliedRing applier)
    {
        if (_partial.WrittenCount > 0 || applier.States.Count != summary.Keys || applier.Timers.Count != summary.Timers)
        {
            throw new InvalidFrameException("the loaded keys and timers are not those that the manifest announces");
        }

        // Sessions are not restored, so a retry from the old cluster must not run a second time. Indexes in the state must stay unique.
        applier.Sessions.RaiseHorizon(summary.Horizon);
        applier.States.IndexOffset = Math.Max(applier.States.IndexOffset, summary.Index);
        IsClosed = false;
    }
}
