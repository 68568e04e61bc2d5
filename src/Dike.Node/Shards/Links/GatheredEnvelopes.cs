using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>Messages to one node that leave together as one frame. Owned by a <see cref="PeerOutbox"/>.</summary>
internal sealed class GatheredEnvelopes
{
    private readonly ArrayBufferWriter<byte> _envelopes = new();
    private uint _count;

    /// <param name="kind">The kind of the frame.</param>
    public GatheredEnvelopes(FrameKind kind)
    {
        Kind = kind;
        WriteBody = Write;
    }

    public FrameKind Kind { get; }

    /// <summary>Writes the body of the frame.</summary>
    public Action<WireWriter> WriteBody { get; }

    public int Bytes => _envelopes.WrittenCount;

    public bool IsEmpty => _count == 0;

    public void Add(in PeerEnvelope envelope)
    {
        envelope.Write(new WireWriter(_envelopes));
        _count++;
    }

    public void Clear()
    {
        _envelopes.ResetWrittenCount();
        _count = 0;
    }

    private void Write(WireWriter writer)
    {
        writer.UInt32(_count);
        writer.Raw(_envelopes.WrittenSpan);
    }
}
