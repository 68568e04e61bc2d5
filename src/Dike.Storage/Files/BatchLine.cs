using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// One batch of entries in the outline of a record: first slot (8), number of slots (4), length of the payload (4), kind (1), zeros (7), checksum of the payload (8). The payloads follow behind the
/// outline, so one that is damaged takes nothing else with it. Called by <see cref="RecordFormat"/>.
/// </summary>
internal static class BatchLine
{
    public const int Bytes = 32;
    private const int CountAt = 8;
    private const int LengthAt = 12;
    private const int KindAt = 16;
    private const int ChecksumAt = 24;

    public static void Write(Span<byte> into, EntryBatch batch)
    {
        // In whole words, as in RecordHeader.Write.
        BinaryPrimitives.WriteInt64LittleEndian(into, batch.First.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(into[CountAt..], RecordHeader.Word((uint)batch.Count, (uint)(batch.Lost?.Bytes ?? batch.Payload.Length)));
        BinaryPrimitives.WriteUInt64LittleEndian(into[KindAt..], (byte)batch.Kind);
        BinaryPrimitives.WriteUInt64LittleEndian(into[ChecksumAt..], batch.Lost?.Checksum ?? XxHash3.HashToUInt64(batch.Payload.Span));
    }

    /// <summary>The first slot of a batch, and the length of its payload.</summary>
    public static (Slot First, int Bytes) Peek(ReadOnlySpan<byte> line) => (new Slot(BinaryPrimitives.ReadInt64LittleEndian(line)), BinaryPrimitives.ReadInt32LittleEndian(line[LengthAt..]));

    /// <summary>Reads a batch, and takes its payload from the front of <paramref name="payloads"/>. Where that is damaged, the batch comes without it.</summary>
    /// <param name="line">Its line.</param>
    /// <param name="payloads">The payloads from its own on.</param>
    /// <param name="batch">The batch; null if there is none.</param>
    /// <returns>Null, or why there is none.</returns>
    public static string? TryRead(ReadOnlySpan<byte> line, ref ReadOnlyMemory<byte> payloads, out EntryBatch? batch)
    {
        batch = null;
        (Slot first, int length) = Peek(line);
        if (length < 0 || length > payloads.Length)
        {
            return "is longer than its record";
        }

        var kind = (EntryKind)line[KindAt];
        if (!Enum.IsDefined(kind))
        {
            return $"has the unknown kind {line[KindAt]}";
        }

        ReadOnlyMemory<byte> payload = payloads[..length];
        payloads = payloads[length..];
        int count = BinaryPrimitives.ReadInt32LittleEndian(line[CountAt..]);
        ulong checksum = BinaryPrimitives.ReadUInt64LittleEndian(line[ChecksumAt..]);
        if (XxHash3.HashToUInt64(payload.Span) == checksum)
        {
            batch = new EntryBatch(first, count, kind, payload);
            return null;
        }

        batch = new EntryBatch(first, count, kind, default) { Lost = new LostPayload(length, checksum) };
        return null;
    }
}
