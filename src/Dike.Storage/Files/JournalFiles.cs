using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// The journal's directory: finds and checks the segments, makes new ones. A segment is filled with zeros to its full length and synced before it gets its name,
/// because overwriting is much cheaper than growing and a write into it then needs no change of the file's metadata. One that nobody needs any more is used again under the next
/// number: its old blocks name a lower generation. Used by the opener, then by one preparing task at a time.
/// </summary>
internal sealed class JournalFiles
{
    public const string DirectoryName = "journal";
    private const string Suffix = ".segment";
    private const string NewSuffix = ".new";
    private const string DamagedSuffix = ".damaged";

    /// <summary>How much of a new segment is filled with one write. A command's own write may have to wait for it.</summary>
    private const int FillBytes = 256 * 1024;

    /// <summary>What large files leave free, for the documents and whatever else shares the disk: trying it out would take all of it, again and again.</summary>
    public const long SpareBytes = 4 << 20;

    /// <summary>
    /// Files that nobody needs any more wait to be used again while the journal has no more than so many in all. Segments are given up several at a time, and each one that is deleted has to be filled anew:
    /// that would double what is written.
    /// </summary>
    private const int MostFiles = 8;

    /// <summary>On a disk with less free space than this, besides that of a snapshot, only one waits.</summary>
    private const long AmpleBytes = 256 << 20;
    private readonly DataDirectory _directory;
    private readonly StoreIdentity _identity;
    private readonly string _path;
    private JournalManifest _manifest;
    private Segment? _unnoted;
    private long _purgedThrough;

    /// <summary>The numbers of segments that were given up and whose files wait to be used again.</summary>
    private Queue<long> _spares = new();

    private JournalFiles(DataDirectory directory, StoreIdentity identity, JournalManifest manifest, IReadOnlyList<Segment> segments)
    {
        _directory = directory;
        _identity = identity;
        _path = Path.Combine(directory.Location, DirectoryName);
        _manifest = manifest;
        Segments = segments;
        Groups = manifest.Groups;
    }

    /// <summary>Whose records are where. Set by the journal thread; the manifest says it from its next write on.</summary>
    public GroupIndex Groups { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The segments that were there, or made, when the journal was opened; in order.</summary>
    public IReadOnlyList<Segment> Segments { get; }

    /// <summary>The journal's directory.</summary>
    public string Location => _path;

    public ulong JournalId => _manifest.JournalId;

    /// <summary>The number of the first block of the journal that is still there.</summary>
    public long FirstLsn => _manifest.FirstLsn;

    public IFileSystem Files => _directory.Files;

    /// <summary>Finds the journal, or makes one where there is none. Changes nothing before everything that is there has been checked.</summary>
    public static JournalFiles Open(DataDirectory directory, StoreIdentity identity, int segmentBytes)
    {
        string path = Path.Combine(directory.Location, DirectoryName);
        directory.Files.OpenDirectory(path);
        directory.Files.Restrict(path);
        JournalManifest? manifest = JournalManifest.Read(directory);
        long[] numbers = [.. Numbers(directory.Files, path)];
        List<Segment> segments =
            [.. numbers.Where(number => number >= (manifest?.First ?? 0)).Select(number => ReadSegment(directory.Files, SegmentPath(path, number), number, identity))];
        if (manifest is not null)
        {
            CheckComplete(path, segments, manifest);

            // A crash between naming a segment and noting it leaves one more than the manifest knows. It may be in use from now on: its number is taken.
            return new JournalFiles(directory, identity, manifest with { Last = segments[^1].Header.Number }, segments)
            {
                _spares = new Queue<long>(numbers.Where(number => number < manifest.First)),
            };
        }

        // The first segment gets its name before the manifest is written: a crash between the two leaves exactly one segment without a block.
        if (segments.Count > 0 && !(segments.Count == 1 && segments[0].Header.Number == 1 && IsUnwritten(directory.Files, segments[0])))
        {
            throw new LogDamagedException(
                $"The journal '{path}' has segments, but the document '{JournalManifest.DocumentName}' that names them is missing. " +
                "Restore the whole data directory. Nothing was changed.",
                path,
                0)
            {
                IsLoss = true,
            };
        }

        if (segments.Count == 0 && StoreMark.IsSet(directory, StoreMark.Journal))
        {
            throw new LogDamagedException(
                $"The journal '{path}' is gone, and with it the votes of this node. {LogDamagedException.WhatToDo} Nothing was changed.",
                path,
                0)
            {
                IsLoss = true,
            };
        }

        ulong journalId = segments.Count > 0 ? segments[0].Header.JournalId : BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        JournalFiles made = new(directory, identity, new JournalManifest(journalId, First: 1, Last: 1, FirstLsn: 1), segments);
        Segment first = segments.Count > 0 ? segments[0] : made.MakeSegment(1, segmentBytes);

        // Noted apart from the journal's own files: whoever deletes all of those would otherwise get an empty one, which remembers no vote.
        directory.WriteDocument(StoreMark.DocumentName, BitConverter.GetBytes(journalId));
        made._manifest.Write(directory);
        return new JournalFiles(directory, identity, made._manifest, [first]);
    }

    /// <summary>Whom the journal in a directory says it belongs to, for who does not know; null if no segment can tell.</summary>
    public static StoreIdentity? OwnerOf(DataDirectory directory)
    {
        string path = Path.Combine(directory.Location, DirectoryName);
        byte[] block = new byte[BlockFormat.BlockBytes];
        foreach (string name in directory.Files.FileNames(path).Where(name => name.EndsWith(Suffix, StringComparison.Ordinal)).Order(StringComparer.Ordinal))
        {
            using IStorageFile file = directory.Files.Open(Path.Combine(path, name), writable: false);
            if (SegmentHeader.Read(block.AsSpan(0, file.Read(block, 0)), out _) is { } header)
            {
                return header.Owner;
            }
        }

        return null;
    }

    /// <summary>Notes again that there is a journal, if that document is gone or damaged: nobody would miss the journal otherwise if it were deleted, too.</summary>
    public void RestoreMark()
    {
        byte[]? mark = null;
        try
        {
            mark = _directory.ReadDocument(StoreMark.DocumentName);
        }
        catch (LogDamagedException damage) when (damage.IsLoss)
        {
            // What it said is known here.
        }

        if (mark is null)
        {
            _directory.WriteDocument(StoreMark.DocumentName, BitConverter.GetBytes(JournalId));
        }
    }

    /// <summary>Makes the next segment: durable, named, and noted in the manifest when this returns. It may be shorter if one was left over from an attempt that a full disk ended.</summary>
    /// <param name="bytes">Its length.</param>
    /// <param name="rest">Called with the time that each write took, between them: for who leaves the disk to others meanwhile, and leaves space for the next snapshot. Null if the journal cannot
    /// go on without the segment.</param>
    public Segment AddSegment(long bytes, Action<TimeSpan>? rest = null)
    {
        _unnoted ??= MakeSegment(_manifest.Last + 1, bytes, rest);
        Note(_manifest with { Last = _unnoted.Header.Number });
        Segment segment = _unnoted;
        _unnoted = null;
        return segment;
    }

    /// <summary>Gives up the segments before <paramref name="first"/>, whose first block is <paramref name="firstLsn"/>. A few files are kept to be used again, the others deleted with a <paramref name="rest"/> now and then.</summary>
    /// <remarks>One that is <paramref name="damaged"/> is kept under another name, for whoever wants to look.</remarks>
    public void GiveUp(long first, long firstLsn, Action<TimeSpan>? rest = null, string? damaged = null)
    {
        Invariant.Require(first > _manifest.First && first <= _manifest.Last && firstLsn > _manifest.FirstLsn, $"the journal is to start with segment {first}, block {firstLsn}, after {_manifest}");
        long from = _manifest.First;

        // Noted first: a segment that is missing although it is named here is damage.
        Note(_manifest with { First = first, FirstLsn = firstLsn });
        for (long number = from; number < first; number++)
        {
            if (SegmentPath(_path, number) == damaged)
            {
                Files.Rename(damaged, KeptAs(damaged));
            }
            else
            {
                _spares.Enqueue(number);
            }
        }

        long mostSpares = Files.FreeBytes(_path) - _directory.SnapshotReserve < AmpleBytes ? 1 : Math.Max(1, MostFiles - (_manifest.Last - first + 1));
        DeleteSpares(mostSpares, rest);
    }

    /// <summary>From now on, no file that exists is used for another segment.</summary>
    /// <returns>The last segment.</returns>
    public long EndReuse()
    {
        _purgedThrough = _unnoted?.Header.Number ?? _manifest.Last;
        DeleteSpares(0, rest: null);
        return _purgedThrough;
    }

    /// <summary>If the segments up to one that <see cref="EndReuse"/> returned are given up, deletes all that is left of them, durably.</summary>
    public bool TryDeleteThrough(long segment)
    {
        if (_manifest.First <= segment)
        {
            return false;
        }

        DeleteSpares(MostFiles, rest: null);
        foreach (string name in Files.FileNames(_path).Where(name => Path.GetExtension(name) is DamagedSuffix or NewSuffix))
        {
            Files.Delete(Path.Combine(_path, name));
        }

        Files.SyncDirectory(_path);
        return true;
    }

    /// <inheritdoc cref="DataDirectory.MakeRoom"/>
    public void MakeRoom() => _directory.MakeRoom();

    /// <summary>Has the manifest say <see cref="Groups"/> now.</summary>
    public void NoteGroups() => Note(_manifest);

    /// <summary>The name under which a damaged segment is kept.</summary>
    public static string KeptAs(string segment) => segment + DamagedSuffix;

    private void DeleteSpares(long mostSpares, Action<TimeSpan>? rest)
    {
        while (_spares.TryPeek(out long oldest) && (_spares.Count > mostSpares || oldest <= _purgedThrough))
        {
            Files.DeleteSlowly(SegmentPath(_path, _spares.Dequeue()), rest ?? (static _ => { }));
        }
    }

    private void Note(JournalManifest manifest)
    {
        manifest = manifest with { Groups = Groups };
        manifest.Write(_directory);
        _manifest = manifest;
    }

    public static string SegmentPath(string path, long number) =>
        Path.Combine(path, number.ToString("D10", CultureInfo.InvariantCulture) + Suffix);

    private static IEnumerable<long> Numbers(IFileSystem files, string path) =>
        files.FileNames(path)
            .Where(name => name.EndsWith(Suffix, StringComparison.Ordinal))
            .Select(name => long.TryParse(name[..^Suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                ? number
                : throw new LogDamagedException($"'{Path.Combine(path, name)}' is no segment of a journal. Move it away.", Path.Combine(path, name), 0))
            .Order();

    private static Segment ReadSegment(IFileSystem files, string path, long number, StoreIdentity identity)
    {
        using IStorageFile file = files.Open(path, writable: false);
        byte[] block = new byte[BlockFormat.BlockBytes];
        SegmentHeader? header = SegmentHeader.Read(block.AsSpan(0, file.Read(block, 0)), out string? fault);
        if (header is null)
        {
            throw new LogDamagedException($"The journal's file '{path}' cannot be used: {fault}. Nothing was changed.", path, 0) { IsLoss = !SegmentHeader.IsOfAnotherRelease(block) };
        }

        if (header.Owner != identity)
        {
            throw new LogDamagedException(
                $"The journal's file '{path}' belongs to {Describe(header.Owner)}, but this is {Describe(identity)}. " +
                "Give this node its own data directory. Nothing was changed.",
                path,
                0);
        }

        if (header.Number != number)
        {
            throw new LogDamagedException(
                $"The journal's file '{path}' says that it is segment {header.Number}. Undo the renaming. Nothing was changed.", path, 0);
        }

        if (file.Length != header.Bytes || header.Bytes % BlockFormat.BlockBytes != 0)
        {
            throw new LogDamagedException(
                $"The journal's file '{path}' has {file.Length} bytes, expected {header.Bytes}: it was cut or extended. Restore it. Nothing was changed.",
                path,
                file.Length)
            {
                IsLoss = true,
            };
        }

        return new Segment(path, header);
    }

    private static void CheckComplete(string path, List<Segment> segments, JournalManifest manifest)
    {
        foreach (Segment segment in segments)
        {
            if (segment.Header.JournalId != manifest.JournalId)
            {
                throw new LogDamagedException(
                    $"'{segment.Path}' belongs to journal {segment.Header.JournalId:x16}, this data directory has journal {manifest.JournalId:x16}. " +
                    "Restore the whole data directory. Nothing was changed.",
                    segment.Path,
                    0);
            }
        }

        HashSet<long> present = [.. segments.Select(segment => segment.Header.Number)];
        long last = Math.Max(manifest.Last, segments.Count == 0 ? 0 : segments[^1].Header.Number);
        for (long number = manifest.First; number <= last; number++)
        {
            if (!present.Contains(number))
            {
                string missing = SegmentPath(path, number);
                throw new LogDamagedException(
                    $"The journal's file '{missing}' is missing; the journal has segments {manifest.First} to {last}. Restore it. Nothing was changed.",
                    missing,
                    0)
                {
                    IsLoss = true,
                };
            }
        }
    }

    private static bool IsUnwritten(IFileSystem files, Segment segment)
    {
        using IStorageFile file = files.Open(segment.Path, writable: false);
        byte[] bytes = new byte[segment.Header.Bytes - BlockFormat.BlockBytes];
        return file.Read(bytes, BlockFormat.BlockBytes) == bytes.Length && !bytes.AsSpan().ContainsAnyExcept((byte)0);
    }

    private static string Describe(StoreIdentity identity) =>
        $"node '{identity.NodeName}' (cluster {identity.ClusterId}, incarnation {identity.Incarnation:x16})";

    private Segment MakeSegment(long number, long bytes, Action<TimeSpan>? rest = null)
    {
        Invariant.Require(number >= 1 && bytes % BlockFormat.BlockBytes == 0);
        SegmentHeader header = new(_identity, JournalId, number, number, bytes);
        string path = SegmentPath(_path, number);
        Invariant.Require(!Files.Exists(path));
        string beside = path + NewSuffix;
        try
        {
            using (IStorageFile file = TryReuse(beside, bytes) ?? Fill(beside, bytes, rest))
            using (AlignedBuffer first = new(BlockFormat.BlockBytes))
            {
                header.Write(first.Span);
                file.Write(first.Span, 0);
            }

            Files.Rename(beside, path);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            // Half a segment would keep the space from those who need it more.
            Files.Delete(beside);
            throw new DiskFullException($"There is no space for the journal's next file '{path}' of {bytes} bytes: {error.Message}", error);
        }

        try
        {
            Files.SyncDirectory(_path);
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            // Not a full disk that can be waited for: the file has its name, and nobody knows whether a second sync would make that durable.
            throw new IOException($"The name of the journal's file '{path}' could not be synced: {error.Message}", error);
        }

        return new Segment(path, header);
    }

    /// <summary>A file that waits to be used again, under its new name, if it is as long as the new segment; otherwise null.</summary>
    private IStorageFile? TryReuse(string path, long bytes)
    {
        if (!_spares.TryDequeue(out long spare))
        {
            return null;
        }

        Files.Rename(SegmentPath(_path, spare), path);
        IStorageFile file = Files.Open(path, writable: true);
        if (file.Length == bytes)
        {
            return file;
        }

        file.Dispose();
        return null;
    }

    private IStorageFile Fill(string path, long bytes, Action<TimeSpan>? rest)
    {
        // Some file systems say 0 because they do not know. On one that has nothing left, trying takes nothing from anybody.
        long left = rest is null ? 0 : SpareBytes + _directory.SnapshotReserve;
        if (Files.FreeBytes(_path) is > 0 and long free && free < bytes + left)
        {
            throw new DiskFullException($"{free} bytes are free, {left} are left to snapshots and others");
        }

        IStorageFile file = Files.Create(path);
        using AlignedBuffer zeros = new((int)Math.Min(FillBytes, bytes));
        zeros.Span.Clear();
        try
        {
            for (long offset = 0; offset < bytes; offset += zeros.Span.Length)
            {
                long begun = Stopwatch.GetTimestamp();
                file.Write(zeros.Span[..(int)Math.Min(zeros.Span.Length, bytes - offset)], offset);
                rest?.Invoke(Stopwatch.GetElapsedTime(begun));
            }
        }
        catch
        {
            // Windows cannot delete a file that is open for writing, and Unix would not free its space.
            file.Dispose();
            throw;
        }

        return file;
    }
}
