using System.Buffers;
using System.Collections.Concurrent;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Testing.Virtual;

/// <summary>One end of a connection in memory. Frames travel as bytes, in order. Any thread may send; the loop delivers.</summary>
internal sealed class VirtualConnection(VirtualNetwork network, VirtualProcess process, string remote, TransportLimits limits, TimeSpan latency)
    : IConnection
{
    // Null marks the end of the stream.
    private readonly ConcurrentQueue<(FrameKind Kind, ReadOnlyMemory<byte> Body)?> _inbox = new();
    private readonly TaskCompletionSource _completion = new();
    private IFrameReceiver? _receiver;
    private bool _isClosed;

    public VirtualConnection? Peer { get; set; }

    public VirtualProcess Process => process;

    /// <summary>Whether a partition has dropped something that was sent to this end.</summary>
    public bool HasGap { get; private set; }

    public bool IsClosed => _isClosed;

    public string RemoteAddress => remote;

    public Task Completion => _completion.Task;

    public bool IsHostile { get; private set; }

    public long QueuedBytes => 0;

    public bool IsBehind => false;

    private int MaxBodyBytes => limits.MaxFrameBytes - FrameHeader.Size;

    public void Start(IFrameReceiver receiver, bool hasOwnThread = false) => _receiver = receiver;

    public bool Send(Frame frame)
    {
        var body = new ArrayBufferWriter<byte>();
        FrameCodec.Write(frame, body);
        return body.WrittenCount > MaxBodyBytes && frame.InsteadOfTooLarge(body.WrittenCount, MaxBodyBytes) is { } instead
            ? Send(instead)
            : Send(frame.Kind, body.WrittenMemory);
    }

    public bool Send(FrameKind kind, Action<WireWriter> writeBody)
    {
        var body = new ArrayBufferWriter<byte>();
        writeBody(new WireWriter(body));
        return Send(kind, body.WrittenMemory);
    }

    public void Abort(string reason)
    {
        if (!Interlocked.Exchange(ref _isClosed, true))
        {
            Peer!.Enqueue(null);
            process.Post(TimeSpan.Zero, () =>
            {
                _receiver?.OnClosed(this, reason);
                _completion.SetResult();
            });
        }
    }

    public Task CloseAsync(string reason)
    {
        Abort(reason);
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => new(CloseAsync("disposed"));

    private bool Send(FrameKind kind, ReadOnlyMemory<byte> body)
    {
        if (_isClosed || body.Length > MaxBodyBytes)
        {
            return false;
        }

        Peer!.Enqueue((kind, body));
        return true;
    }

    private void Enqueue((FrameKind Kind, ReadOnlyMemory<byte> Body)? frame)
    {
        _inbox.Enqueue(frame);
        process.Post(process.Loop.Jitter(latency), DeliverOldest);
    }

    private void DeliverOldest()
    {
        HasGap |= network.IsCut(Peer!.Process.Host, process.Host);
        if (!_inbox.TryDequeue(out (FrameKind Kind, ReadOnlyMemory<byte> Body)? next) || HasGap || _isClosed)
        {
            return;
        }

        if (next is not { } frame)
        {
            Abort("the other end closed the connection");
            return;
        }

        try
        {
            _receiver!.OnFrame(this, frame.Kind, frame.Body.Span);
            _receiver.OnRead();
        }
        catch (InvalidFrameException error)
        {
            IsHostile = true;
            Abort(error.Message);
        }
    }
}
