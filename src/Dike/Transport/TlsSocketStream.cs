using System.Buffers;
using System.Net.Sockets;
using Dike.Security;

namespace Dike.Transport;

/// <summary>The ciphertext under a <see cref="TlsChannel"/>. Bounds the bytes of the handshake.</summary>
/// <remarks>After the handshake, writes are only collected. <see cref="FrameSender"/> sends them, so TLS never waits for a full socket.</remarks>
/// <param name="reader">Its socket stays the connection's to close.</param>
/// <param name="received">What was read from the socket to tell TLS from plaintext.</param>
internal sealed class TlsSocketStream(SocketReader reader, ReadOnlyMemory<byte> received) : NetworkStream(reader.Socket, ownsSocket: false)
{
    public const int MaxHandshakeBytes = 64 << 10;
    public const byte HandshakeRecord = 22;

    private const byte AlertRecord = 21;

    // TLS may also write while it reads, to answer a key update.
    private readonly Lock _writing = new();
    private readonly SendLane _written = new();
    private ReadOnlyMemory<byte> _received = received;
    private int _handshakeBytes;

    public bool IsHandshaking { get; set; } = true;

    // NetworkStream would copy a subclass's span through an array.
    public override int Read(Span<byte> buffer)
    {
        if (buffer.IsEmpty || !_received.IsEmpty)
        {
            return Replay(buffer);
        }

        // Polling is safe here, below the buffers of TLS, and keeps the wait on this thread.
        Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
        return Count(buffer[..Socket.Receive(buffer)]);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        !_received.IsEmpty ? new ValueTask<int>(Replay(buffer.Span))
        : IsHandshaking ? ReadHandshakeAsync(buffer, cancellationToken)
        : reader.ReadAsync(buffer);

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (IsHandshaking)
        {
            base.Write(buffer);
            return;
        }

        Collect(buffer);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsHandshaking)
        {
            return base.WriteAsync(buffer, cancellationToken);
        }

        Collect(buffer.Span);
        return ValueTask.CompletedTask;
    }

    /// <summary>What was written since the last call. Valid until the next one.</summary>
    public ReadOnlyMemory<byte> TakeWritten()
    {
        lock (_writing)
        {
            return _written.Take().Written;
        }
    }

    private void Collect(ReadOnlySpan<byte> ciphertext)
    {
        lock (_writing)
        {
            _written.Filling.Write(ciphertext);
        }
    }

    private async ValueTask<int> ReadHandshakeAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int count = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        return Count(buffer.Span[..count]);
    }

    private int Replay(Span<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _received.Length);
        _received.Span[..count].CopyTo(buffer);
        _received = _received[count..];
        return Count(buffer[..count]);
    }

    private int Count(ReadOnlySpan<byte> bytes)
    {
        if (!IsHandshaking)
        {
            return bytes.Length;
        }

        if (_handshakeBytes == 0 && bytes is [not (HandshakeRecord or AlertRecord), ..])
        {
            throw new TlsException(
                $"the other end answered in plaintext; set {SecretFormat.Setting} or Dike:Tls on that node, or connect without a secret and TLS");
        }

        _handshakeBytes += bytes.Length;
        return _handshakeBytes <= MaxHandshakeBytes ? bytes.Length : throw new TlsException($"the handshake exceeds {MaxHandshakeBytes} bytes");
    }
}
