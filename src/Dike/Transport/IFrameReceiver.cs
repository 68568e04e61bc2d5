using Dike.Wire;

namespace Dike.Transport;

/// <summary>Takes what a connection receives. Calls come one at a time, in order, on the connection's reading task; they must not block.</summary>
internal interface IFrameReceiver
{
    /// <summary>A lower limit for the next frame while the sender is not authenticated. Such a frame may not come in pieces.</summary>
    int? UnauthenticatedFrameBytes => null;

    /// <summary>How long the connection's reader thread, if any, waits for more bytes before the pool takes over for good.</summary>
    TimeSpan ThreadIdleTimeout => Timeout.InfiniteTimeSpan;

    /// <summary>The pool takes over, after <see cref="ThreadIdleTimeout"/>.</summary>
    void OnThreadReleased()
    {
    }

    /// <summary>An accepted connection has completed its TLS handshake, or has begun in plaintext. Comes before the first frame.</summary>
    void OnOpened()
    {
    }

    /// <summary>A whole frame arrived. <paramref name="body"/> is valid only during the call.</summary>
    /// <exception cref="InvalidFrameException">The body is nonsense: the connection is closed with this reason.</exception>
    void OnFrame(IConnection connection, FrameKind kind, ReadOnlySpan<byte> body);

    /// <summary>Everything that had arrived was handed over: what the frames ask for may be begun now, on this thread. Not called before <see cref="OnClosed"/>.</summary>
    void OnRead()
    {
    }

    /// <summary>The connection has ended; nothing more comes. Called exactly once.</summary>
    void OnClosed(IConnection connection, string reason);
}
