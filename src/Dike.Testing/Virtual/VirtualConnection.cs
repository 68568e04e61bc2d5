using System.Buffers;
using System.Collections.Concurrent;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Testing.Virtual;

/// <summary>One end of a connection in memory. Frames travel as bytes, in order. Any thread may send; the loop delivers.</summary>
internal sealed class VirtualConnection(VirtualNetwork network, VirtualProcess process, string remote, TransportLimits limits, TimeSpan latency)
    : IConnection
{
    /// <summary>One in so many reads waits for all frames that are under way.</summary>
    private const int BurstOdds = 3;

    // Null marks the end of the stream.
    private readonly ConcurrentQueue<VirtualFrame?> _inbox = new();
    private readonly TaskCompletionSource _completion = new();
    private IFrameReceiver? _receiver;
    private bool _isClosed;

    // How many frames the next read takes, and how many of those have arrived.
    private int _burst;
    private int _arrived;

    public VirtualConnection? Peer { get; set; }

    /// <summary>Null while what this end sends goes straight to its peer.</summary>
    public IFrameCarrier? Carrier { get; set; }

    public VirtualProcess Process => process;

    /// <summary>Whether a partition has dropped something that was sent to this end.</summary>
    public bool HasGap { get; private set; }

    public bool IsClosed => _isClosed;

    public string RemoteAddress => remote;

    public Task Completion => _completion.Task;

    public bool IsHostile { get; private set; }

    public long QueuedBytes => 0;

    public bool IsBehind => Carrier?.IsBehind == true;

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
            SendEnd();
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

    /// <summary>A frame, or with null the end of the stream, is on its way to this end.</summary>
    public void Enqueue(VirtualFrame? frame)
    {
        _inbox.Enqueue(frame);
        process.Post(process.Loop.Jitter(latency), Arrive);
    }

    private bool Send(FrameKind kind, ReadOnlyMemory<byte> body)
    {
        if (_isClosed || body.Length > MaxBodyBytes)
        {
            return false;
        }

        if (Carrier is not null)
        {
            return Carrier.Carry(new VirtualFrame(kind, body));
        }

        Peer!.Enqueue(new VirtualFrame(kind, body));
        return true;
    }

    private void SendEnd()
    {
        if (Carrier is null)
        {
            Peer!.Enqueue(null);
        }
        else
        {
            Carrier.CarryEnd();
        }
    }

    /// <summary>A busy reader of a socket finds many frames at once, and its node handles them in one turn. No frame is read early.</summary>
    private void Arrive()
    {
        HasGap |= network.IsCut(Peer!.Process.Host, process.Host);
        if (_arrived == 0)
        {
            int underWay = _inbox.Count;
            _burst = underWay > 1 && process.Loop.NextRandom() % BurstOdds == 0 ? underWay : 1;
        }

        _arrived++;
        if (_arrived == _burst)
        {
            _arrived = 0;
            Read(_burst);
        }
    }

    private void Read(int count)
    {
        bool hasRead = false;
        bool hasEnded = false;
        for (int left = count; left > 0; left--)
        {
            if (!_inbox.TryDequeue(out VirtualFrame? next) || HasGap || hasEnded || _isClosed)
            {
                continue;
            }

            if (next is { } frame)
            {
                hasRead |= TryHandOver(frame.Kind, frame.Body.Span);
            }
            else
            {
                hasEnded = true;
            }
        }

        if (hasRead)
        {
            _receiver!.OnRead();
        }

        if (hasEnded)
        {
            Abort("the other end closed the connection");
        }
    }

    private bool TryHandOver(FrameKind kind, ReadOnlySpan<byte> body)
    {
        try
        {
            _receiver!.OnFrame(this, kind, body);
            return true;
        }
        catch (InvalidFrameException error)
        {
            IsHostile = true;
            Abort(error.Message);
            return false;
        }
    }
}
