using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// Reads a journal from its first block and gives back every record of every whole batch, in order. Only reads: a cut is made by going on at the place where this ended.
/// Reading ends at the first block that is not the next one. Whether that is a torn tail or damage is decided by all the blocks behind it: if any of them says
/// that the missing place had been synced, records are lost and the journal is refused. A synced block whose header is intact is read all the same: if nothing but payloads of commands is damaged
/// in it, only those are lost. Used once, by the opener.
/// </summary>
internal sealed class JournalRecovery
{
    private const int ReadBytes = 256 * BlockFormat.BlockBytes;
    private readonly JournalFiles _files;
    private readonly Action<LogRecord> _visit;
    private readonly Action<Segment, int, BlockHeader>? _onBatch;
    private readonly BatchReader _batch = new();
    private readonly JournalUse _use = new();
    private readonly JournalIndex _index;
    private bool _reading = true;
    private int _endSegment;
    private int _endBlock = 1;
    private long _expectedLsn;
    private long _run;
    private long _position;
    private long _records;
    private long _leftOver;
    private long _highestRun;
    private long _highestPosition;
    private long _highestSynced;
    private Watermark? _watermark;
    private Gap? _gap;

    /// <summary>The first damaged block of the batch that is being read.</summary>
    private Gap? _damaged;

    private JournalRecovery(JournalFiles files, Action<LogRecord> visit, Action<Segment, int, BlockHeader>? onBatch)
    {
        _files = files;
        _expectedLsn = files.FirstLsn;
        _highestSynced = files.Groups.Through;
        _index = new JournalIndex(files.Files);
        _visit = record =>
        {
            _use.Note(record);
            _index.Note([record], [(int)RecordFormat.Measure(record.Write)]);
            visit(record);
        };
        _onBatch = onBatch;
    }

    /// <summary>Reads the journal.</summary>
    /// <param name="files">Its files.</param>
    /// <param name="visit">Takes each record.</param>
    /// <param name="onBatch">Told of each whole batch before its records: the segment, its first block there, the header of its last.</param>
    /// <exception cref="LogDamagedException">Records that had been synced cannot be read.</exception>
    public static RecoveredJournal Run(JournalFiles files, Action<LogRecord> visit, Action<Segment, int, BlockHeader>? onBatch = null)
    {
        JournalRecovery recovery = new(files, visit, onBatch);
        for (int i = 0; i < files.Segments.Count; i++)
        {
            recovery.ReadSegment(i);
        }

        return recovery.Finish();
    }

    private void ReadSegment(int index)
    {
        Segment segment = _files.Segments[index];
        using IStorageFile file = _files.Files.Open(segment.Path, writable: false);
        byte[] bytes = new byte[Math.Min(ReadBytes, segment.Header.Bytes)];
        for (long offset = 0; offset < segment.Header.Bytes; offset += bytes.Length)
        {
            int read = file.Read(bytes, offset);
            if (read != Math.Min(bytes.Length, segment.Header.Bytes - offset))
            {
                throw new LogDamagedException(
                    $"The journal's file '{segment.Path}' ends at offset {offset + read}, expected {segment.Header.Bytes} bytes. Restore it.",
                    segment.Path,
                    offset + read)
                {
                    IsLoss = true,
                };
            }

            for (int at = offset == 0 ? BlockFormat.BlockBytes : 0; at < read; at += BlockFormat.BlockBytes)
            {
                ReadBlock(index, (int)((offset + at) / BlockFormat.BlockBytes), bytes.AsSpan(at, BlockFormat.BlockBytes));
            }
        }

        if (_reading && _batch.IsOpen)
        {
            // A batch never spans segments: the rest of this one cannot come any more.
            StopReading(index, segment.Blocks, []);
        }
    }

    private void ReadBlock(int segmentIndex, int block, ReadOnlySpan<byte> bytes)
    {
        Segment segment = _files.Segments[segmentIndex];
        bool isIntact = BlockFormat.TryReadHeader(bytes, out BlockHeader header);
        if (!isIntact && !IsNextAndDamaged(segment, block, bytes, out header))
        {
            bool unwritten = !bytes.ContainsAnyExcept((byte)0);
            StopReading(segmentIndex, block, unwritten ? [] : bytes);
            _leftOver += unwritten ? 0 : 1;
            return;
        }

        CheckReadable(segment, block, header);
        if (header.Generation < segment.Header.Generation)
        {
            StopReading(segmentIndex, block, []);
            return;
        }

        _highestRun = Math.Max(_highestRun, header.Run);
        _highestPosition = Math.Max(_highestPosition, header.Position);
        _highestSynced = Math.Max(_highestSynced, header.SyncedLsn);
        if (MayContinue(block) && IsNext(header))
        {
            Take(segmentIndex, block, header, bytes, isIntact);
        }
        else
        {
            // Whole, but not the next one: what is in it tells nothing of what should be here.
            StopReading(segmentIndex, block, []);
            _leftOver++;
        }
    }

    private static void CheckReadable(Segment segment, int block, in BlockHeader header)
    {
        if (header.JournalId != segment.Header.JournalId || header.Generation > segment.Header.Generation)
        {
            long offset = (long)block * BlockFormat.BlockBytes;
            throw new LogDamagedException(
                $"The journal's file '{segment.Path}' has at offset {offset} a block of journal {header.JournalId:x16} generation {header.Generation}, " +
                $"expected journal {segment.Header.JournalId:x16} generation {segment.Header.Generation}. Restore the file. Nothing was changed.",
                segment.Path,
                offset);
        }

        if (!Enum.IsDefined(header.Kind))
        {
            long offset = (long)block * BlockFormat.BlockBytes;
            throw new LogDamagedException(
                $"The journal's file '{segment.Path}' has at offset {offset} a batch of the unknown kind {(ushort)header.Kind}: " +
                "a newer release wrote it. Use that. Nothing was changed.",
                segment.Path,
                offset);
        }
    }

    private bool MayContinue(int block) => _reading || (block == 1 && !_batch.IsOpen);

    /// <summary>
    /// Whether a block is the next one although its content is damaged. Only where a later one says that it was synced: otherwise it is torn, of a write that nobody was told of, and nothing in it
    /// may be believed.
    /// </summary>
    private bool IsNextAndDamaged(Segment segment, int block, ReadOnlySpan<byte> bytes, out BlockHeader header) =>
        BlockFormat.TryReadHeaderAlone(bytes, out header)
        && header.JournalId == segment.Header.JournalId && header.Generation == segment.Header.Generation && Enum.IsDefined(header.Kind)
        && MayContinue(block) && IsNext(header)
        && (_watermark ??= new Watermark(_files)).Covers(header);

    private bool IsNext(in BlockHeader header) =>
        _batch.IsOpen
            ? _batch.IsContinuedBy(header)
            : header.Lsn == _expectedLsn && header.Run >= _run && header.Index == 0;

    private void Take(int segmentIndex, int block, in BlockHeader header, ReadOnlySpan<byte> bytes, bool isIntact)
    {
        _reading = true;
        _gap = null;
        if (!_batch.IsOpen)
        {
            _endSegment = segmentIndex;
            _endBlock = block;
            _damaged = null;
        }

        _damaged ??= isIntact ? null : new Gap(_files.Segments[segmentIndex].Path, (long)block * BlockFormat.BlockBytes, header.Lsn, []);

        _batch.Add(header, bytes.Slice(BlockFormat.HeaderBytes, header.Used));
        if (!_batch.IsComplete)
        {
            return;
        }

        Segment segment = _files.Segments[segmentIndex];
        long offset = (long)_endBlock * BlockFormat.BlockBytes;
        if (header.Position - header.Records < _position)
        {
            throw new LogDamagedException(
                $"The batch at offset {offset} of '{segment.Path}' ends at position {header.Position}, but position {_position} came before it. " +
                "Restore the file. Nothing was changed.",
                segment.Path,
                offset);
        }

        _use.Enter(segment, header.Lsn + 1 - header.Count);
        _index.Enter(segment, _endBlock, header.Lsn + 1 - header.Count);
        _onBatch?.Invoke(segment, _endBlock, header);
        string? fault = _damaged is null ? _batch.Visit(_visit) : _batch.Visit(VisitDamaged, mayLack: true);
        if (fault is not null && _damaged is not null)
        {
            throw LossFrom(_damaged with { Found = _batch.LostWith([]) }, _watermark!.Highest);
        }

        if (fault is not null)
        {
            throw new LogDamagedException(
                $"The batch at offset {offset} of '{segment.Path}' cannot be used: {fault}. Restore the file. Nothing was changed.", segment.Path, offset)
            {
                Lsn = _expectedLsn,
                Affected = _batch.LostWith([]),
            };
        }

        _records += header.Records;
        _position = header.Position;
        _run = header.Run;
        _expectedLsn = header.Lsn + 1;
        _endBlock = block + 1;
    }

    /// <summary>Notes where reading ended, and what is there, in case that it turns out to be damage.</summary>
    private void StopReading(int segmentIndex, int block, ReadOnlySpan<byte> found)
    {
        if (!_reading)
        {
            return;
        }

        _reading = false;
        Segment segment = _files.Segments[segmentIndex];
        ReadOnlySpan<byte> raw = found.IsEmpty ? found : found[BlockFormat.HeaderBytes..];
        _gap = new Gap(segment.Path, Math.Min(block, segment.Blocks - 1) * (long)BlockFormat.BlockBytes, _expectedLsn, _batch.LostWith(raw));
        _leftOver += _batch.Blocks;
        _batch.Clear();
    }

    private RecoveredJournal Finish()
    {
        // The most dangerous line of recovery. Every batch carries the last block that had been synced before it was written, and a record is reported only
        // after its sync. If any intact block, however far behind, says that the block missing here was synced, then a record that somebody was told of is gone:
        // cutting would turn an answered command into one that never happened. Only a suffix above every surviving watermark may be cut.
        if (_highestSynced >= _expectedLsn)
        {
            throw LossFrom(_gap ?? EndOfJournal(), _highestSynced);
        }

        return new RecoveredJournal(_endSegment, _endBlock, _expectedLsn, _highestRun, _position, _highestPosition, _records, _leftOver, _use, _index);
    }

    /// <summary>The journal was read to its very end, and its last blocks are those that an intact one says were synced.</summary>
    private Gap EndOfJournal()
    {
        Segment last = _files.Segments[^1];
        return new Gap(last.Path, last.Header.Bytes, _expectedLsn, []);
    }

    /// <summary>Gives back a record of a damaged batch, and says what it lacks.</summary>
    private void VisitDamaged(LogRecord record)
    {
        Invariant.Require(_damaged is not null, $"a record of group {record.Group} in no damaged batch");
        EntryBatch? lost = RecordFormat.FaultyIn(record.Write);
        _visit(lost is null
            ? record
            : record with { Damage = LossAt(_damaged, _watermark!.Highest, [new LostSlots(record.Group, lost.First, lost.Last)], []) });
    }

    /// <summary>Reading cannot go on here. Whoever is alone must learn which entries that costs, also where nothing of their records is left.</summary>
    private LogDamagedException LossFrom(Gap gap, long synced)
    {
        try
        {
            (IReadOnlyList<LostSlots> certain, IReadOnlyList<LostSlots> possible) = LossSearch.Run(_files, synced, gap.Found);
            return LossAt(gap, synced, certain, possible);
        }
        catch (IOException)
        {
            // A disk that fails once more must not hide what it is about.
            return LossAt(gap, synced, gap.Found, []);
        }
    }

    private static LogDamagedException LossAt(Gap gap, long synced, IReadOnlyList<LostSlots> certain, IReadOnlyList<LostSlots> possible) =>
        new LogDamagedException(
            $"The journal is damaged: '{gap.Path}' cannot be read at offset {gap.Offset} (block {gap.Lsn} of the journal, of {synced} that were synced){LostSlots.Describe(certain, possible)}. " +
            $"{LogDamagedException.WhatToDo} Nothing was changed.",
            gap.Path,
            gap.Offset)
        {
            IsLoss = true,
            Lsn = gap.Lsn,
            Affected = certain,
        };

    /// <summary>A place where the next block should have been, or is damaged.</summary>
    private sealed record Gap(string Path, long Offset, long Lsn, IReadOnlyList<LostSlots> Found);
}
