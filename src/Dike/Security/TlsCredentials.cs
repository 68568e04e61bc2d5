using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>One version of a process's certificate and trusted CAs. Left to the garbage collector, because open connections use it.</summary>
internal sealed record TlsCredentials(SslStreamCertificateContext? Own, X509Certificate2Collection Authorities)
{
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    /// <summary>Validates offline, so that a stranger's certificate cannot make this process fetch a URL.</summary>
    public X509ChainPolicy Policy(string usage)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            ApplicationPolicy = { new Oid(usage) },
        };
        policy.CustomTrustStore.AddRange(Authorities);
        return policy;
    }

    /// <summary>Why peers with the same CAs would refuse this certificate for that node, or null.</summary>
    public string? RefuseAsNode(string node)
    {
        if (Own is null)
        {
            return "a node needs a certificate; set Certificate:Path";
        }

        using var chain = new X509Chain { ChainPolicy = Policy(ServerAuth) };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuth));
        chain.ChainPolicy.ExtraStore.AddRange(Own.IntermediateCertificates.ToArray());
        return TlsIdentity.Of(Own.TargetCertificate, chain, chain.Build(Own.TargetCertificate)).RefuseAsNode(node);
    }
}
