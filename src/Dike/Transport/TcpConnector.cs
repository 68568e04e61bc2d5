using System.Net;
using System.Net.Sockets;

namespace Dike.Transport;

/// <summary>
/// Resolves a host and tries its addresses in turn. The lookup and each address have their own deadlines,
/// so neither slow DNS nor a silent address uses up the time of an address that works.
/// </summary>
/// <param name="resolve">Looks up a name.</param>
/// <param name="connect">Connects a socket. Disposing the socket ends the attempt.</param>
internal sealed class TcpConnector(Func<string, Task<IPAddress[]>> resolve, Func<Socket, IPEndPoint, Task> connect)
{
    // Long enough for a resolver that repeats a lost query after the usual 5 s.
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Uses blocking calls on their own threads. A socket that connects asynchronously stays registered with the runtime's polling thread,
    /// which would then wake up for every frame although another thread reads it.
    /// </summary>
    public static TcpConnector Default { get; } = new(
        static host => Task.Factory.StartNew(
            () => Dns.GetHostAddresses(host), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default),
        static (socket, target) => Task.Factory.StartNew(
            () => socket.Connect(target), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));

    /// <exception cref="SocketException">The lookup failed, or every address did. The error is that of the first address.</exception>
    public async Task<Socket> ConnectAsync(HostAndPort target, TimeSpan timeoutPerAddress, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await ResolveAsync(target.Host, cancellationToken).ConfigureAwait(false);
        SocketException? failure = null;

        // IPv4 first, because a listener that is given a name binds IPv4, and Windows takes 2 s to report a refused connection.
        foreach (IPAddress address in addresses.Select(Reachable).OrderBy(static address => address.AddressFamily != AddressFamily.InterNetwork))
        {
            try
            {
                return await ConnectAsync(new IPEndPoint(address, target.Port), timeoutPerAddress, cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException error)
            {
                failure ??= error;
            }
        }

        throw failure ?? new SocketException((int)SocketError.HostNotFound);
    }

    /// <summary>A node that listens on a wildcard address advertises it. Linux connects to loopback then, but Windows refuses.</summary>
    private static IPAddress Reachable(IPAddress address) => address switch
    {
        _ when address.Equals(IPAddress.Any) => IPAddress.Loopback,
        _ when address.Equals(IPAddress.IPv6Any) => IPAddress.IPv6Loopback,
        { IsIPv4MappedToIPv6: true } => address.MapToIPv4(),
        _ => address,
    };

    private static async Task WaitAsync(Task attempt, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // An abandoned attempt fails later, which must not raise UnobservedTaskException.
        const TaskContinuationOptions OnFault = TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously;
        _ = attempt.ContinueWith(static task => task.Exception, CancellationToken.None, OnFault, TaskScheduler.Default);
        try
        {
            await attempt.WaitPinnedAsync(timeout, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        if (IPAddress.TryParse(host, out IPAddress? literal))
        {
            return [literal];
        }

        Task<IPAddress[]> lookup = resolve(host);
        await WaitAsync(lookup, ResolveTimeout, cancellationToken).ConfigureAwait(false);
        return await lookup.ConfigureAwait(false);
    }

    private async Task<Socket> ConnectAsync(IPEndPoint target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await WaitAsync(connect(socket, target), timeout, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
