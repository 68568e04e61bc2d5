using System.Collections.Immutable;
using System.Globalization;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// Reads a whole data directory as a start does, and notes what is there instead of going on with it. It has no rules of its own: <see cref="JournalFiles"/>,
/// <see cref="JournalRecovery"/>, <see cref="LogReplay"/> and <see cref="SnapshotFiles"/> judge, and what they refuse is a damage. Used by the command line.
/// </summary>
internal sealed class JournalSurvey
{
    private const int SnapshotBlocksAtOnce = 64;
    private static readonly StoreIdentity Nobody = new(Guid.Empty, string.Empty, 0);
    private readonly DataDirectory _directory;
    private readonly SnapshotFiles _snapshots;
    private readonly SurveyOptions _options;
    private readonly List<Damage> _damages = [];
    private readonly SortedDictionary<long, SegmentSurvey> _segments = [];
    private readonly SortedDictionary<int, SurveyedGroup> _groups = [];
    private readonly Queue<ListedRecord> _records = [];
    private readonly Queue<ListedBatch> _batches = [];
    private string? _keptBy;
    private long _recordsFound;
    private long _batchesFound;
    private Segment? _segment;
    private long _batchOffset;
    private long _position;

    private JournalSurvey(DataDirectory directory, SurveyOptions options)
    {
        _directory = directory;
        _snapshots = SnapshotFiles.Open(directory);
        _options = options;
    }

    /// <summary>Reads everything.</summary>
    /// <param name="directory">The directory, opened to read.</param>
    /// <param name="owner">The node that it belongs to; null if that is not known, then the journal's own word counts.</param>
    /// <param name="options">What to read and to list.</param>
    public static DirectorySurvey Run(DataDirectory directory, StoreIdentity? owner, SurveyOptions options)
    {
        var survey = new JournalSurvey(directory, options);
        ImmutableArray<DocumentSurvey> documents = [.. directory.DocumentNames().Select(survey.ReadDocument)];
        StoreIdentity? named = owner ?? survey.Try(directory.Location, () => JournalFiles.OwnerOf(directory));
        string? holder = survey.Try(directory.Location, () => StoreMark.HolderOf(directory));
        survey._keptBy = holder == StoreMark.Journal ? null : holder;
        JournalFiles? files = survey._keptBy is null ? survey.Open(named ?? Nobody) : null;
        options.OnTotal(survey.BytesToRead(files));
        JournalEnd? end = files is null ? null : survey.Recover(files);
        survey._damages.AddRange(survey._groups.Values.Select(group => group.Damage).OfType<Damage>());
        ImmutableArray<GroupSurvey> groups = [.. survey._groups.Values.Select(group => group.ToSurvey())];
        ImmutableArray<SnapshotSurvey> snapshots = [.. survey.ReadSnapshots()];
        survey.RequireSnapshots(snapshots);
        return new DirectorySurvey
        {
            Directory = directory.Location,
            Node = named?.NodeName,
            ClusterId = named?.ClusterId,
            Incarnation = named is null ? null : Hex(named.Incarnation),
            JournalId = files is null ? null : Hex(files.JournalId),
            KeptBy = survey._keptBy,
            Documents = documents,
            Segments = [.. survey._segments.Values],
            Groups = groups,
            Snapshots = snapshots,
            End = end,
            Damages = [.. survey._damages],
            RecordsFound = survey._recordsFound,
            Records = [.. survey._records],
            BatchesFound = survey._batchesFound,
            Batches = [.. survey._batches],
        };
    }

    private static string Hex(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);

    private static string NameOf<T>(T kind)
        where T : struct, Enum => kind.ToString().ToLowerInvariant();

    private static (long? First, long? Last) SlotsOf(in RecordHeader header) =>
        header.Last < header.First ? (null, null) : (header.First.Value, header.Last.Value);

    private static Damage DamageOf(LogDamagedException error, bool stopsStart)
    {
        ImmutableArray<AffectedSlots> affected = [.. error.Affected.Select(lost => new AffectedSlots(lost.Group.Value, lost.IsEmpty ? null : lost.First.Value, lost.IsEmpty ? null : lost.Last.Value))];
        return new Damage(error.Message, error.Path, error.Offset, error.Lsn == 0 ? null : error.Lsn, affected, stopsStart);
    }

    private static void Enqueue<T>(Queue<T> queue, T item, int most)
    {
        if (queue.Count == most)
        {
            queue.Dequeue();
        }

        queue.Enqueue(item);
    }

    private DocumentSurvey ReadDocument(string name) => new(name, Try(_directory.DocumentPath(name), () => _directory.ReadDocument(name))?.Length);

    /// <summary>Opens the journal as a node does. Where that would make one, there is none.</summary>
    private JournalFiles? Open(StoreIdentity owner)
    {
        try
        {
            JournalFiles? files = Try(_directory.Location, () => JournalFiles.Open(_directory, owner, new WriteAheadLogOptions().SegmentBytes));
            foreach (Segment segment in files?.Segments ?? [])
            {
                _segments.Add(segment.Header.Number, new SegmentSurvey(segment.Header.Number, segment.Header.Generation, segment.Header.Bytes, segment.Blocks - 1));
            }

            return files;
        }
        catch (ChangeRefusedException)
        {
            return null;
        }
    }

    private long BytesToRead(JournalFiles? files)
    {
        long bytes = files?.Segments.Sum(segment => segment.Header.Bytes) ?? 0;
        foreach ((GroupId group, Slot slot) in _options.ReadsSnapshots ? _snapshots.ListAll() : [])
        {
            using IStorageFile file = _directory.Files.Open(_snapshots.PathOf(group, slot), writable: false);
            bytes += file.Length;
        }

        return bytes;
    }

    private JournalEnd? Recover(JournalFiles files)
    {
        RecoveredJournal? end = Try(files.Location, () => JournalRecovery.Run(files, OnRecord, OnBatch));
        return end is null
            ? null
            : new JournalEnd(files.Segments[end.Segment].Path, (long)end.Block * BlockFormat.BlockBytes, end.NextLsn, end.CutBlocks, end.Records, end.LastPosition);
    }

    private void OnBatch(Segment segment, int block, BlockHeader last)
    {
        long first = last.Lsn - last.Count + 1;
        SegmentSurvey known = _segments[segment.Header.Number];
        _segments[segment.Header.Number] = known with
        {
            UsedBlocks = known.UsedBlocks + last.Count,
            FirstLsn = known.FirstLsn ?? first,
            LastLsn = last.Lsn,
            FirstRun = known.FirstRun ?? last.Run,
            LastRun = last.Run,
            Watermark = last.SyncedLsn,
        };
        _segment = segment;
        _batchOffset = (long)block * BlockFormat.BlockBytes;
        _position = last.Position - last.Records;
        if (_options.Segment == segment.Header.Number)
        {
            _batchesFound++;
            Enqueue(
                _batches,
                new ListedBatch(_batchOffset, NameOf(last.Kind), last.Run, first, last.Lsn, last.SyncedLsn, last.Records, last.Position),
                _options.MaxListed);
        }
    }

    private void OnRecord(LogRecord record)
    {
        Invariant.Require(_segment is not null, $"a record of group {record.Group} without a batch");
        _position++;
        RecordHeader header = RecordFormat.HeaderOf(record);
        if (!_groups.TryGetValue(record.Group.Value, out SurveyedGroup? group))
        {
            _groups.Add(record.Group.Value, group = new SurveyedGroup(record.Group.Value));
        }

        Damage? lost = record.Damage is { } damage ? DamageOf(damage, stopsStart: false) with { IsRepairable = true } : null;
        group.Add(NameOf(header.Kind), header.PayloadBytes, record.Write, lost, conflict =>
        {
            (long? first, long? last) = SlotsOf(header);
            return new Damage($"Group {record.Group}: {conflict}", _segment.Path, _batchOffset, null, [new AffectedSlots(record.Group.Value, first, last)], StopsStart: true);
        });
        if (_options.Group == record.Group.Value && (_options.Segment ?? _segment.Header.Number) == _segment.Header.Number)
        {
            (long? first, long? last) = SlotsOf(header);
            _recordsFound++;
            Enqueue(
                _records,
                new ListedRecord(
                    _position,
                    _segment.Header.Number,
                    NameOf(header.Kind),
                    header.Configuration.Value,
                    header.Ballot == Ballot.None ? null : header.Ballot.ToString(),
                    first,
                    last,
                    header.PayloadBytes),
                _options.MaxListed);
        }
    }

    private IEnumerable<SnapshotSurvey> ReadSnapshots()
    {
        // Whether a start needs one shows in the snapshots that are missing. Without the log nobody knows: then any may be needed.
        bool mayBeNeeded = _keptBy is not null;
        _damages.AddRange(_snapshots.DamagedPacks.Select(damage => DamageOf(damage, mayBeNeeded)));
        foreach ((GroupId group, Slot slot) in _snapshots.ListAll())
        {
            bool isNeeded = _groups.TryGetValue(group.Value, out SurveyedGroup? known) && known.Snapshot?.Slot == slot;
            SnapshotInfo? info = Try(_snapshots.PathOf(group, slot), () => ReadSnapshot(group, slot), isNeeded || mayBeNeeded);
            IEnumerable<MemberSurvey> members = info?.Members.Select(member => new MemberSurvey(member.Id.Value, member.Priority, member.Node, Hex(member.Incarnation))) ?? [];
            yield return new SnapshotSurvey(group.Value, slot.Value, info?.Bytes, [.. members], isNeeded);
            if (isNeeded && info is not null && info != known!.Snapshot)
            {
                AddMissing(group.Value, known.Snapshot!, $" What is there is {info}.");
            }
        }
    }

    private SnapshotInfo ReadSnapshot(GroupId group, Slot slot)
    {
        SnapshotInfo info = _snapshots.Describe(group, slot);
        int block = 0;
        while (_options.ReadsSnapshots && _snapshots.ReadBlocks(group, slot, info.ContentHash, block, SnapshotBlocksAtOnce) is { Count: > 0 } read)
        {
            block += read.Count;
        }

        return info;
    }

    private void RequireSnapshots(ImmutableArray<SnapshotSurvey> there)
    {
        HashSet<int> found = [.. there.Where(one => one.IsNeeded).Select(one => one.Group)];
        foreach ((int group, SurveyedGroup known) in _groups)
        {
            if (known.Snapshot is { } needed && !found.Contains(group))
            {
                AddMissing(group, needed, string.Empty);
            }
        }
    }

    private void AddMissing(int group, SnapshotInfo needed, string there) =>
        _damages.Add(new Damage(
            $"The log of group {group} starts behind the snapshot of slot {needed}, which is not there.{there} Put its file back as it was.",
            _snapshots.PathOf(new GroupId(group), needed.Slot),
            0,
            null,
            [new AffectedSlots(group, 1, needed.Slot.Value)],
            StopsStart: true));

    /// <summary>Reads something, and notes it as damaged if whoever reads it refuses it.</summary>
    private T? Try<T>(string path, Func<T?> read, bool stopsStart = true)
        where T : class
    {
        try
        {
            return read();
        }
        catch (LogDamagedException error)
        {
            // The journal's manifest is read as a document, too.
            if (!_damages.Any(known => known.Message == error.Message))
            {
                _damages.Add(DamageOf(error, stopsStart));
            }
        }
        catch (IOException error) when (error is not ChangeRefusedException)
        {
            _damages.Add(new Damage($"'{path}' cannot be read: {error.Message}", path, 0, null, [], stopsStart));
        }

        return null;
    }
}
