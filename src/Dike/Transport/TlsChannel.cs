using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Security;

namespace Dike.Transport;

/// <summary>TLS on one socket. Sessions are never resumed, so each connection is checked against the current CAs.</summary>
internal sealed class TlsChannel : IDisposable
{
    /// <summary>How many bytes <see cref="IsClientHello"/> needs.</summary>
    public const int PrefixBytes = 6;

#pragma warning disable CA5398 // Some operating systems still allow older versions by default.
    private const SslProtocols Versions = SslProtocols.Tls12 | SslProtocols.Tls13;
#pragma warning restore CA5398

    // A call waits for this before it tries another node, so it must be well below the call's default deadline.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly TlsSocketStream _ciphertext;

    public TlsChannel(SocketReader reader, ReadOnlyMemory<byte> received)
    {
        _ciphertext = new TlsSocketStream(reader, received);
        Stream = new SslStream(_ciphertext);
    }

    public SslStream Stream { get; }

    public TlsIdentity Remote { get; private set; } = TlsIdentity.Anonymous;

    /// <summary>A frame's length may look like a TLS record, but its sixth byte is the high byte of its kind, which is 0.</summary>
    public static bool IsClientHello(ReadOnlySpan<byte> bytes) => bytes is [TlsSocketStream.HandshakeRecord, 3, _, _, _, 1, ..];

    /// <summary>Completes only with a node of a trusted CA. The caller closes the socket after a failure.</summary>
    /// <exception cref="IOException">The handshake failed; a <see cref="TlsException"/> if a retry cannot help.</exception>
    public static async Task<TlsChannel> ConnectAsync(
        SocketReader reader, HostAndPort target, TlsContext context, CancellationToken cancellationToken)
    {
        var channel = new TlsChannel(reader, default);

        // Blocking, for the reason given at TcpConnector.Default.
        Task handshake = Task.Factory.StartNew(
            () => channel.Connect(target.Host, context.Refresh()), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await handshake.WaitPinnedAsync(ConnectTimeout, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool isAborted = !handshake.IsCompleted;
        if (isAborted)
        {
            reader.Socket.Dispose();
        }

        try
        {
            await handshake.WaitPinnedAsync().ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(isAborted, reader.Socket);
            context.NoteDial(target.ToString(), null);
            return channel;
        }
        catch (Exception error) when (IsFailure(error))
        {
            channel.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            IOException failure = channel.Explain(error, isAborted);
            context.NoteDial(target.ToString(), failure.Message);
            throw failure;
        }
    }

    /// <summary>Whether reading, writing or a handshake may throw this because of the other end.</summary>
    public static bool IsFailure(Exception error) =>
        error is IOException or SocketException or ObjectDisposedException or AuthenticationException or CryptographicException;

    /// <summary>
    /// Completes with any certificate or none. An invalid one has no role in <see cref="Remote"/>, and the node then refuses the connection
    /// with the reason, which a TLS alert could not carry.
    /// </summary>
    public async Task AcceptAsync(TlsCredentials credentials, bool isBlocking)
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = credentials.Own,
            ClientCertificateRequired = true,
            CertificateChainPolicy = credentials.Policy(TlsCredentials.ClientAuth),
#pragma warning disable CA5359 // The verdict is kept in Remote, and enforced before the first frame.
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                Identify(credentials, certificate, chain, errors);
                return true;
            },
#pragma warning restore CA5359
            EnabledSslProtocols = Versions,
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        if (credentials.FromSecret is not null && !credentials.PresentsSecret)
        {
            await AcceptWithEitherAsync(options, credentials.FromSecret, isBlocking).ConfigureAwait(false);
        }
        else if (isBlocking)
        {
            Stream.AuthenticateAsServer(options);
        }
        else
        {
            await Stream.AuthenticateAsServerAsync(options).ConfigureAwait(false);
        }

        _ciphertext.IsHandshaking = false;
    }

    /// <returns>The bytes for the socket, valid until the next call.</returns>
    public ReadOnlyMemory<byte> Encrypt(ReadOnlySpan<byte> plaintext)
    {
        Stream.Write(plaintext);
        return _ciphertext.TakeWritten();
    }

    public void Dispose() => Stream.Dispose();

    /// <summary>For a node with two certificates. Only the asynchronous handshake can choose a chain by the server name.</summary>
    private Task AcceptWithEitherAsync(SslServerAuthenticationOptions options, SslStreamCertificateContext fromSecret, bool isBlocking)
    {
        Task handshake = Stream.AuthenticateAsServerAsync(
            (_, hello, _, _) =>
            {
                if (hello.ServerName == ClusterSecret.ServerName)
                {
                    options.ServerCertificateContext = fromSecret;
                }

                return ValueTask.FromResult(options);
            },
            state: null);
        if (isBlocking)
        {
            // The reader must continue on its own thread.
            handshake.GetAwaiter().GetResult();
        }

        return handshake;
    }

    private void Connect(string host, TlsCredentials credentials)
    {
        Stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = credentials.PresentsSecret ? ClusterSecret.ServerName : host,
            ClientCertificateContext = credentials.Own,
            CertificateChainPolicy = credentials.Policy(TlsCredentials.ServerAuth),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                Identify(credentials, certificate, chain, errors).RefuseAsNode(null) is null,
            EnabledSslProtocols = Versions,
            AllowRenegotiation = false,
            AllowTlsResume = false,
        });
        _ciphertext.IsHandshaking = false;
    }

    // Nodes are known by name and may change their address, so the name is compared with the Welcome instead of the host.
    private TlsIdentity Identify(TlsCredentials credentials, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        Remote = certificate is X509Certificate2 presented && chain is not null
            ? credentials.Identify(presented, chain, (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None)
            : TlsIdentity.Anonymous;

    private IOException Explain(Exception error, bool isTimedOut) => error switch
    {
        TlsException known => known,
        _ when Remote.Name is not null && Remote.RefuseAsNode(null) is { } problem => new TlsException(problem, error),
        _ when isTimedOut => new IOException("the TLS handshake timed out; the node is overloaded, or speaks only plaintext", error),
        AuthenticationException or CryptographicException => new TlsException(error.GetBaseException().Message, error),
        _ => new IOException("the connection ended during the TLS handshake; the node is stopping or overloaded, or speaks only plaintext", error),
    };
}
