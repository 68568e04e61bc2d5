using Dike.Paxos;
using Dike.Storage.Lmdb;

namespace Dike.Storage;

/// <summary>
/// The durable log of a node in LMDB. A thread of its own takes everything that is queued, writes it in one transaction with one sync, and reports. Records that a checkpoint makes unnecessary go
/// in the same transaction, and their space is used again; so this store asks for checkpoints only when its file is nearly full. Chosen by <c>UseLmdbStorage</c>.
/// </summary>
/// <remarks>Payloads must not change until they are synced. Nothing bounds the queue: the node bounds what it has in flight.</remarks>
internal sealed class LmdbLogStore : ILogStore
{
    /// <summary>Positions of the last run that never reached the disk are not known any more, and must not be handed out again.</summary>
    private const long RunGap = 1L << 32;
    private const long MaxRecordBytes = 1L << 30;

    /// <summary>While the file is nearly full, groups are asked again after so many looks: what they could not do before may be possible by now.</summary>
    private const int LooksPerRequest = 100;

    private readonly object _gate = new();
    private readonly LmdbFile _file;
    private readonly NeededRecords _needed = new();
    private readonly EntryIndex<LogPosition> _index = new();
    private readonly List<LogPosition> _released = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // How many bytes each group has written since its last checkpoint, that included.
    private readonly Dictionary<GroupId, long> _bytes = [];
    private List<LogRecord> _queued = [];
    private Thread? _thread;
    private Exception? _failure;
    private bool _isRecovered;
    private bool _isClosed;
    private bool _isDropping;
    private int _looksWhileFull;
    private long _last;
    private long _syncedUpTo;

    private LmdbLogStore(LmdbFile file) => _file = file;

    /// <inheritdoc/>
    public LogPosition SyncedUpTo => new(Interlocked.Read(ref _syncedUpTo));

    /// <inheritdoc/>
    public string? Shortage => _file.Shortage;

    /// <summary>Opens the log of a node, or makes one in a directory that never had one.</summary>
    /// <param name="directory">The node's directory; must stay open until this log is disposed of.</param>
    /// <param name="identity">The node; the log of another is refused.</param>
    /// <param name="options">Sizes; null for the defaults.</param>
    /// <returns>The log; call <see cref="Recover"/> next.</returns>
    /// <exception cref="LogDamagedException">The file is missing, damaged, or belongs to another node or format, or another store keeps this node's log. Nothing was changed.</exception>
    /// <exception cref="IOException">The file cannot be opened or made.</exception>
    public static LmdbLogStore Open(DataDirectory directory, StoreIdentity identity, LmdbStorageOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(directory);
        ArgumentNullException.ThrowIfNull(identity);
        options ??= new LmdbStorageOptions();
        options.Check();
        return new LmdbLogStore(LmdbFile.Open(directory, identity, options));
    }

    /// <inheritdoc/>
    public void Recover(Action<LogRecord> visit)
    {
        ArgumentNullException.ThrowIfNull(visit);
        RequireCall(!_isRecovered, "Recover was called before; call it once.");
        _isRecovered = true;
        _file.ReadAll((position, record) =>
        {
            _released.AddRange(_needed.Note(record, position));
            _index.Note(record, position);
            Count(record);
            _last = position.Value;
            visit(record);
        });
        Interlocked.Exchange(ref _syncedUpTo, _last);
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        ArgumentNullException.ThrowIfNull(onSynced);
        ArgumentNullException.ThrowIfNull(onFailed);
        RequireCall(_isRecovered && _thread is null, "Call Recover, then Start, once each.");
        _last = _file.LastStart is { } start ? checked(Math.Max(start, _last) + RunGap) : 0;
        _file.NoteStart(_last);
        Interlocked.Exchange(ref _syncedUpTo, _last);
        _thread = new Thread(() => Run(onSynced, onFailed)) { IsBackground = true, Name = "Dike LMDB log" };
        _thread.Start();
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">A record is larger than 1 GiB. None was queued.</exception>
    /// <exception cref="IOException">An earlier write failed: the log takes nothing more.</exception>
    /// <exception cref="ObjectDisposedException">The log was closed.</exception>
    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        RequireCall(_thread is not null, "Call Recover and Start before the first append.");
        foreach (ref readonly LogRecord record in records)
        {
            if (LogRecordCodec.Measure(record) is > MaxRecordBytes and long bytes)
            {
                throw new ArgumentException($"A record of group {record.Group} has {bytes} bytes, at most {MaxRecordBytes} can be written. Nothing was queued.", nameof(records));
            }
        }

        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (_failure is not null)
            {
                throw new IOException($"The log takes nothing more since a write failed: {_failure.Message}", _failure);
            }

            foreach (ref readonly LogRecord record in records)
            {
                Count(record);
            }

            _queued.AddRange(records);
            _last += records.Length;
            Monitor.Pulse(_gate);
            return new LogPosition(_last);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) => _index.Read(group, first, last, (position, from, through) => _file.Read(position, group, from, through));

    /// <inheritdoc/>
    /// <remarks>Those with the longest logs, once the file is nearly full: they take no commands then, so none would come to a snapshot by itself. A short log would be copied, which frees nothing.</remarks>
    public IReadOnlyList<GroupId> TakeCheckpointRequests()
    {
        lock (_gate)
        {
            _looksWhileFull = _file.IsNearLimit ? (_looksWhileFull % LooksPerRequest) + 1 : 0;
            if (_looksWhileFull != 1)
            {
                return [];
            }

            long most = _bytes.Values.DefaultIfEmpty().Max();
            return [.. _bytes.Where(group => 2 * group.Value >= most).Select(static group => group.Key).OrderBy(static group => group.Value)];
        }
    }

    /// <inheritdoc/>
    public void Abandon()
    {
        Close(drop: true);
        EndAsync().GetAwaiter().GetResult();
    }

    /// <summary>Writes and reports what is queued, and closes the file.</summary>
    /// <returns>Ends when all that is done.</returns>
    public async ValueTask DisposeAsync()
    {
        Close(drop: false);
        await EndAsync().ConfigureAwait(false);
    }

    private static void RequireCall(bool condition, string message)
    {
        if (!condition)
        {
            throw new InvalidOperationException(message);
        }
    }

    private void Count(in LogRecord record) => _bytes[record.Group] = LogRecordCodec.Measure(record) + (record.Write is CheckpointWrite ? 0 : _bytes.GetValueOrDefault(record.Group));

    private void Close(bool drop)
    {
        lock (_gate)
        {
            _isClosed = true;
            _isDropping |= drop;
            Monitor.Pulse(_gate);
        }
    }

    private Task EndAsync()
    {
        RequireCall(Thread.CurrentThread != _thread, "A callback of the log cannot wait for the log's end.");
        if (_thread is null)
        {
            _file.Dispose();
            return Task.CompletedTask;
        }

        return _ended.Task;
    }

    private void Run(Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
        try
        {
            while (Take() is { Count: > 0 } records)
            {
                Write(records);
                if (!Volatile.Read(ref _isDropping))
                {
                    onSynced(SyncedUpTo);
                }
            }
        }
        catch (IOException error)
        {
            // What is on disk is not known any more: nothing is written again, and whoever waits for a sync is told once.
            lock (_gate)
            {
                _failure = error;
            }

            if (!Volatile.Read(ref _isDropping))
            {
                onFailed(error);
            }
        }

        _file.Dispose();
        _ended.SetResult();
    }

    /// <summary>Waits for records and takes all of them; none once the log is closed and everything was taken.</summary>
    private List<LogRecord> Take()
    {
        lock (_gate)
        {
            while (_queued.Count == 0 && !_isClosed)
            {
                Monitor.Wait(_gate);
            }

            List<LogRecord> taken = _isDropping ? [] : _queued;
            _queued = [];
            return taken;
        }
    }

    private void Write(List<LogRecord> records)
    {
        long first = _syncedUpTo + 1;
        for (int i = 0; i < records.Count; i++)
        {
            _released.AddRange(_needed.Note(records[i], new LogPosition(first + i)));
        }

        _file.Write(first, records, _released);
        _released.Clear();
        for (int i = 0; i < records.Count; i++)
        {
            _index.Note(records[i], new LogPosition(first + i));
        }

        Interlocked.Exchange(ref _syncedUpTo, first + records.Count - 1);
    }
}
