using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>
/// A node's log on a simulated disk, record by record. It keeps the promises of <see cref="ILogStore"/> and no more than them: between two syncs the disk writes in any order,
/// so a crash may lose any of what was not reported as synced, within one append too; what is left behind the first hole is never given back, because the journal
/// promises order. What survived by luck is synced before anybody builds on it (<see cref="Harden"/>), and until then another crash may still take it. One thread, virtual time.
/// With a <paramref name="journal"/> the records are written and read back by the production journal: then this says what must come back, and a crash takes what the journal does not give back.
/// </summary>
internal sealed class SimulatedStore(EventLoop time, DeterministicRandom random, SimulatedJournal? journal = null) : ILogStore
{
    /// <summary>When the journal's thread says that all is synced, if nothing was to be written since, in microseconds.</summary>
    private const long IdleUs = 100_000;

    /// <summary>How often the journal's thread looks whether a full disk has space again, in microseconds.</summary>
    private const long LookForSpaceUs = 1_000_000;

    private readonly List<(long Position, LogRecord Record)> _records = [];
    private readonly RecordLoss _loss = new(random);
    private readonly FaultyGroups _faulty = new();
    private readonly CheckpointRequests _requests = new(random);
    private long _lastPosition;
    private long _syncedCount;
    private int _writing;
    private int _givenUp;
    private SimulatedJournal? _journal = journal;
    private int _generation;
    private bool _isSyncing;
    private bool _hasFailed;
    private int _looksForSpaceIn;
    private FaultKind? _damagedBy;
    private Action<LogPosition> _onSynced = static _ => { };
    private Action<Exception> _onFailed = static _ => { };

    /// <inheritdoc/>
    public LogPosition SyncedUpTo { get; private set; }

    /// <summary>How many records, or blocks of the journal, were given up, because nobody needed them any more.</summary>
    public long GivenUp => _journal?.GivenUp ?? _givenUp;

    /// <summary>The disk on which it is.</summary>
    public FaultyDisk Disk { get; } = journal?.Disk ?? new FaultyDisk(random);

    /// <inheritdoc/>
    public string? Shortage => _journal is not null ? _journal.Shortage : Disk.IsFull ? "No space is left on the simulated disk." : null;

    /// <summary>What the next crash does to writes that are not synced: <see cref="FaultKind.LostWrites"/> or <see cref="FaultKind.TornWrite"/>, or null for what a crash does anyway.</summary>
    public FaultKind? SpoiledBy { get; set; }

    /// <summary>What has damaged synced data at rest, or will with the next write; null if nothing has. The next start finds out.</summary>
    public FaultKind? DamagedBy => _journal is null ? _damagedBy : _journal.DamagedBy;

    /// <summary>Whether synced data is damaged, or was, and the node has not got back yet what it lacks: then no other copy may be taken.</summary>
    public bool IsDamaged => DamagedBy is not null || _faulty.Any;

    /// <summary>How many records that it had reported as synced are lost at a crash, too: a disk that lies. No plan does this; it shows that a lie is found out.</summary>
    public int LiesAbout { get; set; }

    /// <summary>How many records reached the disk behind one that did not, and were given back by no recovery.</summary>
    public int Stranded => _loss.Stranded;

    /// <summary>Whether everything that was appended is durable.</summary>
    public bool IsSynced => _syncedCount == _records.Count;

    /// <summary>Records, synced or not.</summary>
    public int Count => _records.Count;

    /// <summary>Told of every record, in order, once it is durable.</summary>
    public Action<LogRecord> Durable { get; set; } = static _ => { };

    /// <summary>Whether the node has a group's snapshot of a slot.</summary>
    public Func<GroupId, Slot, bool> KeepsSnapshot { get; set; } = static (_, _) => false;

    /// <summary>Told of each record with which a damaged journal was started anew, and of the group's records that the last process wrote as it died: they may be in it.</summary>
    public Action<LogRecord, IEnumerable<LogRecord>> Salvaged { get; set; } = static (_, _) => { };

    /// <summary>Damages synced data: a bit rots, or the next write lands on others.</summary>
    /// <returns>False if there is nothing yet whose damage a start could notice, or something is damaged already.</returns>
    public bool Damage(FaultKind kind)
    {
        if (IsDamaged)
        {
            return false;
        }

        _damagedBy = kind;
        return _journal is null || _journal.Damage(kind);
    }

    /// <inheritdoc/>
    public void Recover(Action<LogRecord> visit)
    {
        if (_journal is not null)
        {
            ReadBack(_journal);
        }
        else if (_damagedBy is { } kind)
        {
            Disk.Hit(kind);
            throw new LogDamagedException("A synced record of the simulated journal does not match its checksum.", "simulated", 0);
        }

        foreach ((long _, LogRecord record) in _records)
        {
            visit(record);
        }
    }

    /// <inheritdoc/>
    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        _onSynced = onSynced;
        _onFailed = onFailed;
    }

    /// <inheritdoc/>
    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        if (_hasFailed)
        {
            throw new IOException("The simulated store takes nothing more since a write failed.");
        }

        if (_journal is null)
        {
            Disk.Take(records.Length);
        }

        _lastPosition++;
        foreach (LogRecord record in records)
        {
            _records.Add((_lastPosition, record));
            _faulty.Note(record);
            _requests.Note(record);
        }

        if (!_isSyncing)
        {
            BeginSync();
        }

        return new LogPosition(_lastPosition);
    }

    /// <inheritdoc/>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => StoredEntries.Read(_records.Take((int)_syncedCount).Select(static entry => entry.Record), _journal, group, first, last);

    /// <inheritdoc/>
    public IReadOnlyList<GroupId> TakeCheckpointRequests() => _journal?.TakeOverdue() ?? _requests.Take(_records.Select(static entry => entry.Record));

    /// <summary>The node is gone, and with it some of what was not reported as synced.</summary>
    /// <param name="losesAll">Whether all of it is lost; otherwise a drawn part survives.</param>
    /// <returns>How many records will not be given back.</returns>
    public int Crash(bool losesAll)
    {
        if (LiesAbout > 0)
        {
            _journal = null; // It would find out by itself, which is not what a lie is for.
        }

        int unsynced = _records.Count - (int)_syncedCount;
        int kept = unsynced == 0 ? 0
            : _journal is null ? _loss.FirstHole([.. _records.Skip((int)_syncedCount).Select(entry => entry.Position)], losesAll, SpoiledBy)
            : _hasFailed ? _journal.CrashAfterFailure(Unsynced(_writing))
            : _journal.Crash(Unsynced(_writing), losesAll, SpoiledBy is not null);
        SpoiledBy = null;
        int lost = Math.Min(_records.Count, unsynced - kept + LiesAbout);
        _records.RemoveRange(_records.Count - lost, lost);
        _faulty.Read(_records.Select(static entry => entry.Record));
        _syncedCount = Math.Min(_syncedCount, _records.Count);
        _writing = _records.Count;
        _generation++;
        _isSyncing = false;
        _hasFailed = false;
        return lost;
    }

    /// <summary>What was read back is synced before anybody builds on it: call at a start, behind <see cref="Recover"/>.</summary>
    /// <exception cref="IOException">The disk fails.</exception>
    public void Harden()
    {
        _journal?.Begin();
        CountAsSynced();
        LookForSpace();
    }

    /// <summary>The node stops as planned: everything that was appended is durable.</summary>
    /// <returns>False if the disk fails: then it ends as in a crash, and <see cref="Crash"/> says what is lost.</returns>
    public bool TryFlush()
    {
        _writing = _records.Count;
        if (!Try(() => WriteThrough(_writing)))
        {
            return false;
        }

        CountAsSynced();
        return _journal is null || Try(_journal.Stop);
    }

    private void CountAsSynced()
    {
        for (int index = (int)_syncedCount; index < _records.Count; index++)
        {
            Durable(_records[index].Record);
        }

        _syncedCount = _records.Count;
        SyncedUpTo = new LogPosition(_lastPosition);
        _generation++;
        _isSyncing = false;
    }

    /// <summary>Forgets what is durable: for runs that start no node again and measure what the cluster holds in memory, which a disk is no part of.</summary>
    public void Discard()
    {
        // While a sync is under way it counts the records that it covers from the first.
        if (!_isSyncing)
        {
            Invariant.Require(IsSynced, $"{_syncedCount} of {_records.Count} records are synced");
            _records.Clear();
            _syncedCount = 0;
        }
    }

    /// <summary>What is on the disk, while no process uses it.</summary>
    public StoreCopy Copy() => new([.. _records], Disk.Files.Clone());

    /// <summary>The directory is lost, and a copy of an earlier one is in its place, or none.</summary>
    public void Wipe(StoreCopy? copy = null)
    {
        Crash(losesAll: true);
        _records.Clear();
        _records.AddRange(copy?.Records ?? []);
        _faulty.Read(_records.Select(static entry => entry.Record));
        _syncedCount = _records.Count;
        _damagedBy = null;
        _journal?.Forget();
        Disk.Wipe(copy?.Files);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Gives up a drawn part of the oldest records that no group needs, by the rule that <see cref="CheckpointWrite"/> states.</summary>
    private void GiveUp()
    {
        Invariant.Require(IsSynced, $"{_syncedCount} of {_records.Count} records are synced");
        int count = random.Next(RecordLoss.FirstNeeded([.. _records.Select(entry => entry.Record)]) + 1);
        _records.RemoveRange(0, count);
        _syncedCount -= count;
        _givenUp += count;
    }

    /// <summary>The production journal gives back all that is durable, but for records that nobody needs, and nothing else.</summary>
    private void ReadBack(SimulatedJournal journal)
    {
        List<LogRecord> found = journal.Recover(KeepsSnapshot, out bool isSalvaged);
        if (isSalvaged)
        {
            ILookup<GroupId, LogRecord> unsynced = Unsynced(_records.Count).ToLookup(static record => record.Group);
            _records.Clear();
            _records.AddRange(found.Select(record => (_lastPosition, record)));
            _syncedCount = _writing = found.Count;
            found.ForEach(record => Salvaged(record, unsynced[record.Group]));
        }

        int givenUp = SimulatedJournal.CountGivenUp([.. _records.Select(entry => entry.Record)], found);
        _records.RemoveRange(0, givenUp);
        _syncedCount = Math.Max(0, _syncedCount - givenUp);
        for (int index = 0; index < found.Count; index++)
        {
            _records[index] = (_records[index].Position, found[index]);
        }

        _damagedBy = null;
        _faulty.Read(found);
    }

    private void WriteThrough(int count)
    {
        Invariant.Require(count >= _syncedCount && count <= _records.Count, $"to write {count} of {_records.Count} records after {_syncedCount}");
        if (_journal is null)
        {
            Disk.BeforeCall();
        }
        else if (count > _syncedCount)
        {
            _journal.Write(Unsynced(count));
        }
    }

    private LogRecord[] Unsynced(int through) => [.. _records.Skip((int)_syncedCount).Take(through - (int)_syncedCount).Select(entry => entry.Record)];

    private void BeginSync()
    {
        _isSyncing = true;
        int generation = _generation;
        long through = _lastPosition;
        int count = _records.Count;
        _writing = count;
        if (Disk.SlownessUs > 0)
        {
            Disk.Hit(FaultKind.SlowDisk);
        }

        time.In(200 + random.Next(800) + Disk.SlownessUs, () => EndSync(generation, through, count));
    }

    private void EndSync(int generation, long through, int count)
    {
        if (generation != _generation)
        {
            return; // The process that waited for it is gone.
        }

        _isSyncing = false;
        if (!Try(() => WriteThrough(count)))
        {
            return;
        }

        for (int index = (int)_syncedCount; index < count; index++)
        {
            Durable(_records[index].Record);
        }

        Invariant.Require(count >= _syncedCount, $"synced {count} records after {_syncedCount}");
        _syncedCount = count;
        SyncedUpTo = new LogPosition(through);
        if (_lastPosition > through)
        {
            BeginSync();
        }
        else if (_journal is not null)
        {
            time.In(IdleUs, () => Mark(generation, through));
        }
        else if (random.Next(4) == 0)
        {
            GiveUp();
        }

        LookForSpace();
        _onSynced(SyncedUpTo);
    }

    /// <summary>Nothing was to be written for a while, perhaps.</summary>
    private void Mark(int generation, long last)
    {
        if (generation == _generation && last == _lastPosition && !_hasFailed && Try(_journal!.Mark))
        {
            LookForSpace();
        }
    }

    /// <summary>Where the disk has no space for the next segment, it may have some later.</summary>
    private void LookForSpace()
    {
        int generation = _generation;
        if (_journal is { HasNext: false } && _looksForSpaceIn != generation)
        {
            _looksForSpaceIn = generation;
            time.In(LookForSpaceUs, () =>
            {
                if (generation == _generation && !_hasFailed)
                {
                    _looksForSpaceIn = 0;
                    _journal.LookForSpace();
                    LookForSpace();
                }
            });
        }
    }

    /// <summary>After a write that fails nothing more is written, and whoever waits for it is told once.</summary>
    private bool Try(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (IOException error)
        {
            _hasFailed = true;
            _onFailed(error);
            return false;
        }
    }
}
