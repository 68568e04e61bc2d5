using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Ordinals of the log format: never reused.</summary>
internal enum RevisionChangeKind : byte
{
    /// <summary>The group's first revision, or one that extends the last. The state stays as it is.</summary>
    Extend = 1,

    /// <summary>The state of the base slot is migrated. No replica has applied the commands after it, and they are void.</summary>
    Switch = 2,

    /// <summary>The state of the base slot is migrated, and the new code runs the commands after it.</summary>
    Replay = 3,
}

/// <summary>The log entry that names the code of the following slots. It is alone in its batch, so that replicas can look ahead for it.</summary>
/// <param name="Kind">How the state gets there.</param>
/// <param name="Base">The slot whose state is migrated; none for <see cref="RevisionChangeKind.Extend"/>.</param>
/// <param name="To">The new revision.</param>
internal sealed record RevisionChange(RevisionChangeKind Kind, Slot Base, Revision To)
{
    /// <summary>The change in a batch, or null.</summary>
    public static RevisionChange? In(EntryBatch batch) =>
        BatchCodec.OnlyEntryOf(batch) is [(byte)LogEntryKind.Revision, ..]
            ? Decode(BatchCodec.Decode(batch.Payload).Entries[0].Arguments.Span)
            : null;

    /// <exception cref="InvalidFrameException">The bytes are no change.</exception>
    public static RevisionChange Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var change = new RevisionChange((RevisionChangeKind)reader.Byte(), new Slot(reader.Int64()), Revision.Read(ref reader));
        reader.End();
        return Enum.IsDefined(change.Kind) && change.Base >= Slot.None
            ? change
            : throw new InvalidFrameException($"a revision changes by kind {(byte)change.Kind} from slot {change.Base}");
    }

    public LogEntry ToEntry() => LogEntry.Revision(Payloads.Encode(writer =>
    {
        writer.Byte((byte)Kind);
        writer.Int64(Base.Value);
        To.Write(writer);
    }));
}
