using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The log entry that carries a part of a change set to the replicas of another build. It is alone in its batch and changes no record,
/// not even by its log time, so every build passes it alike.
/// </summary>
/// <param name="From">The set fits the state of any slot from this one on.</param>
/// <param name="To">The slot whose state the set gives.</param>
/// <param name="Index">The place of the piece in its set, from 0.</param>
/// <param name="IsLast">Whether it ends the set.</param>
/// <param name="Bytes">Its part of the set.</param>
internal sealed record SetPiece(Slot From, Slot To, int Index, bool IsLast, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The entry's kind and the length of its arguments.</summary>
    private const int EntryHeadBytes = sizeof(byte) + sizeof(uint);

    /// <summary>Whether a batch may change records, so that only the group's own build can apply it.</summary>
    public static bool IsWork(EntryBatch batch) => batch.Kind == EntryKind.Commands && !IsIn(batch);

    public static bool IsIn(EntryBatch batch) => BatchCodec.OnlyEntryOf(batch) is [(byte)LogEntryKind.SetPiece, ..];

    /// <summary>The piece in a batch, or null. Its bytes are a slice of the payload.</summary>
    /// <exception cref="InvalidFrameException">The entry is no piece.</exception>
    public static SetPiece? In(EntryBatch batch) =>
        IsIn(batch) ? Decode(batch.Payload[^(BatchCodec.OnlyEntryOf(batch).Length - EntryHeadBytes)..]) : null;

    /// <exception cref="InvalidFrameException">The bytes are no piece.</exception>
    public static SetPiece Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes.Span);
        var piece = new SetPiece(new Slot(reader.Int64()), new Slot(reader.Int64()), reader.Int32(), reader.Bool(), bytes[^reader.Remaining..]);
        return piece.From >= Slot.None && piece.From <= piece.To && piece.Index >= 0
            ? piece
            : throw new InvalidFrameException($"piece {piece.Index} of the changes from slot {piece.From} to {piece.To}");
    }

    public LogEntry ToEntry()
    {
        ReadOnlyMemory<byte> head = Payloads.Encode(writer =>
        {
            writer.Int64(From.Value);
            writer.Int64(To.Value);
            writer.Int32(Index);
            writer.Bool(IsLast);
        });
        return LogEntry.SetPiece((byte[])[.. head.Span, .. Bytes.Span]);
    }
}
