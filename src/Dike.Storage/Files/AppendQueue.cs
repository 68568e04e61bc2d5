using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>What waits to be written: the shard adds, whoever writes takes everything at once. Hands out the positions, one per record, in order.</summary>
internal sealed class AppendQueue
{
    private const long MaxRecordBytes = 1L << 30;
    private readonly object _gate = new();
    private List<LogRecord> _queued = [];
    private List<LogRecord> _taken = [];
    private long _queuedBytes;
    private long _lastPosition;
    private bool _isPoked;
    private bool _closed;
    private bool _dropping;
    private Exception? _failure;

    /// <param name="start">The position before the first.</param>
    public AppendQueue(long start)
    {
        Start = start;
        _lastPosition = start;
    }

    /// <summary>The position before the first.</summary>
    public long Start { get; }

    /// <summary>Whether the log was abandoned: nothing is written or reported any more.</summary>
    public bool IsDropping
    {
        get
        {
            lock (_gate)
            {
                return _dropping;
            }
        }
    }

    /// <summary>Whether anything waits to be taken.</summary>
    public bool HasRecords
    {
        get
        {
            lock (_gate)
            {
                return _queued.Count > 0;
            }
        }
    }

    /// <summary>Adds all records or none. Whoever adds calls <see cref="Wake"/>, or sees to it that they are taken.</summary>
    /// <returns>The position of the last.</returns>
    public long Add(ReadOnlySpan<LogRecord> records)
    {
        long total = 0;
        foreach (ref readonly LogRecord record in records)
        {
            long bytes = RecordFormat.Measure(record.Write);
            total += bytes;
            if (bytes > MaxRecordBytes)
            {
                throw new ArgumentException(
                    $"A record of group {record.Group} has {bytes} bytes, at most {MaxRecordBytes} can be written. Nothing was queued.", nameof(records));
            }
        }

        lock (_gate)
        {
            if (_failure is not null)
            {
                throw new IOException($"The journal takes nothing more since a write or sync failed: {_failure.Message}", _failure);
            }

            ObjectDisposedException.ThrowIf(_closed, typeof(WriteAheadLog));
            _queued.AddRange(records);
            _queuedBytes += total;
            _lastPosition = checked(_lastPosition + records.Length);
            return _lastPosition;
        }
    }

    /// <summary>Ends the wait of whoever waits for records.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _isPoked = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits for records, for <see cref="Wake"/>, or until the time is over.</summary>
    /// <returns>False once the queue is closed and empty.</returns>
    public bool Wait(TimeSpan patience)
    {
        lock (_gate)
        {
            if (_queued.Count == 0 && !_closed && !_isPoked)
            {
                Monitor.Wait(_gate, patience);
            }

            _isPoked = false;
            return _queued.Count > 0 || !_closed;
        }
    }

    /// <summary>Takes all records there are. They are valid until the next call, which must not come from two threads at once.</summary>
    /// <param name="lastPosition">The position of the last of them, if there are any.</param>
    /// <param name="bytes">How many bytes they take together.</param>
    public ReadOnlySpan<LogRecord> Take(out long lastPosition, out long bytes)
    {
        lock (_gate)
        {
            _taken.Clear();
            (_queued, _taken) = (_taken, _queued);
            (lastPosition, bytes, _queuedBytes) = (_lastPosition, _queuedBytes, 0);
            return CollectionsMarshal.AsSpan(_taken);
        }
    }

    /// <summary>Takes nothing more.</summary>
    /// <param name="drop">Whether what is queued is dropped; else it is still taken.</param>
    public void Close(bool drop)
    {
        lock (_gate)
        {
            _closed = true;
            if (drop)
            {
                _dropping = true;
                _queued.Clear();
            }

            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Takes nothing more, and says why to whoever adds.</summary>
    public void Fail(Exception error)
    {
        lock (_gate)
        {
            Invariant.Require(_failure is null);
            _failure = error;
            _queued.Clear();
            _closed = true;
            Monitor.Pulse(_gate);
        }
    }
}
