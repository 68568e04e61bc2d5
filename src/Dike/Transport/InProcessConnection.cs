using Dike.Security;
using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// One end of a connection within a process. Frames are encoded and bounded as on TCP, so the receiver checks and authorizes them alike.
/// A thread pool work item delivers all that has gathered. There are no priority lanes, because only clients use it.
/// </summary>
internal sealed class InProcessConnection : IConnection, IThreadPoolWorkItem
{
    /// <summary>About what one read of a socket brings. A larger burst in one turn could exceed the node's limits on waiting calls.</summary>
    private const int MaxBytesPerRead = 128 << 10;

    private readonly TransportLimits _limits;
    private readonly InProcessConnection _other;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Guards the fields below, which describe what arrives at this end.
    private readonly Lock _lock = new();
    private readonly SendLane _inbox = new();
    private IFrameReceiver? _receiver;
    private string? _reason;
    private long _inboxBytes;
    private bool _isDelivering;

    private InProcessConnection(string address, TransportLimits clientLimits, TransportLimits nodeLimits, TlsIdentity? caller) =>
        (RemoteAddress, _limits, _other) = (address, clientLimits, new InProcessConnection(this, nodeLimits, caller));

    private InProcessConnection(InProcessConnection client, TransportLimits limits, TlsIdentity? caller) =>
        (RemoteAddress, RemoteIdentity, _limits, _other) = ("this process", caller, limits, client);

    public string RemoteAddress { get; }

    public TlsIdentity? RemoteIdentity { get; }

    public Task Completion => _completion.Task;

    public bool IsHostile { get; private set; }

    public long QueuedBytes => Volatile.Read(ref _other._inboxBytes);

    public bool IsBehind => QueuedBytes > _limits.MaxQueuedBytes / 2;

    /// <param name="address">The node's address, for messages.</param>
    /// <param name="clientLimits">Bounds what the client sends.</param>
    /// <param name="nodeLimits">Bounds what the node sends.</param>
    /// <param name="caller">What the client's certificate would prove, or null in plaintext.</param>
    public static (IConnection Client, IConnection Node) CreatePair(
        string address, TransportLimits clientLimits, TransportLimits nodeLimits, TlsIdentity? caller)
    {
        var client = new InProcessConnection(address, clientLimits, nodeLimits, caller);
        return (client, client._other);
    }

    public void Start(IFrameReceiver receiver, bool hasOwnThread = false)
    {
        receiver.OnOpened();
        lock (_lock)
        {
            WireFormat.Require(_receiver is null);
            _receiver = receiver;
            Schedule();
        }
    }

    public bool Send(Frame frame)
    {
        int maxBodyBytes = _limits.MaxFrameBytes - FrameHeader.Size;
        return _other.TryQueue(frame.Kind, frame, FrameCodec.Write, out int bodyBytes)
            || (bodyBytes > maxBodyBytes && frame.InsteadOfTooLarge(bodyBytes, maxBodyBytes) is { } instead
                && _other.TryQueue(instead.Kind, instead, FrameCodec.Write, out _));
    }

    public bool Send(FrameKind kind, Action<WireWriter> writeBody) =>
        _other.TryQueue(kind, writeBody, static (write, output) => write(new WireWriter(output)), out _);

    public async Task CloseAsync(string reason)
    {
        End(reason, dropsInbox: true);
        _other.End("the other end closed the connection", dropsInbox: false);

        // Waits for the other end too, so that a client has its last answers before its node has stopped.
        await Task.WhenAll(Completion, _other.Completion).WaitAsync(_limits.CloseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Abort(string reason)
    {
        End(reason, dropsInbox: true);
        _other.End("the other end cut the connection", dropsInbox: true);
    }

    public ValueTask DisposeAsync()
    {
        Abort("disposed");
        return new ValueTask(CloseAsync("disposed"));
    }

    void IThreadPoolWorkItem.Execute()
    {
        Exception? fault = Guard(static connection => connection.Deliver());
        lock (_lock)
        {
            if (_inbox.Filling.Count == 0)
            {
                _inbox.Clear();
            }

            Volatile.Write(ref _inboxBytes, _inbox.Filling.Count);
            if (_reason is null || _inboxBytes > 0)
            {
                // It queues up again in place of a loop, so that callers who are ahead in the pool join the next batch.
                _isDelivering = false;
                Schedule();
                return;
            }
        }

        fault = Guard(static connection => connection._receiver!.OnClosed(connection, connection._reason!)) ?? fault;
        _ = fault is null ? _completion.TrySetResult() : _completion.TrySetException(fault);
    }

    private bool TryQueue<TState>(FrameKind kind, TState state, Action<TState, SendBuffer> writeBody, out int bodyBytes)
    {
        lock (_lock)
        {
            SendBuffer filling = _inbox.Filling;
            (int start, int queued) = (filling.Count, 0);
            try
            {
                filling.GetSpan(FrameHeader.Size);
                filling.Advance(FrameHeader.Size);
                writeBody(state, filling);
                int frameBytes = filling.Count - start;
                bodyBytes = frameBytes - FrameHeader.Size;
                if (_reason is not null || frameBytes > _other._limits.MaxFrameBytes || _inboxBytes + frameBytes > _other._limits.MaxQueuedBytes)
                {
                    return false;
                }

                new FrameHeader(bodyBytes, kind).Write(filling.Patch(start, FrameHeader.Size));
                queued = frameBytes;
                Volatile.Write(ref _inboxBytes, _inboxBytes + queued);
                Schedule();
                return true;
            }
            finally
            {
                filling.TruncateTo(start + queued);
            }
        }
    }

    private void End(string reason, bool dropsInbox)
    {
        lock (_lock)
        {
            _reason ??= reason;
            if (dropsInbox)
            {
                _inbox.Filling.Clear();
            }

            if (_receiver is null)
            {
                _completion.TrySetResult();
            }

            Schedule();
        }
    }

    private void Schedule()
    {
        if (!_isDelivering && _receiver is not null && (_inbox.Filling.Count > 0 || _reason is not null))
        {
            _isDelivering = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void Deliver()
    {
        ReadOnlySpan<byte> batch;
        lock (_lock)
        {
            batch = _inbox.Take().Written.Span;
        }

        int sinceRead = 0;
        while (!batch.IsEmpty)
        {
            FrameHeader header = FrameHeader.Read(batch[..FrameHeader.Size], _limits.MaxFrameBytes);
            _receiver!.OnFrame(this, header.Kind, batch.Slice(FrameHeader.Size, header.BodyBytes));
            batch = batch[(FrameHeader.Size + header.BodyBytes)..];
            sinceRead += FrameHeader.Size + header.BodyBytes;
            if (batch.IsEmpty || sinceRead >= MaxBytesPerRead)
            {
                sinceRead = 0;
                _receiver.OnRead();
            }
        }
    }

    /// <returns>What the receiver threw, unless it only refused a frame.</returns>
    private Exception? Guard(Action<InProcessConnection> callReceiver)
    {
        try
        {
            callReceiver(this);
            return null;
        }
        catch (InvalidFrameException error)
        {
            IsHostile = true;
            Abort(error.Message);
            return null;
        }
#pragma warning disable CA1031 // On a pool thread it would end the process. It ends the connection, and Completion carries it on.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Abort($"the receiver failed: {error.Message}");
            return error;
        }
    }
}
