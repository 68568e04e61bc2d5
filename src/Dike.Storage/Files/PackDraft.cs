using System.Diagnostics;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>A pack that is being put together, in memory. Made by <see cref="SnapshotFiles"/>.</summary>
internal sealed class PackDraft : IDisposable
{
    /// <summary>Larger snapshots keep their files: there cannot be many of them, and to copy them would cost more than their names do.</summary>
    public const int LargestSnapshot = 1 << 20;

    /// <summary>A pack takes loose snapshots up to this length, and as much again from older packs. Other snapshots wait while it is written.</summary>
    public const int HalfBytes = 8 << 20;

    private const int WriteBytes = 256 << 10;

    private readonly AlignedBuffer _buffer = new(WriteBytes);
    private readonly List<SnapshotFooter> _footers = [];

    /// <summary>The length of the contents so far.</summary>
    public int Bytes { get; private set; }

    /// <summary>
    /// The packs whose snapshots should go into this one as well: those that are half empty, so that packs take at most about twice what is kept, and small ones no larger than what is
    /// there, so that they stay few and nothing is copied more than a few times.
    /// </summary>
    public IEnumerable<SnapshotPack> Choose(IEnumerable<SnapshotPack> packs)
    {
        long taken = 0;
        foreach (SnapshotPack pack in packs.Where(pack => !pack.IsDamaged).OrderBy(pack => pack.LiveBytes))
        {
            if (taken < HalfBytes && (2 * pack.LiveBytes <= pack.Bytes || pack.LiveBytes <= Math.Min(Bytes + taken, LargestSnapshot)))
            {
                taken += pack.LiveBytes;
                yield return pack;
            }
        }
    }

    /// <summary>False if it is not there, too large or damaged. Damage stays where it is, and is told to whoever needs that snapshot.</summary>
    public bool TryAdd(Func<SnapshotFileReader?> open)
    {
        try
        {
            using SnapshotFileReader? snapshot = open();
            if (snapshot is not { Snapshot.Bytes: <= LargestSnapshot })
            {
                return false;
            }

            Add(snapshot);
            return true;
        }
        catch (LogDamagedException)
        {
            return false;
        }
    }

    /// <summary>Writes it beside, syncs, renames, and syncs the directory.</summary>
    /// <returns>Null if it is empty, or there is no space for it.</returns>
    public SnapshotPack? TrySave(IFileSystem files, string path, Pace pace)
    {
        string directory = Path.GetDirectoryName(path)!;
        if (Bytes == 0 || (files.FreeBytes(directory) is > 0 and long free && free < Bytes + JournalFiles.SpareBytes))
        {
            return null;
        }

        var pack = new SnapshotPack(path, _footers);
        string beside = path + SnapshotFiles.NewSuffix;
        try
        {
            using (IStorageFile file = files.Create(beside))
            {
                Write(file, pack, pace);
            }

            files.Rename(beside, path);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            files.Delete(beside);
            return null;
        }

        files.SyncDirectory(directory);
        return pack;
    }

    public void Dispose() => _buffer.Dispose();

    private void Add(SnapshotFileReader snapshot)
    {
        Invariant.Require(snapshot.Snapshot.Bytes is > 0 and <= LargestSnapshot, $"{snapshot.Snapshot}");
        int end = Bytes;
        Reserve(end + (int)snapshot.Snapshot.Bytes);
        for (int index = 0; index < snapshot.Footer.Checksums.Length; index++)
        {
            end += snapshot.Read(index, _buffer.Span[end..]);
        }

        _footers.Add(snapshot.Footer);
        Bytes = end;
    }

    /// <summary>In pieces, between which the disk is left to others.</summary>
    private void Write(IStorageFile file, SnapshotPack pack, Pace pace)
    {
        Invariant.Require(pack.Bytes == Bytes && Bytes > 0, $"{Bytes} bytes for {_footers.Count} snapshots of {pack.Bytes}");
        byte[] table = pack.TableToBytes();
        int tableAt = BlockFormat.RoundUp(Bytes);
        int length = tableAt + table.Length;
        Reserve(length);
        _buffer.Span[Bytes..tableAt].Clear();
        table.CopyTo(_buffer.Span[tableAt..]);
        for (int offset = 0; offset < length; offset += WriteBytes)
        {
            long begun = Stopwatch.GetTimestamp();
            file.Write(_buffer.Span[offset..Math.Min(length, offset + WriteBytes)], offset);
            pace.Rest(Stopwatch.GetElapsedTime(begun));
        }
    }

    private void Reserve(int bytes)
    {
        if (bytes > _buffer.Span.Length)
        {
            _buffer.Grow(BlockFormat.RoundUp(2 * bytes));
        }
    }
}
