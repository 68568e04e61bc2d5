using System.Net.Sockets;
using Dike.Security;
using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// A framed connection over one socket. Frames go out in the order in which they were sent, many of them in one write; only heartbeats overtake the others, and all overtake bulk.
/// Received frames go to the receiver.
/// </summary>
/// <remarks>
/// One reading task owns the receiver: <see cref="IFrameReceiver.OnFrame"/> and, at the very end and exactly once, <see cref="IFrameReceiver.OnClosed"/>
/// are called on it and nowhere else. Whoever ends the connection only records the reason (the first one counts) and cuts the socket; the reading task notices.
/// </remarks>
internal sealed class TcpConnection : IConnection
{
    /// <summary>About what one plaintext read brings at most.</summary>
    private const int MaxGatheredBytes = 128 << 10;

    private readonly Socket _socket;
    private readonly TransportLimits _limits;
    private readonly SocketReader _reader;
    private readonly FrameSender _sender;
    private readonly FrameJoiner _joiner;
    private FrameJoiner? _bulkJoiner;
    private int _maxReceivedBytes;
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IFrameReceiver? _receiver;
    private TlsChannel? _tls;
    private bool _isAccepted;
    private string? _reason;
    private int _isStarted;
    private volatile bool _isClosing;

    private TcpConnection(Socket socket, TransportLimits limits, string remoteAddress)
    {
        WireFormat.Require(limits.MaxFrameBytes is >= FrameHeader.MinMaxFrameBytes and <= FrameHeader.MaxMaxFrameBytes);
        Tune(socket, SocketOptionLevel.Tcp, SocketOptionName.NoDelay, 1);
        KeepAlive(socket);
        if (limits.SendBufferBytes is { } bytes)
        {
            Tune(socket, SocketOptionLevel.Socket, SocketOptionName.SendBuffer, bytes);
        }

        _socket = socket;
        _limits = limits;
        RemoteAddress = remoteAddress;
        _reader = new SocketReader(socket);
        _sender = new FrameSender(socket, limits, () => limits.AvoidsPool && _reader.HasThread, Cut);
        _joiner = new FrameJoiner(limits.MaxFrameBytes);
        _maxReceivedBytes = limits.MaxFrameBytes;
    }

    /// <summary>Where the other end is, for messages.</summary>
    public string RemoteAddress { get; }

    /// <summary>What the other end's certificate proves, or null in plaintext. Final before the first frame.</summary>
    public TlsIdentity? RemoteIdentity => _tls?.Remote;

    /// <summary>Completes when the connection has ended and <see cref="IFrameReceiver.OnClosed"/> has returned. Fails only if the receiver itself failed.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Whether it ended because of what the other end sent, as opposed to going away. Final once <see cref="IFrameReceiver.OnClosed"/> is called.</summary>
    public bool IsHostile { get; private set; }

    /// <summary>Bytes queued and not yet handed to the socket.</summary>
    public long QueuedBytes => _sender.QueuedBytes;

    /// <inheritdoc cref="FrameSender.IsBehind"/>
    public bool IsBehind => _sender.IsBehind;

    /// <summary>Connects to <paramref name="address"/> (<c>host:port</c>; the name is resolved anew each time).</summary>
    /// <exception cref="SocketException">Nobody listens there, the name is unknown, or each address took longer than <see cref="TransportLimits.ConnectTimeout"/>.</exception>
    /// <exception cref="DikeConfigurationException"><paramref name="address"/> is not an address.</exception>
    /// <exception cref="IOException">The TLS handshake failed.</exception>
    public static async Task<TcpConnection> ConnectAsync(string address, TransportLimits limits, CancellationToken cancellationToken)
    {
        if (!HostAndPort.TryParse(address, out HostAndPort target))
        {
            throw ErrorText.BadAddress(address);
        }

        Socket socket = await TcpConnector.Default.ConnectAsync(target, limits.ConnectTimeout, cancellationToken).ConfigureAwait(false);
        try
        {
            var connection = new TcpConnection(socket, limits, address);
            if (limits.Tls is { DialsTls: true } tls)
            {
                connection._tls = await TlsChannel.ConnectAsync(connection._reader, target, tls, cancellationToken).ConfigureAwait(false);
            }

            return connection;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Takes over an accepted socket.</summary>
    /// <exception cref="SocketException">The other end has gone already.</exception>
    public static TcpConnection FromAccepted(Socket socket, TransportLimits limits) =>
        new(socket, limits, socket.RemoteEndPoint?.ToString() ?? "unknown address") { _isAccepted = true };

    /// <summary>Starts reading and writing. Call once.</summary>
    /// <param name="receiver">Takes what arrives.</param>
    /// <param name="hasOwnThread">
    /// Whether a thread of its own reads. It wakes up when something arrives, where a task of the pool takes two other threads to get there: the one that watches all sockets, then one of the pool.
    /// For few connections, whose latency counts.
    /// </param>
    public void Start(IFrameReceiver receiver, bool hasOwnThread = false)
    {
        WireFormat.Require(Interlocked.Exchange(ref _isStarted, 1) == 0);
        _receiver = receiver;
        _reader.ThreadOwner = hasOwnThread ? receiver : null;
        if (!_isAccepted || _limits.Tls is null)
        {
            _sender.Start(_tls);
        }

        if (!hasOwnThread || !OwnThreads.TryStart("Dike reader", () => _ = RunAsync()))
        {
            _reader.ThreadOwner = null;
            _ = Task.Run(RunAsync);
        }
    }

    /// <summary>Lowers the limit on received frames, or restores it with null. Call it before the start, or from the receiver.</summary>
    public void LimitReceivedFrames(int? maxBytes) => _maxReceivedBytes = maxBytes ?? _limits.MaxFrameBytes;

    /// <summary>
    /// Queues one frame; never blocks. False if the connection has ended, its queue is over the limit or the frame is larger than the connection carries
    /// (the frame was not queued; for the last case see <see cref="Frame.InsteadOfTooLarge"/>).
    /// </summary>
    public bool Send(Frame frame)
    {
        if (_sender.TrySend(frame.Kind, frame, FrameCodec.Write, out int bodyBytes))
        {
            return true;
        }

        int maxBodyBytes = _limits.MaxFrameBytes - FrameHeader.Size;
        return bodyBytes > maxBodyBytes
            && frame.InsteadOfTooLarge(bodyBytes, maxBodyBytes) is Frame instead
            && _sender.TrySend(instead.Kind, instead, FrameCodec.Write, out _);
    }

    /// <summary>Queues one frame whose body the caller writes, for frames this assembly does not know. Same results as <see cref="Send(Frame)"/>.</summary>
    public bool Send(FrameKind kind, Action<WireWriter> writeBody) =>
        _sender.TrySend(kind, writeBody, static (write, output) => write(new WireWriter(output)), out _);

    /// <summary>
    /// Sends what is queued (bounded by <see cref="TransportLimits.CloseTimeout"/>), then closes. Frames that still arrive are dropped.
    /// Never throws; may be left unawaited.
    /// </summary>
    public async Task CloseAsync(string reason)
    {
        Interlocked.CompareExchange(ref _reason, reason, null);
        _isClosing = true;
        if (Volatile.Read(ref _isStarted) == 0)
        {
            Cut(reason);
        }
        else if (await EndsInTimeAsync(_sender.EndAsync()).ConfigureAwait(false))
        {
            // Closing outright would answer bytes that are still under way from the other end with a reset, and a reset may destroy our last frame
            // before it is read (RFC 1122, 4.2.2.13). So we say that nothing more comes and let the reading task wait for the same from the other end.
            ShutdownSending();
        }

        if (!await EndsInTimeAsync(Completion).ConfigureAwait(false))
        {
            Cut(reason);
        }
    }

    /// <summary>Cuts the connection at once, as a crash would: what is queued is lost and the other end sees a reset.</summary>
    public void Abort(string reason)
    {
        try
        {
            _socket.LingerState = new LingerOption(true, 0);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket has gone already, which is what we want.
        }

        Cut(reason);
    }

    public async ValueTask DisposeAsync()
    {
        Abort("disposed");
        await EndsInTimeAsync(Completion).ConfigureAwait(false);
    }

    /// <summary>
    /// Lets the system ask whether the other end is still there while nothing is sent: one that lost its power says no goodbye, and without this its
    /// connection, and what is kept for it, would stay for ever (RFC 1122, 4.2.3.6). Gone is noticed after 5 s + 3 times 2 s.
    /// </summary>
    private static void KeepAlive(Socket socket)
    {
        Tune(socket, SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1);
        Tune(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 5);
        Tune(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 2);
        Tune(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
    }

    private static void Tune(Socket socket, SocketOptionLevel level, SocketOptionName option, int value)
    {
        try
        {
            socket.SetSocketOption(level, option, value);
        }
        catch (SocketException)
        {
            // Some systems lack an option, and the connection works without it. A broken socket fails its first read.
        }
    }

    private void Cut(string reason)
    {
        Interlocked.CompareExchange(ref _reason, reason, null);
        _sender.Stop();
        _socket.Dispose();
        if (Volatile.Read(ref _isStarted) == 0)
        {
            _tls?.Dispose();
            _completion.TrySetResult();
        }
    }

    private void ShutdownSending()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            Cut("the connection ended while it was being closed");
        }
    }

    // Whether the task ended within the time of a close; its failure, if any, belongs to whoever awaits Completion.
    private async Task<bool> EndsInTimeAsync(Task task)
    {
        await task.WaitPinnedAsync(_limits.CloseTimeout, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private async Task RunAsync()
    {
        string ended;
        Exception? fault = null;
        try
        {
            ended = await ReadFramesAsync().ConfigureAwait(false);
        }
        catch (InvalidFrameException e)
        {
            IsHostile = true;
            ended = e.Message;
        }
        catch (Exception e) when (TlsChannel.IsFailure(e))
        {
            ended = $"receiving failed: {(e.InnerException ?? e).Message}";
        }
#pragma warning disable CA1031 // Whatever the receiver threw: the socket must not outlive its reading task, and Completion carries the exception on.
        catch (Exception e)
#pragma warning restore CA1031
        {
            fault = e;
            ended = $"the receiver failed: {e.Message}";
        }

        Cut(ended);
        if (_tls is { } tls)
        {
            // A write may still be using it.
            _ = _sender.Drained.ContinueWith(_ => tls.Dispose(), TaskScheduler.Default);
        }

        try
        {
            _receiver!.OnClosed(this, _reason!);
        }
        finally
        {
            if (fault is null)
            {
                _completion.TrySetResult();
            }
            else
            {
                _completion.TrySetException(fault);
            }
        }
    }

    private async Task<string> ReadFramesAsync()
    {
        var input = new ReceiveBuffer();
        bool isOpen = !_isAccepted;
        int gathered = 0;
        while (await ReceiveAsync(input.Room()).ConfigureAwait(false) is > 0 and int count)
        {
            input.Received(count);
            if (!isOpen && input.Waiting.Length >= TlsChannel.PrefixBytes)
            {
                isOpen = true;
                await OpenAsync(input).ConfigureAwait(false);
            }

            while (TryReadFrame(input))
            {
            }

            // TLS hands over a record or two at a time. Calls that came together must still share one turn, and so one sync.
            gathered += count;
            if (_tls is null || gathered >= MaxGatheredBytes || _socket.Available == 0)
            {
                gathered = 0;
                _receiver!.OnRead();
            }
        }

        return input.Waiting.IsEmpty && !_joiner.IsOpen && _bulkJoiner is not { IsOpen: true } ? "the other end closed the connection" : "the other end closed the connection in the middle of a frame";
    }

    /// <summary>Tells TLS from plaintext by the first bytes of an accepted connection, and runs the TLS handshake.</summary>
    private async Task OpenAsync(ReceiveBuffer input)
    {
        if (TlsChannel.IsClientHello(input.Waiting))
        {
            if (_limits.Tls is null)
            {
                // Any plaintext answer lets the other end name the cause.
                const string Reason = "the connection began with TLS, but this node speaks only plaintext; set Dike:Cluster:Secret or Dike:Tls";
                Send(new Refused(Reason));
                await EndsInTimeAsync(_sender.EndAsync()).ConfigureAwait(false);
                throw new InvalidFrameException(Reason);
            }

            _tls = new TlsChannel(_reader, input.Waiting.ToArray());
            input.Take(input.Waiting.Length);
            await _tls.AcceptAsync(_limits.Tls.Refresh(), isBlocking: _reader.HasThread).ConfigureAwait(false);
        }

        _sender.Start(_tls);
        _receiver!.OnOpened();
    }

    private ValueTask<int> ReceiveAsync(Memory<byte> room) => _tls is null ? _reader.ReadAsync(room) : _tls.Stream.ReadAsync(room);

    private bool TryReadFrame(ReceiveBuffer input)
    {
        ReadOnlySpan<byte> waiting = input.Waiting;
        if (waiting.Length < FrameHeader.Size)
        {
            return false;
        }

        if (_isClosing)
        {
            input.Take(waiting.Length);
            return false;
        }

        FrameHeader header = FrameHeader.Read(waiting[..FrameHeader.Size], _maxReceivedBytes);
        if (_receiver!.UnauthenticatedFrameBytes is int most && (FrameHeader.Size + header.BodyBytes > most || header.Part != FramePart.Whole))
        {
            throw new InvalidFrameException($"only one whole frame of at most {most} bytes is allowed before authentication");
        }

        if (waiting.Length - FrameHeader.Size < header.BodyBytes)
        {
            return false;
        }

        Take(header, waiting.Slice(FrameHeader.Size, header.BodyBytes));
        input.Take(FrameHeader.Size + header.BodyBytes);
        return true;
    }

    private void Take(in FrameHeader header, ReadOnlySpan<byte> body)
    {
        if (header.Part == FramePart.Whole)
        {
            _receiver!.OnFrame(this, header.Kind, body);
            return;
        }

        FrameJoiner joiner = header.Kind == FrameKind.BulkMessages ? _bulkJoiner ??= new FrameJoiner(_limits.MaxFrameBytes) : _joiner;
        joiner.MaxFrameBytes = _maxReceivedBytes;
        if (joiner.Add(header, body))
        {
            _receiver!.OnFrame(this, header.Kind, joiner.Body);
            joiner.Clear();
        }
    }
}
