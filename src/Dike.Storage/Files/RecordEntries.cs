using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>Reads some of the entries of a record, and of its payloads nothing else: one record may hold a whole log, and is asked for it piece by piece.</summary>
internal static class RecordEntries
{
    /// <summary>Fills <paramref name="into"/> with bytes of the record from <paramref name="offset"/> on; false if they are not there.</summary>
    public delegate bool Source<in T>(T record, int offset, Span<byte> into)
        where T : allows ref struct;

    /// <returns>The batches that begin from <paramref name="first"/> through <paramref name="last"/>, up to one that is damaged; none if the record is, or is another group's.</returns>
    public static List<EntryBatch> Read<T>(T record, int bytes, Source<T> read, GroupId group, Slot first, Slot last)
        where T : allows ref struct
    {
        List<EntryBatch> batches = [];
        Span<byte> front = stackalloc byte[RecordHeader.Bytes];
        if (bytes < front.Length || !read(record, 0, front) || RecordHeader.TryRead(front, out RecordHeader header) is not null || header.Group != group || RecordFormat.Measure(header) != bytes
            || header.OutlineBytes > header.PayloadBytes || header.Batches < 0 || (long)header.Batches * BatchLine.Bytes > header.OutlineBytes)
        {
            return batches;
        }

        byte[] outline = new byte[header.OutlineBytes];
        bool isWhole = read(record, RecordHeader.Bytes, outline) && XxHash3.HashToUInt64(outline) == header.OutlineChecksum;
        long offset = RecordHeader.Bytes + outline.Length;
        for (int index = 0; index < header.Batches && isWhole; index++)
        {
            ReadOnlySpan<byte> line = outline.AsSpan(index * BatchLine.Bytes, BatchLine.Bytes);
            (Slot slot, int length) = BatchLine.Peek(line);
            isWhole = slot <= last && length >= 0 && offset + length <= bytes;
            if (isWhole && slot >= first)
            {
                byte[] payload = new byte[length];
                ReadOnlyMemory<byte> rest = payload;
                if (!read(record, (int)offset, payload) || BatchLine.TryRead(line, ref rest, out EntryBatch? batch) is not null || batch!.Lost is not null)
                {
                    break;
                }

                batches.Add(batch);
            }

            offset += length;
        }

        return batches;
    }
}
