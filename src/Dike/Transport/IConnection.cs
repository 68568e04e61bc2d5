using Dike.Security;
using Dike.Wire;

namespace Dike.Transport;

/// <summary>An ordered stream of frames in both directions. <see cref="TcpConnection"/> documents each member's contract.</summary>
internal interface IConnection : IAsyncDisposable
{
    string RemoteAddress { get; }

    TlsIdentity? RemoteIdentity => null;

    Task Completion { get; }

    bool IsHostile { get; }

    long QueuedBytes { get; }

    bool IsBehind { get; }

    void Start(IFrameReceiver receiver, bool hasOwnThread = false);

    void LimitReceivedFrames(int? maxBytes)
    {
    }

    bool Send(Frame frame);

    bool Send(FrameKind kind, Action<WireWriter> writeBody);

    Task CloseAsync(string reason);

    void Abort(string reason);
}
