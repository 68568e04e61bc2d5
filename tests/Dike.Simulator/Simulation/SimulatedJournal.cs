using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>
/// The production journal on a virtual disk: its formats, its writer, its space and its recovery, without its thread. Small segments, so that
/// even a short run goes through many. Called by <see cref="SimulatedStore"/>, which knows what must come back,
/// and does in virtual time what the thread would.
/// </summary>
internal sealed class SimulatedJournal
{
    private const string SegmentSuffix = ".segment";

    private readonly StoreIdentity _owner;
    private readonly DeterministicRandom _random;
    private readonly WriteAheadLogOptions _options;
    private JournalFiles? _journal;
    private RecoveredJournal? _recovered;
    private JournalWriter? _writer;
    private long _position;
    private long? _rottenLsn;
    private JournalSalvage? _salvage;

    public SimulatedJournal(string node, DeterministicRandom random)
    {
        _owner = new StoreIdentity(new Guid("01020304-0506-4708-890a-0b0c0d0e0f10"), node, 1);
        _random = random;
        Disk = new FaultyDisk(random);

        // What is left of a segment is all that there is on a full disk: some nodes soon have nothing, others get through.
        int segmentBytes = (random.Next(2) == 0 ? 16 : 64) * BlockFormat.BlockBytes;
        _options = new WriteAheadLogOptions { SegmentBytes = segmentBytes, TargetBytes = 4 * segmentBytes, PreparesAtOnce = true };
    }

    /// <summary>The disk under its files.</summary>
    public FaultyDisk Disk { get; }

    /// <summary>What has damaged a synced block, or will with the next write; null if nothing has.</summary>
    public FaultKind? DamagedBy => _rottenLsn is not null ? FaultKind.BitRot
        : Disk.Misdirects || Disk.MisdirectedLsn is not null ? FaultKind.MisdirectedWrite
        : null;

    /// <inheritdoc cref="JournalWriter.Shortage"/>
    public string? Shortage => _writer?.Shortage;

    /// <inheritdoc cref="JournalWriter.HasNext"/>
    public bool HasNext => _writer is not { HasNext: false };

    private long? DamagedLsn => _rottenLsn ?? Disk.MisdirectedLsn;

    /// <summary>How many blocks were given up, because nobody needed them any more.</summary>
    public long GivenUp => (_journal?.FirstLsn ?? 1) - 1;

    /// <summary>Holds what was read back against what was written: all that a group needs is there, and nothing else.</summary>
    /// <returns>How many records are missing at the beginning, because nobody needs them.</returns>
    public static int CountGivenUp(LogRecord[] written, List<LogRecord> found)
    {
        int givenUp = written.Length - found.Count;

        // What is needed by now may lie before the first record all the same: a later checkpoint leaves entries where they are, and an earlier one has them inside.
        Invariant.Require(
            givenUp >= 0 && (givenUp <= RecordLoss.FirstNeeded(written) || SaysTheSame(written, found)),
            $"{written.Length} records were written, {found.Count} read back, and a replica would start from something else");
        for (int index = 0; index < found.Count; index++)
        {
            Invariant.Require(IsSame(written[givenUp + index], found[index]), $"record {index} of {found.Count}: {written[givenUp + index]} was written, {found[index]} read back");
        }

        return givenUp;
    }

    /// <summary>Whether two records are the same on disk. One may have lost entries there, as long as it says what they were.</summary>
    private static bool IsSame(in LogRecord one, in LogRecord other) => RecordFormat.HeaderOf(one) == RecordFormat.HeaderOf(other);

    /// <summary>Whether each group's replica starts from the same state, whichever of these it reads: what nobody needs may be missing in one of them.</summary>
    private static bool SaysTheSame(IEnumerable<LogRecord> written, IEnumerable<LogRecord> found)
    {
        LogRecord[] first = StatesOf(written);
        LogRecord[] second = StatesOf(found);
        return first.Length == second.Length && first.Zip(second).All(pair => IsSame(pair.First, pair.Second));
    }

    /// <summary>Damages synced blocks: a bit of one changes, or the next batch lands on others.</summary>
    /// <returns>False if there is nothing yet whose damage would be noticed.</returns>
    public bool Damage(FaultKind kind)
    {
        Disk.Misdirects = kind == FaultKind.MisdirectedWrite;
        return Disk.Misdirects || Rot();
    }

    /// <summary>A process reads what the last one left.</summary>
    /// <param name="isKept">Whether the node has a group's snapshot of a slot.</param>
    /// <param name="isSalvaged">Whether the journal was started anew since it was read last: the records are not those that were written then.</param>
    /// <returns>The records. What damage has taken of their entries they say themselves; the caller knows what must be there.</returns>
    /// <exception cref="LogDamagedException">Synced records cannot be read back, because somebody has damaged them, and nobody can tell whose they were.</exception>
    /// <exception cref="IOException">The disk fails.</exception>
    public List<LogRecord> Recover(Func<GroupId, Slot, bool> isKept, out bool isSalvaged)
    {
        Drop();
        Disk.Revive();
        List<LogRecord> records;
        try
        {
            records = Read();
        }
        catch (LogDamagedException error) when (DamagedLsn is null)
        {
            throw new InvalidOperationException($"The journal refuses files that nobody has damaged: {error.Message}", error);
        }
        catch (LogDamagedException damage)
        {
            Disk.Hit(DamagedBy!.Value);
            _salvage = damage.Lsn == 0 ? null : JournalSalvage.Examine(_journal!, damage.Path, isKept);
            if (_salvage is null)
            {
                throw;
            }

            _salvage.Apply();
            records = Read();
        }

        // An earlier process may have done that, and died before it read the result.
        isSalvaged = _journal!.FirstLsn == _salvage?.FirstLsn;
        _salvage = null;

        // Damage in a file that was given up before anybody read it, or to the zeros that fill up a record, is none. That nothing else goes unnoticed the caller sees: it knows what was written.
        bool isNoticed = records.Exists(static record => record.Damage is not null);
        if (isNoticed && DamagedBy is { } kind)
        {
            Disk.Hit(kind);
        }

        _rottenLsn = null;
        Disk.MisdirectedLsn = null;
        return records;
    }

    private static LogRecord[] StatesOf(IEnumerable<LogRecord> records) =>
    [
        .. records.GroupBy(record => record.Group).OrderBy(group => group.Key.Value).Select(group =>
        {
            var replay = new LogReplay();
            group.Select(record => record.Write).ToList().ForEach(replay.Add);
            return new LogRecord(group.Key, new CheckpointWrite(0, replay.Known, replay.Known.Last));
        }),
    ];

    private List<LogRecord> Read()
    {
        _journal = JournalFiles.Open(Disk.OpenDirectory(), _owner, _options.SegmentBytes);
        var records = new List<LogRecord>();
        _recovered = JournalRecovery.Run(_journal, records.Add);
        return records;
    }

    /// <summary>The process goes on where it read to: what it found counts as synced from here on.</summary>
    public void Begin() => (_writer, _position) = JournalWriter.Begin(_journal!, _recovered!, _options);

    /// <summary>One write and one sync.</summary>
    public void Write(ReadOnlySpan<LogRecord> records)
    {
        _position += records.Length;
        _writer!.Write(records, _position, BatchKind.Records);
    }

    /// <inheritdoc cref="ILogStore.Read"/>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => _recovered!.Index.Read(group, first, last);

    /// <summary>Nothing was to be written for a while: a mark says that all before it is synced.</summary>
    public void Mark() => _writer!.Write([], _position, BatchKind.Idle);

    /// <summary>Tries again to prepare the next segment, if a full disk was in the way.</summary>
    public void LookForSpace() => _writer!.RetryPreparation();

    /// <summary>The groups whose old records are in the way.</summary>
    public IReadOnlyList<GroupId> TakeOverdue() => _writer?.TakeOverdue() ?? [];

    /// <summary>The process dies while it writes a batch, or has just read the journal and not written yet.</summary>
    /// <param name="batch">The batch, or what was read back and does not count as synced yet.</param>
    /// <param name="losesAll">Whether nothing of it reached the disk.</param>
    /// <param name="isSpoiled">Whether some of it did not.</param>
    /// <returns>How many of its records will be read back: all or none, a batch is one thing.</returns>
    public int Crash(ReadOnlySpan<LogRecord> batch, bool losesAll, bool isSpoiled)
    {
        if (_writer is null)
        {
            return batch.Length; // On disk since the last process.
        }

        bool isThere = !batch.IsEmpty && !losesAll && TryWrite(batch, isWhole: !isSpoiled && _random.Next(2) == 0);
        Drop();
        return isThere ? batch.Length : 0;
    }

    /// <summary>The process dies because a call has failed, with a batch that may have been written all the same.</summary>
    /// <returns>How many of its records will be read back.</returns>
    public int CrashAfterFailure(ReadOnlySpan<LogRecord> batch)
    {
        Drop();
        return Disk.HasLanded ? batch.Length : 0;
    }

    /// <summary>Writes the last batch of a process: all of it, or at least one sector less.</summary>
    /// <returns>Whether it is there; a disk that fails or is full may be in the way.</returns>
    private bool TryWrite(ReadOnlySpan<LogRecord> records, bool isWhole)
    {
        if (!isWhole)
        {
            Disk.DieWritingNext();
        }

        try
        {
            Write(records);
            Invariant.Require(isWhole, "a write went on after the end of its process");
            return true;
        }
        catch (IOException)
        {
            return Disk.HasLanded;
        }
    }

    /// <summary>The process stops as planned, behind its last write.</summary>
    public void Stop()
    {
        _writer!.Write([], _position, BatchKind.Stopped);
        _writer.NoteGroups();
        Drop();
    }

    /// <summary>A bit of a block changes that a later block says was synced.</summary>
    /// <returns>False if there is no such block: damage to the last batch of all looks like a write that never ended.</returns>
    private bool Rot()
    {
        var written = new List<(FileContent File, long At, BlockHeader Header)>();
        byte[] bytes = new byte[BlockFormat.BlockBytes];
        foreach (FileContent file in Disk.Files.Paths.Where(path => path.EndsWith(SegmentSuffix, StringComparison.Ordinal)).Select(Disk.Files.Find))
        {
            // A file whose header an earlier fault has spoiled holds no block that counts.
            file.Read(bytes, 0);
            long? generation = SegmentHeader.Read(bytes, out string? _)?.Generation;
            for (long at = BlockFormat.BlockBytes; at < file.Length; at += BlockFormat.BlockBytes)
            {
                file.Read(bytes, at);
                if (BlockFormat.TryReadHeader(bytes, out BlockHeader header) && header.Generation == generation)
                {
                    written.Add((file, at, header));
                }
            }
        }

        // Where a block holds nothing, nothing can be lost.
        BlockHeader last = written.Select(one => one.Header).MaxBy(header => (header.Run, header.Lsn));
        (FileContent File, long At, BlockHeader Header)[] covered =
            [.. written.Where(one => one.Header.Lsn < last.Lsn - last.Index && one.Header.Lsn >= _journal!.FirstLsn && one.Header.Used > 0)];
        if (covered.Length == 0)
        {
            return false;
        }

        (FileContent hit, long place, BlockHeader block) = covered[_random.Next(covered.Length)];

        // A block begins with its checksum: where only that has changed, nothing is lost, and nobody need notice.
        hit.Read(bytes, place);
        bytes[sizeof(ulong) + _random.Next(BlockFormat.HeaderBytes - sizeof(ulong) + block.Used)] ^= (byte)(1 << _random.Next(8));
        hit.Write(bytes, place);
        _rottenLsn = block.Lsn;
        return true;
    }

    /// <summary>The directory is lost.</summary>
    public void Forget()
    {
        Drop();
        (_journal, _recovered, _rottenLsn, _salvage) = (null, null, null, null);
    }

    private void Drop()
    {
        _writer?.Dispose();
        _writer = null;
    }
}
