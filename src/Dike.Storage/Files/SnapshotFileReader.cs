using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>A whole snapshot, open for reading. Made by <see cref="SnapshotFiles"/>.</summary>
/// <param name="file">Its file, or its pack.</param>
/// <param name="footer">What it is.</param>
/// <param name="packedAt">Where it begins in a pack, in which blocks are not filled up to pages; null in a file of its own.</param>
internal sealed class SnapshotFileReader(IStorageFile file, SnapshotFooter footer, long? packedAt = null) : ISnapshotReader
{
    public SnapshotFooter Footer => footer;

    public SnapshotInfo Snapshot => footer.Snapshot;

    public int BlockBytes => footer.BlockBytes;

    public int Read(int index, Span<byte> into)
    {
        Span<byte> block = into[..footer.LengthOf(index)];
        long offset = packedAt + ((long)index * footer.BlockBytes) ?? footer.OffsetOf(index);
        return file.Read(block, offset) == block.Length && XxHash3.HashToUInt64(block) == footer.Checksums[index]
            ? block.Length
            : throw SnapshotFiles.Damaged(file.Path, offset, $"the checksum of block {index} of {footer.Checksums.Length} does not fit (group {footer.Group}, slot {Snapshot.Slot})");
    }

    public void Dispose() => file.Dispose();
}
