using System.Runtime.ExceptionServices;

namespace Dike.Storage.Files;

/// <summary>
/// Has the next segments ready before the current one is full: filling one takes many writes, which no command should wait for. They are also what is left to groups when the disk is full. The
/// journal thread owns it; the one task that it starts touches nothing but <see cref="JournalFiles"/>, which nobody else touches meanwhile.
/// </summary>
/// <param name="files">Makes the segments.</param>
/// <param name="prepared">Segments behind the current one that were prepared before, in order.</param>
/// <param name="options">The length of a new one, and who prepares it.</param>
internal sealed class SegmentSource(JournalFiles files, IEnumerable<Segment> prepared, WriteAheadLogOptions options)
{
    /// <summary>How many segments are ready behind the current one. Where there is no space for another, commands are refused: these are for what groups cannot do without.</summary>
    public const int Reserve = 2;

    // Held for a moment by the journal thread and by the task that prepares, and with it all that follows.
    private readonly object _gate = new();
    private readonly Queue<Segment> _prepared = new(prepared);
    private readonly TaskCompletionSource<IOException> _failed = new();
    private (long Segment, long Lsn) _start = (1, 1);
    private bool _isPreparing;
    private bool _isStopping;
    private bool _isOver;
    private Exception? _failure;
    private TaskCompletionSource _awaited = new();
    private Task? _task;

    /// <summary>Whether all are there: nobody has to look after them.</summary>
    public bool IsReady
    {
        get
        {
            lock (_gate)
            {
                return _prepared.Count >= Reserve && !_isPreparing && !IsForSpace(_failure);
            }
        }
    }

    /// <summary>Why the disk has no space for another segment, or null. Safe to read from any thread.</summary>
    public string? Shortage
    {
        get
        {
            lock (_gate)
            {
                return IsForSpace(_failure) ? _failure!.Message : null;
            }
        }
    }

    /// <summary>Ends, with the reason, when a preparation has failed for anything but a full disk: nothing is prepared any more.</summary>
    public Task<IOException> Failed => _failed.Task;

    /// <summary>Whether a segment is missing, or one can go. For the task, and for the journal thread while there is none.</summary>
    private bool HasWork => _prepared.Count < Reserve || _start.Lsn > files.FirstLsn;

    /// <summary>Starts to prepare what is missing, also if a full disk was in the way before. Segments before <paramref name="start"/> are given up with that, because their files may be used again.</summary>
    /// <param name="start">The first segment that is needed, and its first block.</param>
    public void Prepare((long Segment, long Lsn) start)
    {
        lock (_gate)
        {
            _start = start;
            if (_isPreparing || !(_failure is null ? HasWork : IsForSpace(_failure)))
            {
                return;
            }

            _isPreparing = true;
            _awaited = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Monitor.Pulse(_gate);
        }

        if (options.PreparesAtOnce)
        {
            PrepareAll();
        }
        else
        {
            // A thread of its own: the journal waits for it, and all of the pool's may be busy with what waits for the journal.
            // It stays, because to start one holds up all commands for a millisecond.
            _task ??= Task.Factory.StartNew(Serve, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Gives the next segment that has room for so many blocks besides its header. Waits for it to be made if need be.</summary>
    /// <param name="blocks">How many.</param>
    /// <param name="start">As in <see cref="Prepare"/>.</param>
    /// <exception cref="IOException">It could not be made.</exception>
    public Segment Next(int blocks, (long Segment, long Lsn) start)
    {
        if (blocks >= options.SegmentBytes / BlockFormat.BlockBytes)
        {
            StopPreparing();
        }

        while (TakePrepared() is { } next)
        {
            if (next.Blocks > blocks)
            {
                return next;
            }

            // Too small for one large record: it stays empty, and recovery passes it over.
        }

        // Where a full disk was in the way there may be space by now; if not, this is where it ends.
        GiveUp(start);
        long needed = (blocks + 1L) * BlockFormat.BlockBytes;
        Segment made;
        do
        {
            made = files.AddSegment(Math.Max(options.SegmentBytes, needed));
        }
        while (made.Blocks <= blocks);

        return made;
    }

    /// <summary>Lets the task do what it has begun, and ends it.</summary>
    /// <returns>Why the last segment could not be made, or null.</returns>
    public async Task<Exception?> CompleteAsync()
    {
        lock (_gate)
        {
            _isOver = true;
            Monitor.Pulse(_gate);
        }

        _awaited.TrySetResult();
        await (_task ?? Task.CompletedTask).ConfigureAwait(false);
        return _failure;
    }

    private static bool IsForSpace(Exception? failure) => failure is not null && DiskFullException.IsCauseOf(failure);

    /// <summary>No new one will have room for the record that is to be written, and each that is passed over would be replaced by another like it, without end.</summary>
    private void StopPreparing()
    {
        lock (_gate)
        {
            _isStopping = true;
            while (_isPreparing)
            {
                _awaited.TrySetResult();
                Monitor.Wait(_gate);
            }

            _isStopping = false;
        }
    }

    /// <summary>The oldest that is ready, or about to be; null if there is none and none comes.</summary>
    private Segment? TakePrepared()
    {
        lock (_gate)
        {
            while (_prepared.Count == 0 && _isPreparing)
            {
                _awaited.TrySetResult();
                Monitor.Wait(_gate);
            }

            if (_prepared.TryDequeue(out Segment? next))
            {
                return next;
            }

            if (_failure is not null && !IsForSpace(_failure))
            {
                ExceptionDispatchInfo.Throw(_failure);
            }

            return null;
        }
    }

    private void Serve()
    {
        while (WaitForWork())
        {
            PrepareAll();
        }
    }

    /// <returns>False if there is none, and none will come.</returns>
    private bool WaitForWork()
    {
        lock (_gate)
        {
            while (!_isPreparing && !_isOver)
            {
                Monitor.Wait(_gate);
            }

            return _isPreparing;
        }
    }

    private void PrepareAll()
    {
        // Half of the disk's time is left to commands, as long as nobody waits for a segment.
        Task awaited = _awaited.Task;
        Action<TimeSpan>? rest = options.PreparesAtOnce ? null : new Pace(time => awaited.Wait(time)).Rest;
        Exception? failure = null;
        while (failure is null && MustGoOn(out (long Segment, long Lsn) start, out bool isMissing))
        {
            try
            {
                GiveUp(start, rest);
                if (!isMissing)
                {
                    continue;
                }

                Segment made = files.AddSegment(options.SegmentBytes, rest);
                lock (_gate)
                {
                    _prepared.Enqueue(made);
                    Monitor.Pulse(_gate);
                }
            }
#pragma warning disable CA1031 // Whatever it was is thrown on the journal thread.
            catch (Exception error)
#pragma warning restore CA1031
            {
                failure = error;
            }
        }

        if (failure is null)
        {
            return;
        }

        if (!IsForSpace(failure))
        {
            _failed.SetResult(new IOException($"The next file of the journal '{files.Location}' could not be prepared: {failure.Message}", failure));
        }

        End(failure);
    }

    /// <summary>Whether there is more to do; otherwise this is over.</summary>
    private bool MustGoOn(out (long Segment, long Lsn) start, out bool isMissing)
    {
        lock (_gate)
        {
            (start, isMissing) = (_start, _prepared.Count < Reserve);
            if (HasWork && !_isStopping)
            {
                return true;
            }

            End(failure: null);
            return false;
        }
    }

    private void End(Exception? failure)
    {
        lock (_gate)
        {
            _failure = failure;
            _isPreparing = false;
            Monitor.Pulse(_gate);
        }
    }

    private void GiveUp((long Segment, long Lsn) start, Action<TimeSpan>? rest = null)
    {
        if (start.Lsn > files.FirstLsn)
        {
            files.GiveUp(start.Segment, start.Lsn, rest);
        }
    }
}
