using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The first call under an idempotency key. Snapshots and backups hold the same bytes of it.</summary>
/// <param name="Id">See <see cref="IdempotencyStamp.Id"/>.</param>
/// <param name="Expires">The log time at which it is dropped.</param>
/// <param name="Origin">The id of that call, by which a later entry completes it.</param>
/// <param name="Result">Its result so far.</param>
internal sealed record IdempotencyRecord(UInt128 Id, long Expires, CommandId Origin, StoredResult Result)
{
    /// <summary>An abort or a mismatch says nothing about the command itself, so a repeat runs anew.</summary>
    public bool IsKept => Result.Status is CallStatus.Done or CallStatus.Rejected or CallStatus.Failed || Result.IsDeferred;

    /// <exception cref="InvalidFrameException">The rest of the reader is no record.</exception>
    public static IdempotencyRecord Read(ref WireReader reader) =>
        ReadCall(new UInt128(reader.UInt64(), reader.UInt64()), reader.Int64(), ref reader);

    /// <summary>Reads what <see cref="WriteCall"/> wrote.</summary>
    public static IdempotencyRecord ReadCall(UInt128 id, long expires, ref WireReader reader)
    {
        var record = new IdempotencyRecord(
            id,
            expires,
            new CommandId(reader.Int64(), reader.UInt64(), reader.UInt64()),
            ResultCodec.Read(ref reader));
        reader.End();
        return record is { IsKept: true, Result.Slot: >= 0 } ? record : throw new InvalidFrameException("an idempotency key has no valid result");
    }

    public void Write(WireWriter writer, bool hasMessages)
    {
        writer.UInt64((ulong)(Id >> 64));
        writer.UInt64((ulong)Id);
        writer.Int64(Expires);
        WriteCall(writer, hasMessages);
    }

    /// <summary>Writes the origin and the result.</summary>
    public void WriteCall(WireWriter writer, bool hasMessages)
    {
        writer.Int64(Origin.SessionStart);
        writer.UInt64(Origin.SessionNonce);
        writer.UInt64(Origin.Sequence);
        ResultCodec.Write(writer, Result, hasMessages);
    }
}
