using System.Net.Sockets;
using Dike.Node;
using Dike.Transport;

namespace Dike.Testing.Virtual;

/// <summary>Listeners, connections and partitions between virtual processes. Used on the loop's thread.</summary>
internal sealed class VirtualNetwork
{
    private readonly Dictionary<string, Port> _ports = new(StringComparer.Ordinal);
    private readonly HashSet<(string From, string To)> _cuts = [];
    private readonly List<VirtualConnection> _ends = [];

    public bool IsPartitioned => _cuts.Count > 0;

    public bool IsCut(string from, string to) => _cuts.Contains((from, to));

    /// <summary>Drops all traffic between two hosts, silently, as a firewall does.</summary>
    public void Cut(string one, string other) => _cuts.UnionWith([(one, other), (other, one)]);

    public void Heal()
    {
        _cuts.Clear();

        // A stream cannot continue after a gap.
        _ends.FindAll(end => end.HasGap).ForEach(end => end.Abort("the connection was reset"));
    }

    public IBoundPort Bind(VirtualProcess process, string address) => _ports[address] = new Port(process, address);

    public void Disconnect(VirtualProcess process) => _ends.FindAll(end => end.Process == process).ForEach(end => end.Abort("killed"));

    public Task<IConnection> ConnectAsync(VirtualProcess from, string address, TransportLimits limits)
    {
        var connected = new TaskCompletionSource<IConnection>();
        from.Post(from.Loop.Jitter(from.Latency), () =>
        {
            if (Connect(from, address, limits) is { } connection)
            {
                connected.SetResult(connection);
            }
            else
            {
                connected.SetException(new SocketException((int)SocketError.HostUnreachable));
            }
        });
        return connected.Task;
    }

    /// <summary>Connects without taking any time. Null if nobody listens there, or the host is cut off.</summary>
    public VirtualConnection? Connect(VirtualProcess from, string address, TransportLimits limits)
    {
        if (_ports.GetValueOrDefault(address) is not { Process.IsAlive: true, Listener: var (theirLimits, accept) } port
            || IsCut(from.Host, port.Process.Host))
        {
            return null;
        }

        var near = new VirtualConnection(this, from, address, limits, from.Latency);
        var far = new VirtualConnection(this, port.Process, from.Host, theirLimits, from.Latency);
        (near.Peer, far.Peer) = (far, near);
        _ends.RemoveAll(end => end.IsClosed);
        _ends.AddRange(near, far);
        accept(far);
        return near;
    }

    private sealed class Port(VirtualProcess process, string address) : IBoundPort, IAsyncDisposable
    {
        public VirtualProcess Process => process;

        public string Address => address;

        public (TransportLimits Limits, Action<IConnection> Accept)? Listener { get; private set; }

        public IAsyncDisposable Accept(TransportLimits limits, Action<IConnection> onAccepted, Action<string> onTrouble)
        {
            Listener = (limits, onAccepted);
            return this;
        }

        public void Dispose() => Listener = null;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
