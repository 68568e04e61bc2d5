using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>A complete snapshot, open for reading. Made by <see cref="SnapshotFiles"/>.</summary>
/// <param name="file">Its file, or its pack.</param>
/// <param name="footer">What it is.</param>
/// <param name="packedAt">Where it begins in a pack, in which blocks are not filled up to pages; null in a file of its own.</param>
internal sealed class SnapshotFileReader(IStorageFile file, SnapshotFooter footer, long? packedAt = null) : ISnapshotReader
{
    public SnapshotFooter Footer => footer;

    public SnapshotInfo Snapshot => footer.Snapshot;

    public int BlockBytes => footer.BlockBytes;

    /// <summary>Null unless it is a patch.</summary>
    public PatchTable? Patch { get; init; }

    /// <summary>The base of a patch, which this reader owns.</summary>
    public SnapshotFileReader? Base { get; init; }

    private string Paths => Base is null ? $"'{file.Path}'" : $"'{file.Path}' or {Base.Paths}";

    public int Read(int index, Span<byte> into)
    {
        Span<byte> block = into[..footer.LengthOf(index)];
        long position = (long)index * footer.BlockBytes;
        if (TryRead(block, position) && XxHash3.HashToUInt64(block) == footer.Checksums[index])
        {
            return block.Length;
        }

        string fault = $"the checksum of block {index} of {footer.Checksums.Length} does not fit (group {footer.Group}, slot {Snapshot.Slot})";
        throw SnapshotFiles.Damaged(file.Path, OffsetOf(position), Base is null ? fault : $"{fault}, whose bytes are in {Paths}");
    }

    /// <inheritdoc cref="ReadStored"/>
    public bool TryRead(Span<byte> into, long position)
    {
        if (Patch is not null)
        {
            return PatchTable.TryRead(Patch.Pieces, into, position, TryReadFile, Base!.TryRead);
        }

        while (!into.IsEmpty)
        {
            int length = (int)Math.Min(into.Length, footer.BlockBytes - (position % footer.BlockBytes));
            if (!TryReadFile(into[..length], OffsetOf(position)))
            {
                return false;
            }

            into = into[length..];
            position += length;
        }

        return true;
    }

    public void Dispose()
    {
        file.Dispose();
        Base?.Dispose();
    }

    private long OffsetOf(long position) =>
        packedAt + position ?? footer.OffsetOf((int)(position / footer.BlockBytes)) + (position % footer.BlockBytes);

    private bool TryReadFile(Span<byte> into, long offset) => file.Read(into, offset) == into.Length;
}
