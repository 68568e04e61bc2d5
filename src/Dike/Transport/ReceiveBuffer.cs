using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// What has arrived on a connection and is not handled yet. Grows with the bytes that have come, never with a length that was announced, and gives its memory back after a burst. Owned by
/// the reading task of a <see cref="TcpConnection"/>.
/// </summary>
internal sealed class ReceiveBuffer
{
    private const int InitialBytes = 16 << 10;

    /// <summary>Up to this size it also grows when a read has filled it: what one read brings is one turn, so calls that came together would be cut into batches with a sync each.</summary>
    private const int AmpleBytes = 128 << 10;

    /// <summary>Less room than this is not worth a call to the system.</summary>
    private const int LeastRoomBytes = 4 << 10;

    // Above this size an emptied buffer is not kept: one burst must not hold memory for the life of the connection.
    private const int MaxKeptBytes = 1 << 20;

    private byte[] _bytes = new byte[InitialBytes];
    private int _start;
    private int _end;

    /// <summary>What has arrived and is not taken. Valid until <see cref="Room"/>.</summary>
    public ReadOnlySpan<byte> Waiting => _bytes.AsSpan(_start.._end);

    /// <summary>Where the next bytes go.</summary>
    public Memory<byte> Room()
    {
        int waiting = _end - _start;
        if (waiting == 0 && _bytes.Length > MaxKeptBytes)
        {
            (_bytes, _start, _end) = (new byte[InitialBytes], 0, 0);
        }

        bool isTight = _end == _bytes.Length && _bytes.Length < AmpleBytes;
        if (waiting == 0 && !isTight)
        {
            (_start, _end) = (0, 0);
        }
        else if (_bytes.Length - _end < LeastRoomBytes)
        {
            byte[] into = waiting <= _bytes.Length / 2 && !isTight ? _bytes : new byte[checked((int)Math.Min(2L * _bytes.Length, Array.MaxLength))];
            _bytes.AsSpan(_start, waiting).CopyTo(into);
            (_bytes, _start, _end) = (into, 0, waiting);
        }

        return _bytes.AsMemory(_end);
    }

    /// <summary>So many bytes were written into the last <see cref="Room"/>.</summary>
    public void Received(int count)
    {
        WireFormat.Require(count > 0 && count <= _bytes.Length - _end);
        _end += count;
    }

    /// <summary>The first bytes of what waits are done with.</summary>
    public void Take(int count)
    {
        WireFormat.Require(count > 0 && count <= _end - _start);
        _start += count;
    }
}
