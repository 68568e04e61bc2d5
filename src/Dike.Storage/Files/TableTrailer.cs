using System.Buffers.Binary;
using System.IO.Hashing;

namespace Dike.Storage.Files;

/// <summary>
/// How files of snapshots end: a table in whole pages, then one page that says what kind of file it is and where the table begins. See docs/internals/formats.md. It is written last, so a file that was
/// not written to its end has none.
/// </summary>
internal static class TableTrailer
{
    public const uint Version = 1;
    private const int PageBytes = BlockFormat.BlockBytes;
    private const int VersionAt = 8;
    private const int LengthAt = 12;
    private const int OffsetAt = 16;
    private const int ChecksumAt = 24;
    private const int OwnChecksumAt = 32;
    private const int Used = 40;

    /// <summary>The table and the last page, as they stand in a file from <paramref name="offset"/> on.</summary>
    public static byte[] ToBytes(ReadOnlySpan<byte> magic, ReadOnlySpan<byte> table, long offset)
    {
        byte[] bytes = new byte[BlockFormat.RoundUp(table.Length) + PageBytes];
        table.CopyTo(bytes);
        Span<byte> page = bytes.AsSpan(bytes.Length - PageBytes);
        magic.CopyTo(page);
        BinaryPrimitives.WriteUInt32LittleEndian(page[VersionAt..], Version);
        BinaryPrimitives.WriteInt32LittleEndian(page[LengthAt..], table.Length);
        BinaryPrimitives.WriteInt64LittleEndian(page[OffsetAt..], offset);
        BinaryPrimitives.WriteUInt64LittleEndian(page[ChecksumAt..], XxHash3.HashToUInt64(bytes.AsSpan(0, bytes.Length - PageBytes)));
        BinaryPrimitives.WriteUInt64LittleEndian(page[OwnChecksumAt..], XxHash3.HashToUInt64(page[..OwnChecksumAt]));
        return bytes;
    }

    /// <summary>Reads the table of a file, and where it begins.</summary>
    /// <exception cref="LogDamagedException">The file is damaged, or of another release.</exception>
    public static ReadOnlySpan<byte> Read(IStorageFile file, ReadOnlySpan<byte> magic, out long offset)
    {
        byte[] page = new byte[PageBytes];
        bool isWhole = file.Length >= PageBytes && file.Length % PageBytes == 0 && file.Read(page, file.Length - PageBytes) == PageBytes;
        if (!isWhole || !page.AsSpan().StartsWith(magic) || page.AsSpan(Used).ContainsAnyExcept((byte)0)
            || XxHash3.HashToUInt64(page.AsSpan(0, OwnChecksumAt)) != BinaryPrimitives.ReadUInt64LittleEndian(page.AsSpan(OwnChecksumAt)))
        {
            throw SnapshotFiles.Damaged(file.Path, 0, "its last page is not the end of a snapshot");
        }

        if (BinaryPrimitives.ReadUInt32LittleEndian(page.AsSpan(VersionAt)) is not Version and uint version)
        {
            throw SnapshotFiles.Damaged(file.Path, 0, $"it has format version {version}, this build reads {Version}", isLoss: false);
        }

        int length = BinaryPrimitives.ReadInt32LittleEndian(page.AsSpan(LengthAt));
        offset = BinaryPrimitives.ReadInt64LittleEndian(page.AsSpan(OffsetAt));
        if (length < 0 || offset < 0 || offset + BlockFormat.RoundUp(length) + PageBytes != file.Length)
        {
            throw SnapshotFiles.Damaged(file.Path, 0, $"its length is {file.Length} bytes, its last page says otherwise");
        }

        byte[] table = new byte[BlockFormat.RoundUp(length)];
        return file.Read(table, offset) == table.Length && XxHash3.HashToUInt64(table) == BinaryPrimitives.ReadUInt64LittleEndian(page.AsSpan(ChecksumAt))
            ? table.AsSpan(0, length)
            : throw SnapshotFiles.Damaged(file.Path, 0, "the checksum of its table of blocks does not fit");
    }
}
