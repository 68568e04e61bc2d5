using Dike.Paxos;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>Reads one end of a connection. No plan falsifies bytes, so a frame that cannot be read fails the run.</summary>
internal sealed class FrameReceiver(Action<FrameKind, ReadOnlySpan<byte>> onFrame, Action<string> onClosed) : IFrameReceiver
{
    /// <summary>For a connection between a client and a node.</summary>
    public static FrameReceiver Of(Action<Frame> onFrame, Action<string> onClosed) =>
        new((kind, body) => onFrame(FrameCodec.Read(kind, body)), onClosed);

    public void OnFrame(IConnection connection, FrameKind kind, ReadOnlySpan<byte> body) => onFrame(kind, body);

    public void OnClosed(IConnection connection, string reason)
    {
        Invariant.Require(!connection.IsHostile, $"{connection.RemoteAddress} has sent a frame that cannot be read: {reason}");
        onClosed(reason);
    }
}
