using Dike.Wire;

namespace Dike.Backup;

/// <summary>A piece of one item of one partition. A page is a sequence of chunks, so partitions can interleave and items can span pages.</summary>
internal readonly record struct BackupChunk(int Group, bool EndsItem, ReadOnlyMemory<byte> Bytes)
{
    public const int HeaderBytes = sizeof(int) + sizeof(bool) + sizeof(uint);

    /// <exception cref="InvalidFrameException">The page is invalid.</exception>
    public static IEnumerable<BackupChunk> AllOf(ReadOnlyMemory<byte> page)
    {
        while (!page.IsEmpty)
        {
            var reader = new WireReader(page.Span);
            var chunk = new BackupChunk(reader.Int32(), reader.Bool(), page.Slice(HeaderBytes, reader.Count(1)));
            page = page[(HeaderBytes + chunk.Bytes.Length)..];
            yield return chunk;
        }
    }

    public static void Write(WireWriter writer, int group, bool endsItem, ReadOnlySpan<byte> bytes)
    {
        writer.Int32(group);
        writer.Bool(endsItem);
        writer.Bytes(bytes);
    }
}
