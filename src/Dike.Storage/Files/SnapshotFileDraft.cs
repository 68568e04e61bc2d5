using System.Diagnostics;
using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// The file of a snapshot that is not complete. It is open only during a call: a draft is forgotten where its group halts or its node ends, and must not keep the next process from what is
/// left of it. Where the snapshot is <c>known</c> beforehand, its table is written now and then with the blocks that are there, so that the next process can go on. Made by <see cref="SnapshotFiles"/>.
/// </summary>
internal sealed class SnapshotFileDraft(SnapshotFiles store, IFileSystem files, string path, GroupId group, int blockBytes, SnapshotInfo? known) : ISnapshotDraft
{
    /// <summary>A crash costs so many blocks at most, unless it tears the table; and they cost one small write more.</summary>
    public const int BlocksPerTable = 32;

    private readonly Dictionary<int, (int Length, ulong Checksum)> _blocks = [];
    private readonly Pace _pace = new(store.Rest);
    private readonly int _placeBytes = BlockFormat.RoundUp(blockBytes);
    private (TimeSpan Took, long EndedAt) _lastWrite;
    private long _taken;
    private bool _isMade;
    private bool _isNameSynced;
    private bool _isOver;

    public IReadOnlyList<int> Resumed { get; private set; } = [];

    /// <summary>Goes on with a file. Its blocks are believed until they are read: each was synced before a table named it.</summary>
    public static SnapshotFileDraft Resume(SnapshotFiles store, IFileSystem files, string path, SnapshotFooter footer)
    {
        var draft = new SnapshotFileDraft(store, files, path, footer.Group, footer.BlockBytes, footer.Snapshot)
        {
            _isMade = true,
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
        Invariant.Require(!_isOver && index >= 0 && block.Length > 0 && block.Length <= blockBytes, $"block {index} of {block.Length} bytes, of a draft with {_blocks.Count}");
        RestFromLastWrite();
        long begun = Stopwatch.GetTimestamp();
        Put(block, (long)index * _placeBytes);
        bool isNew = !_blocks.ContainsKey(index);
        Note(index, block.Length, XxHash3.HashToUInt64(block));
        if (isNew && known is not null && _blocks.Count % BlocksPerTable == 0)
        {
            PutTable(known);
            if (!_isNameSynced)
            {
                files.SyncDirectory(Path.GetDirectoryName(path)!);
                _isNameSynced = true;
            }
        }

        _lastWrite = (Stopwatch.GetElapsedTime(begun), Stopwatch.GetTimestamp());
    }

    public int Read(int index, Span<byte> into)
    {
        (int length, ulong checksum) = _blocks[index];
        long offset = (long)index * _placeBytes;
        int read;
        try
        {
            using IStorageFile file = files.Open(path, writable: false);
            read = file.Read(into[..length], offset);
        }
        catch (IOException error)
        {
            // The caller reads while it loads a state, where any other exception is the machine's fault and halts the group.
            throw new LogDamagedException($"The disk cannot read '{path}' at offset {offset}: {error.Message}", path, offset, error);
        }

        return read == length && XxHash3.HashToUInt64(into[..length]) == checksum
            ? length
            : throw new LogDamagedException($"The disk does not give back what was written to '{path}' at offset {offset}.", path, offset);
    }

    public void Complete(SnapshotInfo snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        Invariant.Require(!_isOver && _blocks.Values.Sum(block => (long)block.Length) == snapshot.Bytes, $"{_blocks.Count} blocks of {snapshot}");
        store.Adopt(path, group, snapshot, PutTable(snapshot));
        End();
    }

    public void Dispose()
    {
        if (_isOver)
        {
            return;
        }

        End();
        try
        {
            files.Delete(path);
        }
        catch (IOException)
        {
            // The next opening deletes it. Whoever gives up a draft does so because something else has failed, and that is what is to be heard of.
        }
    }

    /// <summary>Leaves the disk to others for as long as the last write has used it. Whatever time went by since then counts.</summary>
    private void RestFromLastWrite()
    {
        TimeSpan owed = _lastWrite.Took - Stopwatch.GetElapsedTime(_lastWrite.EndedAt);
        if (owed > TimeSpan.Zero)
        {
            _pace.Rest(owed);
        }
    }

    /// <returns>The length of the file.</returns>
    private long PutTable(SnapshotInfo snapshot)
    {
        // A single block may be much shorter than announced, and takes no more place than it needs.
        int count = (int)((snapshot.Bytes + blockBytes - 1) / blockBytes);
        var footer = new SnapshotFooter(group, snapshot, (int)Math.Min(blockBytes, snapshot.Bytes), [.. Enumerable.Range(0, count).Select(index => _blocks.GetValueOrDefault(index).Checksum)]);
        byte[] table = footer.ToBytes();
        Put(table, footer.OffsetOf(count));
        return footer.OffsetOf(count) + table.Length;
    }

    private void Put(ReadOnlySpan<byte> bytes, long offset)
    {
        using AlignedBuffer place = new(BlockFormat.RoundUp(bytes.Length));
        bytes.CopyTo(place.Span);
        place.Span[bytes.Length..].Clear();
        store.RequireSpace(group, place.Span.Length);
        try
        {
            using IStorageFile file = _isMade ? files.Open(path, writable: true) : files.Create(path);
            file.Write(place.Span, offset);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            throw store.NoSpace(group, error.Message, error);
        }

        _isMade = true;
    }

    private void Note(int index, int length, ulong checksum)
    {
        SetTaken(_taken + (_blocks.ContainsKey(index) ? 0 : BlockFormat.RoundUp(length)));
        _blocks[index] = (length, checksum);
    }

    private void End()
    {
        SetTaken(0);
        _isOver = true;
    }

    private void SetTaken(long bytes)
    {
        store.NoteDraft(bytes - _taken);
        _taken = bytes;
    }
}
