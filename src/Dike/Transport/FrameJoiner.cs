using System.Buffers;
using Dike.Wire;

namespace Dike.Transport;

/// <summary>
/// Puts the frames of one lane together that arrive in pieces, one after the other. Holds what has arrived, never what was announced, and never more than a frame may have. Used by the reading task
/// of a <see cref="TcpConnection"/>.
/// </summary>
internal sealed class FrameJoiner(int maxFrameBytes)
{
    private readonly SendBuffer _body = new();
    private FrameKind? _kind;

    public int MaxFrameBytes { get; set; } = maxFrameBytes;

    /// <summary>Whether the last piece of a frame is still to come.</summary>
    public bool IsOpen => _kind is not null;

    /// <summary>What has arrived of it.</summary>
    public ReadOnlySpan<byte> Body => _body.Written.Span;

    /// <summary>Takes a piece. True if it was the last: <see cref="Body"/> is whole then, and to be cleared.</summary>
    /// <exception cref="InvalidFrameException">The piece does not continue what came before, or the frame gets larger than allowed.</exception>
    public bool Add(in FrameHeader header, ReadOnlySpan<byte> piece)
    {
        if (_kind is not null && _kind != header.Kind)
        {
            throw new InvalidFrameException($"a piece of a {header.Kind} frame came within a {_kind} frame");
        }

        if (FrameHeader.Size + _body.Count + piece.Length > MaxFrameBytes)
        {
            throw new InvalidFrameException($"a {header.Kind} frame in pieces is larger than the {MaxFrameBytes} bytes that are allowed");
        }

        _body.Write(piece);

        _kind = header.Kind;
        return header.Part == FramePart.LastPiece;
    }

    /// <summary>The frame was delivered: gives its memory back.</summary>
    public void Clear()
    {
        _body.Clear();
        _kind = null;
    }
}
