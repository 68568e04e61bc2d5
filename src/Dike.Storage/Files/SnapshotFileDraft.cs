using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// A whole snapshot that is not complete. Where it is <c>known</c> beforehand, its table is written now and then with the blocks that are there,
/// so that the next process can go on. Made by <see cref="SnapshotFiles"/>.
/// </summary>
internal sealed class SnapshotFileDraft(SnapshotFiles store, DraftFile file, GroupId group, int blockBytes, SnapshotInfo? known) : ISnapshotDraft
{
    /// <summary>A crash costs so many blocks at most, unless it tears the table; and they cost one small write more.</summary>
    public const int BlocksPerTable = 32;

    private readonly Dictionary<int, (int Length, ulong Checksum)> _blocks = [];
    private readonly int _placeBytes = BlockFormat.RoundUp(blockBytes);
    private bool _isNameSynced;

    public IReadOnlyList<int> Resumed { get; private set; } = [];

    /// <summary>Goes on with a file. Its blocks are believed until they are read: each was synced before a table named it.</summary>
    public static SnapshotFileDraft Resume(SnapshotFiles store, DraftFile file, SnapshotFooter footer)
    {
        file.IsMade = true;
        var draft = new SnapshotFileDraft(store, file, footer.Group, footer.BlockBytes, footer.Snapshot)
        {
            Resumed = [.. Enumerable.Range(0, footer.Checksums.Length).Where(index => footer.Checksums[index] != 0)],
        };
        foreach (int index in draft.Resumed)
        {
            draft.Note(index, footer.LengthOf(index), footer.Checksums[index]);
        }

        return draft;
    }

    public void Write(int index, ReadOnlySpan<byte> block)
    {
        Invariant.Require(
            !file.IsOver && index >= 0 && block.Length > 0 && block.Length <= blockBytes,
            $"block {index} of {block.Length} bytes, of a draft with {_blocks.Count}");
        file.Write(block, (long)index * _placeBytes);
        bool isNew = !_blocks.ContainsKey(index);
        Note(index, block.Length, XxHash3.HashToUInt64(block));
        if (isNew && known is not null && _blocks.Count % BlocksPerTable == 0)
        {
            PutTable(known);
            if (!_isNameSynced)
            {
                file.SyncName();
                _isNameSynced = true;
            }
        }
    }

    public int Read(int index, Span<byte> into)
    {
        (int length, ulong checksum) = _blocks[index];
        long offset = (long)index * _placeBytes;
        return file.TryRead(into[..length], offset) && XxHash3.HashToUInt64(into[..length]) == checksum ? length : throw file.Differs(offset);
    }

    public void Complete(SnapshotInfo snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        Invariant.Require(!file.IsOver && _blocks.Values.Sum(block => (long)block.Length) == snapshot.Bytes, $"{_blocks.Count} blocks of {snapshot}");
        store.Adopt(file.Path, group, snapshot, PutTable(snapshot));
        file.End();
    }

    public void Dispose() => file.Discard();

    /// <returns>The length of the file.</returns>
    private long PutTable(SnapshotInfo snapshot)
    {
        var footer = SnapshotFooter.Of(group, snapshot, blockBytes, index => _blocks.GetValueOrDefault(index).Checksum);
        long offset = footer.OffsetOf(footer.Checksums.Length);
        byte[] table = footer.ToBytes();
        file.WriteAtOnce(table, offset);
        return offset + table.Length;
    }

    private void Note(int index, int length, ulong checksum)
    {
        file.NoteGrowth(_blocks.ContainsKey(index) ? 0 : BlockFormat.RoundUp(length));
        _blocks[index] = (length, checksum);
    }
}
