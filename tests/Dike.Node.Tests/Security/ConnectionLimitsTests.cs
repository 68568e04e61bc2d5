using System.Net;
using System.Net.Sockets;
using Dike.Node.Security;
using Dike.Node.Tests.Running;
using Dike.Wire;

namespace Dike.Node.Tests.Security;

public sealed class ConnectionLimitsTests : IDisposable
{
    private readonly TestAuthority _ca = new();
    private readonly List<Socket> _sockets = [];

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _ca.Dispose();
    }

    [SlowFact]
    public async Task MaxConnections_RefusesClientsUntilOneLeaves_ButNoAdminOrNode()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Limits.MaxConnections = 1);
        await using RawCaller first = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);
        Assert.IsType<Welcome>(await first.AskAsync(RawCaller.ClientHello(TestAuthority.ClientToken)));

        Assert.Matches("MaxConnections.*ask again later$", Assert.IsType<Refused>(await HelloAsync(cluster, TestAuthority.ClientToken)).Reason);
        Assert.IsType<Welcome>(await HelloAsync(cluster, TestAuthority.AdminToken));
        Assert.Equal(1, await cluster.Client.Tally("k").AddAsync(1));

        first.Connection.Abort("it leaves");
        await Eventually.GetAsync(() => HelloAsync(cluster, TestAuthority.ClientToken), answer => answer is Welcome, "room for a client");
    }

    /// <summary>More connections stay open than have their own threads, so the last callers also cover TLS on the thread pool.</summary>
    [SlowFact]
    public async Task MaxPendingHandshakes_ClosesTheOldest_AndCallersStillGetIn()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options =>
            (options.Limits.MaxPendingHandshakes, options.Limits.HandshakeTimeout) = (40, TimeSpan.FromMinutes(1)));

        for (int index = 0; index < 60; index++)
        {
            await OpenAsync(cluster, []);
        }

        await Eventually.TrueAsync(() => _sockets.Take(20).All(socket => socket.Poll(0, SelectMode.SelectRead)), "the end of the oldest");
        Assert.False(_sockets[^1].Poll(0, SelectMode.SelectRead));
        Assert.Equal(1, await cluster.Client.Tally("k").AddPaddedAsync(1, new byte[1 << 20]));
        await LoggedAsync(cluster, "MaxPendingHandshakes");
    }

    [SlowTheory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 22, 3, 1, 2, 0, 1 })]
    public async Task HandshakeTimeout_ClosesAStalledConnection(byte[] sent)
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options =>
        {
            options.Cluster.Seeds.Clear();
            options.Limits.HandshakeTimeout = TimeSpan.FromMilliseconds(100);
        });

        Socket socket = await OpenAsync(cluster, sent);

        await LoggedAsync(cluster, $"{socket.LocalEndPoint} has ended: no Hello within");
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Authenticator.MaxHelloBytes)]
    [InlineData(8 << 20)]
    public async Task LargeHello_BeforeAuthentication_IsRefusedAtItsHeader(int bytes)
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        await using RawCaller caller = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);

        Assert.Null(await caller.AskAsync(RawCaller.ClientHello(TestAuthority.ClientToken) with { Contracts = new string('x', bytes) }));

        await LoggedAsync(cluster, "at most 4096 bytes is allowed before authentication");
    }

    [Fact]
    public async Task LargeTlsHandshake_IsCutOff()
    {
        await using TestCluster cluster = await _ca.StartAsync(1);

        // Records of 16 KiB, which together begin one ClientHello of 128 KiB.
        byte[] record = [22, 3, 1, 0x40, 0, 1, 2, 0, 0, 3, 3, .. new byte[0x4000 - 6]];
        Socket socket = await OpenAsync(cluster, [.. record, .. record, .. record, .. record]);

        // Other TLS libraries than OpenSSL may give up sooner.
        await LoggedAsync(cluster, OperatingSystem.IsLinux() ? "the handshake exceeds 65536 bytes" : $"{socket.LocalEndPoint} has ended");
    }

    private static Task LoggedAsync(TestCluster cluster, string text) =>
        Eventually.TrueAsync(() => cluster.Logs[0].Lines.Any(line => line.Text.Contains(text, StringComparison.Ordinal)), text);

    private async Task<Frame?> HelloAsync(TestCluster cluster, string token)
    {
        await using RawCaller caller = await RawCaller.ConnectAsync(cluster, _ca.WithToken(null).Tls);
        return await caller.AskAsync(RawCaller.ClientHello(token));
    }

    private async Task<Socket> OpenAsync(TestCluster cluster, byte[] sent)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        await socket.ConnectAsync(IPEndPoint.Parse(cluster.Addresses[0]));
        await ((Task)socket.SendAsync(sent)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return socket;
    }
}
