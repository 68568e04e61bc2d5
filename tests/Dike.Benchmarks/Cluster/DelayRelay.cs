using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Dike.Benchmarks.Cluster;

/// <summary>
/// Forwards loopback connections to one address, and holds all bytes back for a fixed time in each direction. Unlike the kernel's <c>netem</c>,
/// it needs no privileges, but it takes some of the cores' time. Linux only. It ends with its process.
/// </summary>
internal sealed partial class DelayRelay
{
    private const int BufferBytes = 256 << 10;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _target;
    private readonly TimeSpan _delay;

    public DelayRelay(string target, TimeSpan delay)
    {
        _target = IPEndPoint.Parse(target);
        _delay = delay;
        _listener.Start();
        RunThread(Accept);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The timers of .NET count whole milliseconds.</summary>
    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int SleepMicroseconds(uint microseconds);

    private static void RunThread(Action work) => new Thread(() => work()) { IsBackground = true }.Start();

    private static void Receive(Socket from, BlockingCollection<(long Received, byte[] Bytes)> held)
    {
        byte[] buffer = new byte[BufferBytes];
        for (int count; (count = from.Receive(buffer, SocketFlags.None, out _)) > 0;)
        {
            held.Add((Stopwatch.GetTimestamp(), buffer[..count]));
        }

        held.CompleteAdding();
    }

    private void Accept()
    {
        while (true)
        {
            Socket caller = _listener.AcceptSocket();
            caller.NoDelay = true;
            var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                server.Connect(_target);
            }
            catch (SocketException)
            {
                caller.Dispose();
                server.Dispose();
                continue;
            }

            Forward(caller, server);
            Forward(server, caller);
        }
    }

    private void Forward(Socket from, Socket to)
    {
        BlockingCollection<(long Received, byte[] Bytes)> held = [];
        RunThread(() => Receive(from, held));
        RunThread(() => Send(held, to));
    }

    private void Send(BlockingCollection<(long Received, byte[] Bytes)> held, Socket to)
    {
        foreach ((long received, byte[] bytes) in held.GetConsumingEnumerable())
        {
            for (TimeSpan left; (left = _delay - Stopwatch.GetElapsedTime(received)) > TimeSpan.Zero;)
            {
                _ = SleepMicroseconds((uint)Math.Ceiling(left.TotalMicroseconds));
            }

            // A socket that has failed ends the thread that reads it, and thereby the other direction.
            to.Send(bytes, SocketFlags.None, out _);
        }

        try
        {
            to.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The other end has closed it first.
        }
    }
}
