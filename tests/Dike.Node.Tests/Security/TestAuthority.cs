using System.Security.Cryptography.X509Certificates;
using Dike.Node.Security;
using Dike.Node.Tests.Running;

namespace Dike.Node.Tests.Security;

/// <summary>A CA whose files go with its test.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string ClientToken = "client-0123456789abcdef==";
    public const string AdminToken = "admin-0123456789abcdef";

    public static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly TemporaryDirectory _directory = new();
    private int _issued;

    public TestAuthority() => TrialCertificates.Save(Root, _directory.Path, "ca");

    public X509Certificate2 Root { get; } = TrialCertificates.CreateAuthority(Now.AddDays(-9), Now.AddDays(9));

    public string RootPath => PathOf("ca.crt");

    public string PathOf(string file) => Path.Combine(_directory.Path, file);

    /// <summary>Issues a certificate that is valid for two days from <paramref name="startDay"/>.</summary>
    public DikeTlsOptions Issue(DikeTlsOptions tls, string name, DikeRole? role, int startDay = -1, X509Certificate2? issuer = null)
    {
        string file = $"issued-{Interlocked.Increment(ref _issued)}";
        using X509Certificate2 certificate = TrialCertificates.Issue(issuer ?? Root, name, role, Now.AddDays(startDay), Now.AddDays(startDay + 2));
        TrialCertificates.Save(certificate, _directory.Path, file);
        (tls.TrustedCa, tls.Certificate.Path, tls.Certificate.KeyPath) = (RootPath, PathOf($"{file}.crt"), PathOf($"{file}.key"));
        return tls;
    }

    public DikeClientOptions WithToken(string? token) => new() { Timeout = TestCluster.Bound, Token = token, Tls = { TrustedCa = RootPath } };

    public DikeClientOptions WithCertificate(string name, DikeRole? role, int startDay = -1, X509Certificate2? issuer = null)
    {
        DikeClientOptions options = WithToken(null);
        Issue(options.Tls, name, role, startDay, issuer);
        return options;
    }

    public Task<TestCluster> StartAsync(int count, Action<DikeNodeOptions>? configure = null) => TestCluster.StartAsync(count, (_, options) =>
    {
        Issue(options.Tls, options.Node.Name, DikeRole.Node);
        options.Access.Tokens["shop"] = new() { Secret = ClientToken };
        options.Access.Tokens["ops"] = new() { Secret = AdminToken, Role = DikeRole.Admin };
        options.StateMachines.OptionsOf("Tally").Partitions = 4;
        configure?.Invoke(options);
    });

    public void Dispose()
    {
        Root.Dispose();
        _directory.Dispose();
    }
}
