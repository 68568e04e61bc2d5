using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dike.Node;

namespace Dike.TestCluster.Tests.Web;

/// <summary>One real node on loopback that requires TLS.</summary>
internal sealed class TlsNode(DikeNode node, DikeNodeOptions options, string folder) : IAsyncDisposable
{
    private const string Token = "client-0123456789abcdef";

    public IDikeClient Client => node.Client;

    public static async Task<TlsNode> StartAsync(bool backsUp = false, bool keepsKeys = false, Action<DikeNodeOptions>? configure = null)
    {
        string folder = Directory.CreateTempSubdirectory("dike-web-").FullName;
        var options = new DikeNodeOptions
        {
            Node = { Name = "one", Listen = "127.0.0.1:0", DataDirectory = Path.Combine(folder, "data") },
            Client = { Timeout = TimeSpan.FromMinutes(1) },
            Tls = { TrustedCa = Path.Combine(folder, "ca.crt"), Certificate = { Path = Path.Combine(folder, "one.pem") } },
            Access = { Tokens = { ["shop"] = new() { Secret = Token } } },
            Backups = { Location = backsUp ? Path.Combine(folder, "backups") : "", Every = TimeSpan.FromSeconds(5) },
        };
        options.StateMachines.Add<Account>(machine => machine.Partitions = 1);
        if (keepsKeys)
        {
            options.Access.ShowData = true;
            options.StateMachines.AddDataProtectionKeys();
        }

        configure?.Invoke(options);
        WriteCertificates(options.Tls);
        return new TlsNode(await DikeNode.StartAsync(options), options, folder);
    }

    public Task<DikeClient> ConnectWithClientRoleAsync() => DikeClient.ConnectAsync(
        [node.Address], new() { Token = Token, Timeout = options.Client.Timeout, Tls = { TrustedCa = options.Tls.TrustedCa } });

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static void WriteCertificates(DikeTlsOptions tls)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Test CA", rootKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using X509Certificate2 root = request.CreateSelfSigned(now.AddDays(-2), now.AddDays(2));
        File.WriteAllText(tls.TrustedCa!, root.ExportCertificatePem());

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        request = new CertificateRequest("CN=one, OU=dike-node", key, HashAlgorithmName.SHA256);
        OidCollection serverAndClient = [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")];
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(serverAndClient, critical: false));
        using X509Certificate2 certificate = request.Create(root, now.AddDays(-1), now.AddDays(1), [1]);
        File.WriteAllLines(tls.Certificate.Path!, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
    }
}
