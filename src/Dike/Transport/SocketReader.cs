using System.Net.Sockets;

namespace Dike.Transport;

/// <summary>
/// Reads a socket. While the connection has a reader thread, reads block and return completed. Once the receiver gives the thread up,
/// they are asynchronous: the thread ends at the next wait, and the pool continues.
/// </summary>
internal sealed class SocketReader(Socket socket)
{
    public Socket Socket => socket;

    /// <summary>The receiver for which a thread reads, or null on the pool.</summary>
    public IFrameReceiver? ThreadOwner { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool HasThread => ThreadOwner is not null;

    public ValueTask<int> ReadAsync(Memory<byte> room) =>
        TryReadOnThread(room.Span) is int count ? new ValueTask<int>(count) : socket.ReceiveAsync(room, SocketFlags.None);

    private int? TryReadOnThread(Span<byte> room)
    {
        if (ThreadOwner is not { } owner)
        {
            return null;
        }

        // TLS waits with an empty read before it rents a buffer, which here would only cost system calls.
        if (room.IsEmpty)
        {
            return 0;
        }

        TimeSpan timeout = owner.ThreadIdleTimeout;
        while (timeout != TimeSpan.Zero && (socket.Poll(timeout, SelectMode.SelectRead) || timeout == Timeout.InfiniteTimeSpan))
        {
            int count = socket.Receive(room, SocketFlags.None, out SocketError error);
            if (error != SocketError.WouldBlock)
            {
                return error == SocketError.Success ? count : throw new SocketException((int)error);
            }
        }

        ThreadOwner = null;
        owner.OnThreadReleased();
        return null;
    }
}
