using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Node.Tests.Running;
using Dike.Security;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Tests.Security;

/// <summary>Nodes and clients with a cluster's secret, on real sockets.</summary>
public sealed class SecretTests
{
    public const string Old = "hunter2-7f3a91c4e85b06d2f1a7c93e5b80d4f6a2c19e73";
    public const string New = "hunter2/Xq7+Zk2vJ9wB4nF8yH3cM6gR1pD5tKx0LzW=";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(Old, Old)]
    [InlineData($"{New},{Old}", Old)]
    [InlineData($"{Old}, {New}\n", New)]
    [InlineData(Old, $"{New}\r\n{Old}")]
    public async Task Client_WithAnySecretInCommon_IsAnAdmin(string ofNode, string ofClient)
    {
        await using TestCluster cluster = await StartAsync(options => options.Cluster.Secret = ofNode);
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, With(ofClient));

        Assert.Equal(7, await dike.Tally("k").AddAsync(7));
        Assert.Empty(Assert.Single(await dike.Admin.GetStatusAsync()).Warnings);
        Assert.Null(cluster.Nodes[0]!.Runtime.Parts.Limits.Tls!.TimeLeft);
    }

    [SlowFact]
    public async Task Client_WithAnotherSecretOrNone_FailsAtOnceAndNamesTheSetting()
    {
        await using TestCluster cluster = await StartAsync(options => options.Cluster.Secret = Old), plain = await StartAsync(_ => { });

        DikeException[] errors =
        [
            await RefusalAsync<DikeConfigurationException>(cluster, With(New)),
            await RefusalAsync<DikeAccessDeniedException>(cluster, With(null)),
            await RefusalAsync<DikeConfigurationException>(plain, With(Old)),
        ];

        Assert.All(errors, error => Assert.Contains("Dike:Cluster:Secret", error.Message, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", string.Concat<object>([.. errors, .. cluster.Logs[0].Lines]), StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(New)]
    [InlineData(null)]
    public async Task Node_WithAnotherSecretOrNone_DoesNotJoinAndNamesTheSetting(string? secret)
    {
        await using TestCluster cluster = await StartAsync(options => options.Cluster.Secret = Old);
        using var log = new RecordingLoggers();
        DikeNodeOptions options = cluster.OptionsOf(0);
        options.Node = new() { Name = "node-1", Listen = "127.0.0.1:0", DataDirectory = cluster.DirectoryOf(1) };
        options.Cluster.Secret = secret;
        options.LoggerFactory = log;

        await using DikeNode joiner = await DikeNode.StartAsync(options);

        await Eventually.TrueAsync(
            () => log.Lines.Any(line => line.Level >= LogLevel.Warning
                && $"{line.Text}{line.Exception}".Contains("Dike:Cluster:Secret", StringComparison.Ordinal)),
            "the cause in the log");
        Assert.False(joiner.Ready.IsCompletedSuccessfully);
        Assert.Equal("node-0", Assert.Single(await cluster.Client.Admin.GetStatusAsync()).Name);
    }

    [SlowFact]
    public async Task TokensAndCertificates_UnderTheSecretsCa_KeepTheirRoles()
    {
        await using TestCluster cluster = await StartAsync(options =>
        {
            options.Cluster.Secret = Old;
            options.Access.Tokens["shop"] = new() { Secret = TestAuthority.ClientToken };
        });
        using X509Certificate2 authority = new ClusterSecret(Old).OpenAuthority();
        using var files = new TestAuthority();
        DikeClientOptions byToken = files.WithToken(TestAuthority.ClientToken);
        DikeClientOptions byCertificate = files.WithCertificate("shop", DikeRole.Client, issuer: authority);
        await File.WriteAllTextAsync(files.RootPath, authority.ExportCertificatePem());

        await RequireClientRoleAsync(cluster, byToken);
        await RequireClientRoleAsync(cluster, byCertificate);
        await RequireClientRoleAsync(cluster, new() { Timeout = TestCluster.Bound, Secret = Old, Token = TestAuthority.ClientToken });
        await RefusalAsync<DikeAccessDeniedException>(cluster, files.WithToken(null));
    }

    [SlowFact]
    public async Task Node_WithASecretAndItsOwnIssuer_ServesTheCallersOfBoth()
    {
        using var ca = new TestAuthority();
        await using TestCluster cluster = await ca.StartAsync(1, options =>
        {
            options.Cluster.Secret = Old;
            options.Tls.Roles.Admin.Add("jane");
        });
        await using DikeClient admin = await DikeClient.ConnectAsync(cluster.Addresses, With(Old));

        Assert.Single(await admin.Admin.GetStatusAsync());
        await RequireClientRoleAsync(cluster, ca.WithToken(TestAuthority.ClientToken));
        await RequireClientRoleAsync(cluster, ca.WithCertificate("shop", DikeRole.Client));
        await RefusalAsync<DikeConfigurationException>(cluster, With(New));
    }

    [Fact]
    public void Proof_HoldsOnlyForItsOwnKeyAndSecret()
    {
        var secret = new ClusterSecret(Old);
        using X509Certificate2 issued = secret.Issue("node-0", DikeRole.Node);
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 sameSubject = new CertificateRequest(issued.SubjectName, otherKey, HashAlgorithmName.SHA256)
            .CreateSelfSigned(TestAuthority.Now, TestAuthority.Now.AddDays(1));

        Assert.True(secret.IsProvenBy(issued));
        Assert.False(secret.IsProvenBy(sameSubject));
        Assert.False(new ClusterSecret(New).IsProvenBy(issued));
    }

    /// <summary>Other releases must derive the same keys. The expected values come from Python's HMAC and from OpenSSL.</summary>
    [Fact]
    public void Derivation_IsFixed_AndNoClockMatters()
    {
        byte[] proofKey = Convert.FromHexString("9094413fdb9b7d16f3db8da1a9e0c8ddb848e3659468a03655f77e4366f94795");

        using X509Certificate2 issued = new ClusterSecret("0123456789abcdef0123456789abcdef").Issue("node-0", DikeRole.Node);

        string proof = Convert.ToHexStringLower(HMACSHA256.HashData(proofKey, issued.PublicKey.ExportSubjectPublicKeyInfo()))[..32];
        Assert.Equal("CN=Dike secret CA 58db6507", issued.Issuer);
        Assert.Equal(proof, Assert.Single(CertificateFields.SubjectValues(issued, "2.5.4.46")));
        Assert.Equal((1970, 9999), (issued.NotBefore.ToUniversalTime().Year, issued.NotAfter.ToUniversalTime().Year));
    }

    [Fact]
    public void Key_IsImportedAsSchannelNeeds()
    {
        using var source = new CertificateSource(new DikeTlsOptions(), new ClusterSecret(Old), "node-0") { ImportsKeys = true };

        TlsCredentials read = source.Read();

        Assert.True(read.Own!.TargetCertificate.HasPrivateKey);
        Assert.Null(read.RefuseAsNode("node-0"));
    }

    [Fact]
    public void Key_WithoutAUserProfile_NamesTheSettingsThatLoadOne()
    {
        using var source = new CertificateSource(new DikeTlsOptions(), new ClusterSecret(Old))
        {
            ImportsKeys = true,
            LoadKey = _ => throw new CryptographicException("The system cannot find the file specified."),
        };

        Assert.Matches("cannot find the file.*Load User Profile.*WEBSITE_LOAD_USER_PROFILE=1", Assert.Throws<TlsException>(source.Read).Message);
    }

    internal static DikeClientOptions With(string? secret) => new() { Timeout = TestCluster.Bound, Secret = secret };

    internal static async Task<TError> RefusalAsync<TError>(TestCluster cluster, DikeClientOptions options)
        where TError : DikeException
    {
        // The refusal must not wait for the deadline.
        options.Timeout = TimeSpan.FromHours(1);
        return await Assert.ThrowsAsync<TError>(() => DikeClient.ConnectAsync(cluster.Addresses, options).WaitAsync(TestCluster.Bound));
    }

    private static Task<TestCluster> StartAsync(Action<DikeNodeOptions> configure) => TestCluster.StartAsync(1, (_, options) =>
    {
        options.StateMachines.OptionsOf("Tally").Partitions = 1;
        configure(options);
    });

    private static async Task RequireClientRoleAsync(TestCluster cluster, DikeClientOptions options)
    {
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, options);
        long before = await dike.Tally("k").ReadAsync();

        Assert.Equal(before + 1, await dike.Tally("k").AddAsync(1));
        await Assert.ThrowsAsync<DikeAccessDeniedException>(() => dike.Admin.Cluster.GetStatusAsync());
    }
}
