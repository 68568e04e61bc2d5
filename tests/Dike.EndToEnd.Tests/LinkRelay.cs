using System.Net;
using System.Net.Sockets;

namespace Dike.EndToEnd.Tests;

/// <summary>Forwards connections to a node on loopback, and can drop them.</summary>
internal sealed class LinkRelay : IDisposable
{
    private readonly TcpListener _listener;
    private volatile TaskCompletionSource _dropped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LinkRelay(string address, string target)
    {
        _listener = new TcpListener(IPEndPoint.Parse(address));
        _listener.Start();
        Address = address;
        Target = target;
        _ = AcceptAsync();
    }

    public string Address { get; }

    public string Target { get; }

    /// <summary>Closes all connections, and new ones until <see cref="Restore"/>.</summary>
    public void Drop() => _dropped.TrySetResult();

    public void Restore() => _dropped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose()
    {
        Drop();
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), _dropped.Task);
        }
    }

    private async Task ForwardAsync(TcpClient accepted, Task dropped)
    {
        using TcpClient near = accepted;
        using var far = new TcpClient { NoDelay = true };
        near.NoDelay = true;
        if (!dropped.IsCompleted)
        {
            await far.ConnectAsync(IPEndPoint.Parse(Target));
            await Task.WhenAny(near.GetStream().CopyToAsync(far.GetStream()), far.GetStream().CopyToAsync(near.GetStream()), dropped);
        }
    }
}
