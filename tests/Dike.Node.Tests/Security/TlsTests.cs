using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Node.Network;
using Dike.Node.Tests.Running;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Tests.Security;

public sealed class TlsTests : IDisposable
{
    private readonly TestAuthority _ca = new();
    private readonly TestAuthority _other = new();

    public void Dispose()
    {
        _ca.Dispose();
        _other.Dispose();
    }

    [SlowFact]
    public async Task Cluster_CarriesLargeCallsAndTransactionsThroughAFailover()
    {
        await using TestCluster cluster = await _ca.StartAsync(3);
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithCertificate("shop", DikeRole.Client));

        await dike.Tally("k0").AddPaddedAsync(1, new byte[3 << 20]);
        await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => dike.Tally("k0").AddAsync(1)));
        await AddToAllAsync(dike);
        await cluster.AbortNodeAsync(await cluster.LeaderOfAsync("Tally", KeyRing.PartitionOf("k0", 4)));

        Assert.Equal(503, await dike.Tally("k0").AddAsync(1));
    }

    [SlowFact]
    public async Task NewNode_WithItsCertificate_Joins()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, first => first.GrowsWithoutSeeds = true);
        await cluster.Client.Tally("k").AddAsync(1);
        DikeNodeOptions options = cluster.OptionsOf(0);
        options.Node = new() { Name = "node-1", Listen = "127.0.0.1:0", DataDirectory = cluster.DirectoryOf(1) };
        _ca.Issue(options.Tls, "node-1", DikeRole.Node);

        await using DikeNode joiner = await DikeNode.StartAsync(options);

        await joiner.Ready.WaitAsync(TestCluster.Bound);
        Assert.Equal(2, await joiner.Client.Tally("k").AddAsync(1));
    }

    [SlowFact]
    public async Task PlaintextCluster_MovesToTlsNodeByNode()
    {
        TlsMode? mode = null;
        await using TestCluster cluster = await TestCluster.StartAsync(3, (_, options) =>
        {
            options.StateMachines.OptionsOf("Tally").Partitions = 2;
            options.Tls.Mode = mode;
            if (mode is not null)
            {
                _ca.Issue(options.Tls, options.Node.Name, DikeRole.Node);
            }
        });
        await using DikeClient plain = await cluster.ConnectAsync();
        await using DikeClient secure = DikeClient.Create(cluster.Addresses, _ca.WithCertificate("shop", DikeRole.Client));
        await AddToAllAsync(plain);

        foreach (TlsMode next in new[] { TlsMode.Allowed, TlsMode.Preferred, TlsMode.Required })
        {
            mode = next;
            for (int index = 0; index < 3; index++)
            {
                // While the second node is down, the quorum is one node of each mode.
                await cluster.StopNodeAsync(index);
                await AddToAllAsync(next == TlsMode.Required ? secure : plain);
                await cluster.StartAllAsync();
            }
        }

        Assert.Equal(10, await secure.Tally("k0").ReadAsync());
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => plain.Tally("k0").ReadAsync());
    }

    [SlowFact]
    public async Task Client_WithBadCredentials_BothEndsNameTheCause()
    {
        await using TestCluster cluster = await _ca.StartAsync(1);
        (DikeClientOptions Options, string Cause)[] callers =
        [
            (new() { Timeout = TestCluster.Bound }, "plaintext, but the node requires TLS"),
            (_ca.WithToken(null), "neither a certificate nor a token"),
            (_ca.WithToken("unknown-0123456789"), "the token is not among"),
            (_ca.WithCertificate("shop", null), "names no role"),
            (_ca.WithCertificate("shop", DikeRole.Client, startDay: -5), "expired at"),
            (_ca.WithCertificate("shop", DikeRole.Client, startDay: 2), "is not valid before"),
            (_ca.WithCertificate("shop", DikeRole.Admin, issuer: _other.Root), "does not lead to a trusted CA"),
        ];

        foreach ((DikeClientOptions options, string cause) in callers)
        {
            await RequireFailureAsync<DikeAccessDeniedException>(cluster.Addresses, options, cause);
            Assert.Contains(cluster.Logs[0].Lines, line => line.EventId == 2711 && line.Text.Contains(cause, StringComparison.Ordinal));
        }

        Assert.DoesNotContain("0123456789", string.Concat(cluster.Logs[0].Lines), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task RequireClientCertificate_TokenAloneIsRefused()
    {
        await using TestCluster cluster = await _ca.StartAsync(1, options => options.Tls.RequireClientCertificate = true);
        DikeClientOptions options = _ca.WithToken(TestAuthority.ClientToken + "\r\n");

        await RequireFailureAsync<DikeAccessDeniedException>(cluster.Addresses, options, "requires a client certificate");

        _ca.Issue(options.Tls, "host", null);
        Assert.Equal(1, await AddAsync(cluster, options));
    }

    [Fact]
    public async Task Client_AgainstAPlaintextNode_NamesTheCause()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);

        await RequireFailureAsync<DikeConfigurationException>(cluster.Addresses, _ca.WithToken(null), "answered in plaintext");
    }

    [Theory]
    [InlineData("node-0", DikeRole.Node, -5, false, "expired at")]
    [InlineData("node-0", DikeRole.Node, -1, true, "does not lead to a trusted CA")]
    [InlineData("node-0", DikeRole.Admin, -1, false, "extended key usage")]
    [InlineData("node-9", DikeRole.Node, -1, false, "is for the name 'node-9', but the node is named 'node-0'")]
    public async Task BadNodeCertificate_IsRefusedAtStartAndByClients(string name, DikeRole role, int startDay, bool isForeign, string cause)
    {
        X509Certificate2 issuer = isForeign ? _other.Root : _ca.Root;
        await using TestCluster cluster = TestCluster.Make(1, (_, options) => _ca.Issue(options.Tls, name, role, startDay, issuer));
        await using FrameListener impostor = Listen(cluster.OptionsOf(0).Tls);

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeNode.StartAsync(cluster.OptionsOf(0)));

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(cluster.DirectoryOf(0)));
        await RequireFailureAsync<DikeConfigurationException>([impostor.Address], _ca.WithToken(null), cause);
    }

    [Fact]
    public async Task Dialer_WelcomeInAnotherNodesName_CountsAsARefusal()
    {
        await using FrameListener impostor = Listen(_ca.Issue(new(), "node-9", DikeRole.Node));
        await using TcpConnection connection = await RawCaller.DialAsync(impostor.Address, _ca.Issue(new(), "node-1", DikeRole.Node));
        var receiver = new OutboundConnection(NodePlatform.Default);

        connection.Start(receiver);

        var refused = Assert.IsType<Refused>(await receiver.HelloAnswer.WaitAsync(TestCluster.Bound));
        Assert.Contains("is for the name 'node-9'", refused.Reason, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Peers_OfDifferentCas_LogTheCause()
    {
        await using TestCluster cluster = TestCluster.Make(
            3, (index, options) => (index == 0 ? _ca : _other).Issue(options.Tls, options.Node.Name, DikeRole.Node));

        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.StartNodeAsync));

        await Eventually.TrueAsync(
            () => cluster.Logs.All(log => log.Lines.Any(line => line.EventId == 2702 && line.Text.Contains("trusted CA", StringComparison.Ordinal))),
            "the cause in every log");
        Assert.False(cluster.Nodes[0]!.Ready.IsCompleted);
    }

    [SlowFact]
    public async Task Files_AreReloaded_AndAHalfReplacedPairIsIgnored()
    {
        DikeTlsOptions node = new();
        await using TestCluster cluster = await _ca.StartAsync(1, options => node = options.Tls);
        await using DikeClient connected = await DikeClient.ConnectAsync(cluster.Addresses, _ca.WithCertificate("old", DikeRole.Client));
        DikeTlsOptions renewed = _other.Issue(new(), "node-0", DikeRole.Node);
        await connected.Tally("k").ReadAsync();

        File.Copy(renewed.Certificate.Path!, node.Certificate.Path!, overwrite: true);
        Assert.Equal(1, await AddAsync(cluster, _ca.WithCertificate("old", DikeRole.Client)));
        Assert.NotEqual(0, cluster.Logs[0].Count(2701));

        File.Copy(renewed.Certificate.KeyPath!, node.Certificate.KeyPath!, overwrite: true);
        File.Copy(_other.RootPath, node.TrustedCa!, overwrite: true);
        Assert.Equal(2, await AddAsync(cluster, _other.WithCertificate("new", DikeRole.Client)));
        Assert.Equal(3, await cluster.Client.Tally("k").AddAsync(1));
        Assert.Equal(4, await connected.Tally("k").AddAsync(1));
        await RequireFailureAsync<DikeAccessDeniedException>(cluster.Addresses, _ca.WithCertificate("old", DikeRole.Client), "trusted CA");
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("pem")]
    [InlineData("encrypted pem")]
    [InlineData("pfx")]
    [InlineData("code")]
    public async Task Certificate_InEachFormWithAnIntermediate_Works(string form)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Intermediate", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using X509Certificate2 intermediate = request.Create(_ca.Root, TestAuthority.Now.AddDays(-5), TestAuthority.Now.AddDays(5), [1]);
        using X509Certificate2 issuer = intermediate.CopyWithPrivateKey(key);
        DikeClientOptions client = _ca.WithCertificate("shop", DikeRole.Client, issuer: issuer);
        Convert(client.Tls, form, intermediate);

        await using TestCluster cluster = await _ca.StartAsync(
            1, options => Convert(_ca.Issue(options.Tls, "node-0", DikeRole.Node, issuer: issuer), form, intermediate));

        Assert.Equal(1, await AddAsync(cluster, client));
    }

    private static FrameListener Listen(DikeTlsOptions tls) => FrameListener.Start("127.0.0.1:0", RawCaller.LimitsOf(tls), connection =>
    {
        connection.Send(new Welcome(Guid.Empty, "node-0", 1, 1, 1, 1, 1 << 20));
        connection.Start(new RawCaller(connection));
    });

    private static Task AddToAllAsync(DikeClient dike) => dike.TransactAsync(all =>
    {
        for (int index = 0; index < 8; index++)
        {
            all.Tally($"k{index}").Add(1);
        }
    });

    private static async Task<long> AddAsync(TestCluster cluster, DikeClientOptions options)
    {
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, options);
        return await dike.Tally("k").AddAsync(1);
    }

    private static async Task RequireFailureAsync<TError>(string[] addresses, DikeClientOptions options, string cause)
        where TError : DikeException
    {
        // The refusal must not wait for the deadline.
        options.Timeout = TimeSpan.FromHours(1);
        TError error = await Assert.ThrowsAsync<TError>(() => DikeClient.ConnectAsync(addresses, options).WaitAsync(TestCluster.Bound));
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
    }

    private void Convert(DikeTlsOptions tls, string form, X509Certificate2 intermediate)
    {
        string path = tls.Certificate.Path!;
        using var own = X509Certificate2.CreateFromPemFile(path, tls.Certificate.KeyPath);
        using ECDsa key = own.GetECDsaPrivateKey()!;
        (tls.Certificate.KeyPath, tls.Certificate.Password) = (null, form is "pfx" or "encrypted pem" ? "password" : null);
        if (form == "pfx")
        {
            File.WriteAllBytes(path, new X509Certificate2Collection { intermediate, own }.Export(X509ContentType.Pkcs12, "password")!);
        }
        else if (form == "code")
        {
            X509Certificate2 loaded = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);
            (tls.Certificate.Path, tls.TrustedCa) = (null, null);
            (tls.CertificateSelector, tls.TrustedCaSelector) = (() => loaded, () => [_ca.Root, intermediate]);
        }
        else
        {
            var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 10);
            string keyPem = form == "pem" ? key.ExportPkcs8PrivateKeyPem() : key.ExportEncryptedPkcs8PrivateKeyPem("password", encryption);
            File.AppendAllLines(path, [intermediate.ExportCertificatePem(), keyPem]);
        }
    }
}
