using Dike.Node.Packed;
using Dike.Node.Stored;

namespace Dike.Storage.RocksDb;

/// <summary>A node's records in RocksDB. Like a crash, disposal drops the changes that were not flushed.</summary>
internal sealed class RocksRecordStore : IRecordStore
{
    private const int UpkeepMs = 500;
    private const int SpaceCheckMs = 100;
    private const double LeastDeletionShare = 0.2;

    private readonly RocksFolder _folder;
    private readonly RocksTuning _tuning;
    private readonly DeletedRanges _deleted;
    private readonly Thread _upkeep;
    private readonly ManualResetEventSlim _closing = new();
    private readonly Lock _flushLock = new();
    private readonly Lock _purgeLock = new();
    private readonly Lock _disposeLock = new();
    private int _calls;
    private long _flushed;
    private long _storedBytes;
    private long _spaceCheckDue;
    private volatile bool _isDisposed;
    private volatile string? _lowSpace;
    private volatile string? _noSpace;

    private RocksRecordStore(RocksFolder folder, RocksTuning tuning)
    {
        _folder = folder;
        _tuning = tuning;
        Database = folder.Open(tuning.Settings);
        _deleted = new DeletedRanges(Database);
        if (Database.DeletionShare() >= LeastDeletionShare)
        {
            // An earlier run ended before it had compacted them.
            _deleted.Add([], GroupKeys.End);
        }

        _flushed = Database.Sequence;
        _storedBytes = Database.StoredBytes;
        _upkeep = new Thread(KeepUp) { Name = "Dike RocksDB", IsBackground = true };
        _upkeep.Start();
    }

    public string? Shortage
    {
        get
        {
            long now = Environment.TickCount64;
            if (now >= Volatile.Read(ref _spaceCheckDue))
            {
                _lowSpace = CheckSpace();
                Volatile.Write(ref _spaceCheckDue, now + SpaceCheckMs);
            }

            return _lowSpace ?? _noSpace;
        }
    }

    public long? MemoryBytes
    {
        get
        {
            try
            {
                using Call call = Enter();
                return Database.MemoryBytes;
            }
            catch (Exception e) when (e is ObjectDisposedException or IOException)
            {
                // A gauge may be collected while the node stops.
                return null;
            }
        }
    }

    internal RocksDatabase Database { get; }

    public static RocksRecordStore Open(DataDirectory directory, RocksDbOptions options) =>
        new(new RocksFolder(directory), new RocksTuning(options.MemoryBytes));

    public byte[]? Find(ReadOnlySpan<byte> key)
    {
        using Call call = Enter();
        return Database.Find(key);
    }

    public List<PackedRecord> Scan(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes)
    {
        using Call call = Enter();
        return first.SequenceCompareTo(end) < 0 ? Database.Scan(first, end, bytes) : [];
    }

    public List<PackedRecord> ScanBack(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, int bytes)
    {
        using Call call = Enter();
        return first.SequenceCompareTo(end) < 0 ? Database.Scan(first, end, bytes, isBackward: true) : [];
    }

    public void Write(ReadOnlySpan<byte> prefix, IEnumerable<PackedRecord> records, bool deletesEmpty)
    {
        using Call call = Enter();
        Database.Write(prefix, records, deletesEmpty);
    }

    public void DeleteRange(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        using Call call = Enter();
        if (first.SequenceCompareTo(end) < 0)
        {
            Database.DeleteRange(first, end);
            _deleted.Add(first, end);
        }
    }

    public void Reclaim(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) => _deleted.Add(first, end);

    public Task PurgeAsync() => Task.Factory.StartNew(Purge, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Flush()
    {
        using Call call = Enter();
        long needed = Database.Sequence;

        // Callers that wait here share the next flush.
        lock (_flushLock)
        {
            if (_flushed < needed)
            {
                long sequence = Database.Sequence;
                Database.Flush();
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                _folder.MarkFlushed(sequence);
                _flushed = sequence;
            }
        }
    }

    public void Dispose()
    {
        lock (_disposeLock)
        {
            if (Interlocked.Exchange(ref _isDisposed, true))
            {
                return;
            }

            _closing.Set();
            Database.Interrupt();
            _upkeep.Join();
            SpinWait.SpinUntil(() => Volatile.Read(ref _calls) == 0);
            Database.Dispose();
            _closing.Dispose();
        }
    }

    private void Purge()
    {
        lock (_purgeLock)
        {
            using Call call = Enter();
            RocksPurge.Run(Database, _folder, _closing);
        }
    }

    private Call Enter()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        Interlocked.Increment(ref _calls);
        if (_isDisposed)
        {
            Exit();
        }

        return new Call(this);
    }

    /// <summary>Throws during disposal, which also replaces the I/O error of an interrupted call.</summary>
    private void Exit()
    {
        Interlocked.Decrement(ref _calls);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
    }

    private string? CheckSpace()
    {
        try
        {
            long free = _folder.FreeBytes, reserve = _tuning.Reserve(Volatile.Read(ref _storedBytes));
            return free >= reserve
                ? null
                : $"The disk of the RocksDB store '{_folder.Location}' has {free >> 20} MiB free, and compaction needs {reserve >> 20} MiB.";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A disk in trouble fails the next write.
            return null;
        }
    }

    private void KeepUp()
    {
        while (!_closing.Wait(UpkeepMs))
        {
            try
            {
                // Only a write reports that a flush or compaction has failed. After a full disk, RocksDB resumes by itself.
                Database.Write([], [], deletesEmpty: false);
                _noSpace = null;
                Volatile.Write(ref _storedBytes, Database.StoredBytes);
                _deleted.Reclaim(lacksSpace: Shortage is not null);
            }
            catch (IOException e)
            {
                // The node meets any other failure at its next write. Reads continue, because a node without peers has no other copy.
                _noSpace = (e as DiskFullException)?.Message;
            }
            catch (OutOfMemoryException)
            {
                // A full heap must not end the process here. The next round tries again.
            }
        }
    }

    /// <summary>Keeps the database open.</summary>
    private readonly ref struct Call(RocksRecordStore store)
    {
        public void Dispose() => store.Exit();
    }
}
