using System.Net;
using System.Net.Sockets;

namespace Dike.Benchmarks.Peers;

/// <summary>Finds loopback ports for servers that must be told a port.</summary>
internal static class FreePorts
{
    public static IPEndPoint[] Take(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(listeners, listener => listener.Start());
        IPEndPoint[] ports = [.. listeners.Select(listener => (IPEndPoint)listener.LocalEndpoint)];
        Array.ForEach(listeners, listener => listener.Dispose());
        return ports;
    }
}
