using System.Security.Cryptography.X509Certificates;
using Dike.Node.Security;

namespace Dike.Benchmarks.Cluster;

/// <summary>The certificates of a benchmark's processes.</summary>
internal static class CertificateFiles
{
    public const string Client = "client";

    public static void Create(string directory, IEnumerable<string> nodes)
    {
        (DateTimeOffset start, DateTimeOffset end) = (DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(30));
        using X509Certificate2 authority = TrialCertificates.CreateAuthority(start, end);
        TrialCertificates.Save(authority, directory, "ca");
        foreach (string name in nodes.Append(Client))
        {
            using X509Certificate2 issued = TrialCertificates.Issue(authority, name, name == Client ? DikeRole.Admin : DikeRole.Node, start, end);
            TrialCertificates.Save(issued, directory, name);
        }
    }

    public static void Use(DikeTlsOptions tls, string? directory, string name)
    {
        if (directory is not null)
        {
            tls.TrustedCa = Path.Combine(directory, "ca.crt");
            tls.Certificate.Path = Path.Combine(directory, $"{name}.crt");
            tls.Certificate.KeyPath = Path.Combine(directory, $"{name}.key");
        }
    }
}
