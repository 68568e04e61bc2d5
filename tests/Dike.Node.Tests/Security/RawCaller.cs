using System.Threading.Channels;
using Dike.Node.Tests.Running;
using Dike.Security;
using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node.Tests.Security;

/// <summary>A connection to a test's node, for frames that no client would send.</summary>
internal sealed class RawCaller(IConnection connection) : IFrameReceiver, IAsyncDisposable
{
    private readonly Channel<Frame?> _answers = Channel.CreateUnbounded<Frame?>();

    public IConnection Connection => connection;

    public static Hello ClientHello(string? token = null) =>
        new(Protocols.Oldest, ConnectionRole.Client, "", Guid.Empty, "", 0, 0, 0)
        {
            Extensions = HandshakeExtensions.OfThisBuild with { Token = token },
        };

    public static TransportLimits LimitsOf(DikeTlsOptions tls) =>
        new() { Tls = tls.IsEnabled ? new TlsContext(tls, null, NullLogger.Instance) : null };

    public static async Task<RawCaller> ConnectAsync(TestCluster cluster, DikeTlsOptions tls)
    {
        var caller = new RawCaller(await DialAsync(cluster.Addresses[0], tls));
        caller.Connection.Start(caller);
        return caller;
    }

    public static async Task<TcpConnection> DialAsync(string address, DikeTlsOptions tls)
    {
        // The handshake has a short deadline, which a busy machine may miss.
        return (await Eventually.GetAsync(TryDialAsync, connected => connected is not null, "a connection"))!;

        async Task<TcpConnection?> TryDialAsync()
        {
            try
            {
                return await TcpConnection.ConnectAsync(address, LimitsOf(tls), CancellationToken.None);
            }
            catch (IOException error) when (error is not TlsException)
            {
                return null;
            }
        }
    }

    public Task<Frame?> AskAsync(Frame frame) => AskAsync(frame.Kind, frame.Write);

    /// <summary>The next frame from the node, or null if it closes the connection.</summary>
    public Task<Frame?> AskAsync(FrameKind kind, Action<WireWriter> write)
    {
        connection.Send(kind, write);
        return _answers.Reader.ReadAsync().AsTask().WaitAsync(TestCluster.Bound);
    }

    public void OnFrame(IConnection connection, FrameKind kind, ReadOnlySpan<byte> body) => _answers.Writer.TryWrite(FrameCodec.Read(kind, body));

    public void OnClosed(IConnection connection, string reason) => _answers.Writer.TryWrite(null);

    public ValueTask DisposeAsync() => connection.DisposeAsync();
}
