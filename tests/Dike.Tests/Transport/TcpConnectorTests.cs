using System.Net;
using System.Net.Sockets;
using Dike.Transport;

namespace Dike.Tests.Transport;

/// <summary>The network is a stand-in that answers at once or never, so a deadline of zero tells the two apart without a clock.</summary>
public sealed class TcpConnectorTests
{
    private readonly List<(string Address, Socket Socket)> _attempts = [];
    private readonly TaskCompletionSource<IPAddress[]> _lookup = new();

    [Theory]
    [InlineData("127.0.0.1", new[] { "127.0.0.1" })]
    [InlineData("127.0.0.2", new[] { "127.0.0.1", "127.0.0.2" })]
    public async Task ConnectAsync_SeveralAddresses_TriesIPv4FirstAndClosesSilentOnes(string listening, string[] tried)
    {
        _lookup.SetResult([IPAddress.IPv6Loopback, IPAddress.Loopback, IPAddress.Parse("127.0.0.2")]);

        using Socket socket = await ConnectAsync("localhost", listening, TestContext.Current.CancellationToken);

        Assert.Equal(tried, _attempts.Select(attempt => attempt.Address));
        Assert.Same(socket, Assert.Single(_attempts, attempt => !attempt.Socket.SafeHandle.IsClosed).Socket);
    }

    [Fact]
    public async Task ConnectAsync_LookupOutlastsTheConnectTimeout_Connects()
    {
        Task<Socket> connecting = ConnectAsync("localhost", "127.0.0.1", TestContext.Current.CancellationToken);
        _lookup.SetResult([IPAddress.Loopback]);

        using Socket socket = await connecting;

        Assert.Equal(("127.0.0.1", socket), Assert.Single(_attempts));
    }

    [Theory]
    [InlineData("0.0.0.0", "127.0.0.1")]
    [InlineData("::", "::1")]
    [InlineData("::ffff:127.0.0.2", "127.0.0.2")]
    public async Task ConnectAsync_WildcardOrMappedAddress_UsesOneThatEverySystemTakes(string host, string used)
    {
        Assert.SkipWhen(used == "::1" && !Socket.OSSupportsIPv6, "needs IPv6");

        using Socket socket = await ConnectAsync(host, used, TestContext.Current.CancellationToken);

        Assert.Equal((used, socket), Assert.Single(_attempts));
    }

    [Theory]
    [InlineData(0, SocketError.HostNotFound)]
    [InlineData(2, SocketError.TimedOut)]
    public async Task ConnectAsync_NoAddressAnswers_ThrowsSocketException(int addresses, SocketError expected)
    {
        _lookup.SetResult([.. Enumerable.Repeat(IPAddress.Loopback, addresses)]);

        SocketException error = await Assert.ThrowsAsync<SocketException>(() => ConnectAsync("localhost", "", TestContext.Current.CancellationToken));

        Assert.Equal((expected, addresses), (error.SocketErrorCode, _attempts.Count));
    }

    [Fact]
    public async Task ConnectAsync_CancelledDuringLookup_IsCancelled()
    {
        using var stop = new CancellationTokenSource();
        Task<Socket> connecting = ConnectAsync("localhost", "", stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    private Task<Socket> ConnectAsync(string host, string listening, CancellationToken cancellationToken)
    {
        var connector = new TcpConnector(_ => _lookup.Task, (socket, target) =>
        {
            _attempts.Add((target.Address.ToString(), socket));
            return target.Address.ToString() == listening ? Task.CompletedTask : new TaskCompletionSource().Task;
        });
        return connector.ConnectAsync(new HostAndPort(host, 7400), TimeSpan.Zero, cancellationToken);
    }
}
