using System.Net.Sockets;
using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// The sending half of a <see cref="TcpConnection"/>: senders append whole frames to one buffer under a lock, one flush task writes what has gathered
/// in few socket writes, then looks again. So many small frames share a system call, and nobody waits for the socket.
/// It runs in the background, or at the end of the sender's
/// <see cref="SendTurn"/>. Heartbeats have a lane of their own and wait for
/// one write at most: whether a node is alive must not depend on how much it has to say. Bulk has one, too, and leaves behind all that waits, one write at a time.
/// </summary>
/// <remarks>Always holds: at most one flush task runs; the frames of a lane leave in the order of <see cref="TrySend"/>; after the end nothing is queued.</remarks>
internal sealed class FrameSender(Socket socket, TransportLimits limits, Func<bool> avoidsPool, Action<string> onBroken) : IThreadPoolWorkItem
{
    /// <summary>About what a socket takes at once. More goes to another thread, because the other end may read as fast as it is written.</summary>
    private const int MaxBytesInTurn = 256 << 10;

    /// <summary>How often a thread that waits for a full socket checks whether the connection has moved to the pool.</summary>
    private static readonly TimeSpan FullSocketWait = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SendLane _ordinary = new();
    private readonly SendLane _urgent = new();
    private readonly BatchCutter _cutter = new();

    // Made when the first bulk comes: most connections never carry any.
    private BulkLane? _bulk;
    private TlsChannel? _tls;
    private bool _isFlushTaskRunning;
    private bool _isStarted;
    private bool _isEnded;

    // Where the flush task stands, so that another thread can continue it when the socket is full.
    private ReadOnlyMemory<byte> _unsent;
    private Step _step;
    private bool _hasBulk;

    private enum Step
    {
        Batch,
        Urgent,
        Ordinary,
        Bulk,
    }

    /// <summary>Bytes queued and not yet handed to the socket.</summary>
    public long QueuedBytes
    {
        get
        {
            lock (_lock)
            {
                return _ordinary.Count + _urgent.Count + (_bulk?.Count ?? 0);
            }
        }
    }

    /// <summary>Whether more than half of what may wait does, heartbeats and bulk not counted.</summary>
    public bool IsBehind
    {
        get
        {
            lock (_lock)
            {
                return _ordinary.Count > limits.MaxQueuedBytes / 2;
            }
        }
    }

    /// <summary>Completes when <see cref="EndAsync"/> or <see cref="Stop"/> was called and nothing is left to send.</summary>
    public Task Drained => _drained.Task;

    /// <summary>Queues one frame; never blocks. False if it was not queued: ended, queue full, or larger than a frame may be.</summary>
    public bool TrySend<TState>(FrameKind kind, TState state, Action<TState, SendBuffer> writeBody, out int bodyBytes)
    {
        bodyBytes = 0;
        lock (_lock)
        {
            if (_isEnded)
            {
                return false;
            }

            SendBuffer filling = FillingOf(kind);
            int start = filling.Count;
            bool isComplete = false;
            try
            {
                filling.GetSpan(FrameHeader.Size);
                filling.Advance(FrameHeader.Size);
                writeBody(state, filling);
                bodyBytes = filling.Count - start - FrameHeader.Size;
                isComplete = bodyBytes <= limits.MaxFrameBytes - FrameHeader.Size && HasRoom(kind, FrameHeader.Size + bodyBytes);
            }
            finally
            {
                // A part of a frame in the stream would turn all that follows into garbage, so it goes even when the caller's delegate throws.
                if (!isComplete)
                {
                    filling.TruncateTo(start);
                }
            }

            if (!isComplete)
            {
                return false;
            }

            new FrameHeader(bodyBytes, kind).Write(filling.Patch(start, FrameHeader.Size));
            WakeFlushTask();
            return true;
        }
    }

    /// <summary>Lets queued frames go; what was sent before <see cref="Start"/> waits until then.</summary>
    public void Start(TlsChannel? tls)
    {
        lock (_lock)
        {
            _tls = tls;
            _isStarted = true;
            WakeFlushTask();
        }
    }

    /// <summary>Accepts no more frames; completes when what is queued has been handed to the socket.</summary>
    public Task EndAsync()
    {
        lock (_lock)
        {
            _isEnded = true;
            CompleteIfDrained();
        }

        return Drained;
    }

    /// <summary>Accepts no more frames and drops what is queued: the socket is gone.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            _isEnded = true;
            // The flush task may still read what is leaving.
            _ordinary.Filling.Clear();
            _urgent.Filling.Clear();
            _bulk?.Filling.Clear();
            CompleteIfDrained();
        }
    }

    /// <summary>Writes what has gathered, on this thread if it is little. Called by <see cref="SendTurn"/> for a flush that <see cref="TrySend"/> has begun.</summary>
    public void Flush()
    {
        if (QueuedBytes <= MaxBytesInTurn)
        {
            Write(mayBlock: false);
        }
        else
        {
            FlushInBackground();
        }
    }

    private bool HasWaiting => _ordinary.Filling.Count + _urgent.Filling.Count > 0 || _bulk is { Count: > 0 };

    private Action BlockingWrite => field ??= () => Write(mayBlock: true);

    void IThreadPoolWorkItem.Execute() => Write(mayBlock: false);

    private SendBuffer FillingOf(FrameKind kind) => kind switch
    {
        FrameKind.Heartbeat => _urgent.Filling,
        FrameKind.BulkMessages => (_bulk ??= new BulkLane()).Filling,
        _ => _ordinary.Filling,
    };

    /// <summary>Whether a frame that has just been appended may stay.</summary>
    private bool HasRoom(FrameKind kind, int frameBytes) => kind switch
    {
        FrameKind.Heartbeat => _urgent.Count <= limits.MaxQueuedBytes,
        FrameKind.BulkMessages => _bulk!.Count <= Math.Max(limits.MaxQueuedBulkBytes, frameBytes),
        _ => _ordinary.Count <= limits.MaxQueuedBytes,
    };

    private void WakeFlushTask()
    {
        if (_isStarted && !_isFlushTaskRunning && HasWaiting)
        {
            _isFlushTaskRunning = true;
            if (!SendTurn.TryGather(this))
            {
                FlushInBackground();
            }
        }
    }

    private void CompleteIfDrained()
    {
        if (_isEnded && !_isFlushTaskRunning && (!HasWaiting || !_isStarted))
        {
            _drained.TrySetResult();
        }
    }

    private void FlushInBackground()
    {
        if (avoidsPool())
        {
            OwnThreads.Run(BlockingWrite);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>The flush task: writes until nothing is queued, or hands the rest to a thread or callback that can wait for the socket.</summary>
    private void Write(bool mayBlock)
    {
        try
        {
            while (!TryWriteAll())
            {
                if (!avoidsPool())
                {
                    _ = ContinueOnPoolAsync();
                    return;
                }

                if (!mayBlock)
                {
                    OwnThreads.Run(BlockingWrite);
                    return;
                }

                socket.Poll(FullSocketWait, SelectMode.SelectWrite);
            }
        }
#pragma warning disable CA1031 // A failed write ends its connection, not the turn or the process that ran it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Break(e);
        }
    }

    private async Task ContinueOnPoolAsync()
    {
        try
        {
            _unsent = _unsent[await socket.SendAsync(_unsent, SocketFlags.None).ConfigureAwait(false)..];
            FlushInBackground();
        }
        catch (Exception e) when (TlsChannel.IsFailure(e))
        {
            Break(e);
        }
    }

    private void Break(Exception error)
    {
        EndFlushTask();
        onBroken($"sending failed: {error.Message}");
    }

    /// <returns>True if the flush task has ended, false if the socket is full.</returns>
    private bool TryWriteAll()
    {
        // Not earlier, because the TLS handshake blocks.
        if (socket.Blocking)
        {
            socket.Blocking = false;
        }

        while (true)
        {
            while (!_unsent.IsEmpty)
            {
                int sent = socket.Send(_unsent.Span, SocketFlags.None, out SocketError error);
                if (error != SocketError.Success)
                {
                    return error == SocketError.WouldBlock ? false : throw new SocketException((int)error);
                }

                _unsent = _unsent[sent..];
            }

            // An empty slice would keep the buffer of a burst alive.
            _unsent = default;
            if (_step == Step.Batch && !TakeBatch(out _hasBulk))
            {
                return true;
            }

            ReadOnlyMemory<byte> write = NextWrite();
            _unsent = _tls is null || write.IsEmpty ? write : _tls.Encrypt(write.Span);
        }
    }

    /// <summary>Heartbeats go before each piece of a batch. Bulk gets one write after each batch, so that it cannot starve.</summary>
    private ReadOnlyMemory<byte> NextWrite()
    {
        switch (_step)
        {
            case Step.Batch or Step.Urgent:
                _step = Step.Ordinary;
                return TakeUrgent();
            case Step.Ordinary:
                ReadOnlyMemory<byte> piece = _cutter.Next();
                _step = piece.IsEmpty ? Step.Bulk : Step.Urgent;
                return piece;
            default:
                _step = Step.Batch;
                return _hasBulk ? TakeBulk() : default;
        }
    }

    private bool TakeBatch(out bool hasBulk)
    {
        lock (_lock)
        {
            WireFormat.Require(_isFlushTaskRunning);
            hasBulk = _bulk is { Count: > 0 };
            if (!HasWaiting)
            {
                _ordinary.Clear();
                _urgent.Clear();
                _bulk?.Clear();
                _isFlushTaskRunning = false;
                CompleteIfDrained();
                return false;
            }

            _cutter.Begin(_ordinary.Take());
            return true;
        }
    }

    private ReadOnlyMemory<byte> TakeUrgent()
    {
        lock (_lock)
        {
            return _urgent.Take().Written;
        }
    }

    private ReadOnlyMemory<byte> TakeBulk()
    {
        lock (_lock)
        {
            return _bulk!.Next();
        }
    }

    private void EndFlushTask()
    {
        lock (_lock)
        {
            _isEnded = true;
            _isFlushTaskRunning = false;
            _ordinary.Clear();
            _urgent.Clear();
            _bulk = null;
            _unsent = default;
            CompleteIfDrained();
        }
    }
}
