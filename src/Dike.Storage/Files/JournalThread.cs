using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// Who writes for a <see cref="WriteAheadLog"/>: takes what is queued, writes, syncs, reports, in this order. A thread of its own does that, because it blocks in system calls most of its life; where
/// little is queued and the disk is fast, whoever queued it may do it instead, which saves two switches of threads. After a failed write nobody does anything more, ever.
/// </summary>
internal sealed class JournalThread
{
    /// <summary>A disk that took longer for its last write keeps nobody but the journal's own thread waiting.</summary>
    private static readonly TimeSpan FastWrite = TimeSpan.FromMilliseconds(2);

    private readonly AppendQueue _queue;
    private readonly JournalWriter _writer;
    private readonly WriteAheadLogOptions _options;
    private readonly Action<long> _report;
    private readonly Action<Exception> _fail;
    private readonly TaskCompletionSource<Exception?> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Thread _thread;
    private readonly Action _writeAll;
    private readonly Action _mark;

    // Held by whoever writes, and with it all that follows.
    private readonly object _writing = new();
    private readonly WritePace _pace;
    private long _synced;
    private long _writtenAt;
    private long _lookedForSpaceAt;
    private TimeSpan _lastWrite = TimeSpan.MaxValue;
    private bool _isMarked = true;
    private bool _isOver;

    public JournalThread(AppendQueue queue, JournalWriter writer, WriteAheadLogOptions options, Action<long> report, Action<Exception> fail)
    {
        _queue = queue;
        _writer = writer;
        _options = options;
        _report = report;
        _fail = fail;
        _pace = new WritePace(options.Clock, static () => Thread.Yield());
        _synced = queue.Start;
        (_writeAll, _mark) = (WriteAll, Mark);

        // At rest nothing else would wake the thread, and the node would go on with a disk that has failed.
        _ = writer.PreparationFailed.ContinueWith(_ => queue.Wake(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        _thread = new Thread(Run) { IsBackground = true, Name = "Dike journal" };
        _thread.Start();
    }

    /// <summary>Waits for the end; the queue must be closed.</summary>
    /// <returns>Why a segment could not be prepared, unless a failure was reported; or null.</returns>
    public Task<Exception?> EndAsync()
    {
        if (Thread.CurrentThread == _thread)
        {
            throw new InvalidOperationException("A callback of the journal cannot wait for the journal's end.");
        }

        return _ended.Task;
    }

    /// <summary>Writes what is queued on the calling thread, unless somebody writes already, the disk is slow or the journal is busy.</summary>
    /// <returns>Whether it did; otherwise the journal's own thread has to be woken.</returns>
    public bool TryWriteHere()
    {
        // The lock is reentrant, and a report may lead here while its writer still has records to write.
        if (Monitor.IsEntered(_writing) || !Monitor.TryEnter(_writing))
        {
            return false;
        }

        bool isWritten = false;
        try
        {
            if (!_isOver && _lastWrite <= FastWrite && !_pace.IsBusy)
            {
                // The journal's thread sleeps without end once everything is marked as synced and the next segment is there.
                bool sleeps = _isMarked;
                Guard(_writeAll);
                isWritten = true;
                if (sleeps || !_writer.HasNext)
                {
                    _queue.Wake();
                }
            }
        }
        finally
        {
            Monitor.Exit(_writing);
        }

        return isWritten && !_queue.HasRecords;
    }

    /// <inheritdoc cref="IPurgeableLog.TryPurge"/>
    public bool TryPurge(ref long boundary)
    {
        bool isDone = false;
        long known = boundary;
        lock (_writing)
        {
            Guard(() => isDone = !_queue.IsDropping && _writer.TryPurge(ref known, _synced));
        }

        boundary = known;
        _queue.Wake();
        return isDone;
    }

    private void Run()
    {
        // There may have been no space for the next segment when the journal was opened.
        TimeSpan patience = _options.FullDiskDelay;
        while (_queue.Wait(patience))
        {
            lock (_writing)
            {
                _pace.AwaitMore();
                Guard(_writeAll);
                Guard(_mark);
                patience = NextLook();
            }
        }

        lock (_writing)
        {
            if (!_queue.IsDropping)
            {
                Guard(() => _writer.Write([], _synced, BatchKind.Stopped));
            }

            Exception? preparation = _writer.CompleteAsync().GetAwaiter().GetResult();
            if (!_queue.IsDropping && preparation is null)
            {
                Guard(_writer.NoteGroups);
            }

            _writer.Dispose();
            _ended.SetResult(_isOver ? null : preparation);
            _isOver = true;
        }
    }

    private TimeSpan NextLook()
    {
        TimeSpan mark = _isMarked ? Timeout.InfiniteTimeSpan : _options.IdleMarkDelay;
        return _writer.HasNext || (mark != Timeout.InfiniteTimeSpan && mark < _options.FullDiskDelay) ? mark : _options.FullDiskDelay;
    }

    /// <summary>Says on disk that the last records are synced, once nothing has come for a while; and looks after a full disk, however much is written meanwhile.</summary>
    private void Mark()
    {
        if (_isMarked || _options.Clock.GetElapsedTime(_lookedForSpaceAt) >= _options.FullDiskDelay)
        {
            _lookedForSpaceAt = _options.Clock.GetTimestamp();
            _writer.RetryPreparation();
        }

        if (!_isMarked && _options.Clock.GetElapsedTime(_writtenAt) >= _options.IdleMarkDelay && _options.IdleMarkDelay != Timeout.InfiniteTimeSpan)
        {
            _writer.Write([], _synced, BatchKind.Idle);
            _isMarked = true;
        }
    }

    /// <summary>
    /// What is on disk is not known any more after a failure, and the operating system may have dropped the pages of a failed sync: trying again could report success for data that is gone. So nothing is
    /// written again, and whoever waits for a sync is told once.
    /// </summary>
    private void Guard(Action write)
    {
        if (_isOver)
        {
            return;
        }

        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _isOver = true;
            bool isDropping = _queue.IsDropping;
            _queue.Fail(e);
            if (!isDropping)
            {
                _fail(e);
            }
        }
    }

    /// <summary>How many of the first records go into one batch; one at least.</summary>
    private int CountOfBatch(ReadOnlySpan<LogRecord> queued)
    {
        int count = 0;
        long bytes = 0;
        while (count < queued.Length && (bytes += RecordFormat.Measure(queued[count].Write)) <= _options.MaxBatchBytes)
        {
            count++;
        }

        return Math.Max(1, count);
    }

    private void WriteAll()
    {
        if (_writer.PreparationFailed.IsCompleted)
        {
            throw _writer.PreparationFailed.Result;
        }

        ReadOnlySpan<LogRecord> queued = _queue.Take(out long last, out long bytes);
        while (!queued.IsEmpty && !_queue.IsDropping)
        {
            Invariant.Require(last == _synced + queued.Length, $"position {last}, synced {_synced}, {queued.Length} records");
            int count = bytes <= _options.MaxBatchBytes ? queued.Length : CountOfBatch(queued);
            long position = _synced + count;
            long begun = _options.Clock.GetTimestamp();
            _writer.Write(queued[..count], position, BatchKind.Records);
            queued = queued[count..];
            _writtenAt = _options.Clock.GetTimestamp();
            _lastWrite = _options.Clock.GetElapsedTime(begun, _writtenAt);
            _pace.OnWrite(count);
            _synced = position;
            _isMarked = false;
            if (!_queue.IsDropping)
            {
                _report(position);
            }
        }
    }
}
