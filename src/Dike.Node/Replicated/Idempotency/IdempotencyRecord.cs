using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The first call under an idempotency key. Snapshots and backups hold the same bytes of it.</summary>
/// <param name="Id">See <see cref="IdempotencyStamp.Id"/>.</param>
/// <param name="Expires">The log time at which it is dropped.</param>
/// <param name="Origin">The id of that call, by which a later entry completes it.</param>
/// <param name="Result">Its result so far.</param>
internal sealed record IdempotencyRecord(UInt128 Id, long Expires, CommandId Origin, StoredResult Result)
{
    /// <summary>About what the objects and index entries of one record take.</summary>
    public const int FixedBytes = 320;

    /// <summary>Its memory on this node. Replicas may differ, so apply must not depend on it.</summary>
    public long Bytes => FixedBytes + Result.Value.Length + (Result.Reply?.Value.Length ?? 0)
        + (sizeof(char) * ((long)Result.Code.Length + Result.Message.Length + (Result.LocalMessage?.Length ?? 0)));

    /// <summary>An abort or a mismatch says nothing about the command itself, so a repeat runs anew.</summary>
    public bool IsKept => Result.Status is CallStatus.Done or CallStatus.Rejected or CallStatus.Failed || Result.IsDeferred;

    /// <exception cref="InvalidFrameException">The rest of the reader is no record.</exception>
    public static IdempotencyRecord Read(ref WireReader reader)
    {
        var record = new IdempotencyRecord(
            new UInt128(reader.UInt64(), reader.UInt64()),
            reader.Int64(),
            new CommandId(reader.Int64(), reader.UInt64(), reader.UInt64()),
            SessionCodec.ReadResult(ref reader));
        reader.End();
        return record is { IsKept: true, Result.Slot: >= 0 } ? record : throw new InvalidFrameException("an idempotency key has no valid result");
    }

    public void Write(WireWriter writer, bool hasMessages)
    {
        writer.UInt64((ulong)(Id >> 64));
        writer.UInt64((ulong)Id);
        writer.Int64(Expires);
        writer.Int64(Origin.SessionStart);
        writer.UInt64(Origin.SessionNonce);
        writer.UInt64(Origin.Sequence);
        SessionCodec.WriteResult(writer, Result, hasMessages);
    }
}
