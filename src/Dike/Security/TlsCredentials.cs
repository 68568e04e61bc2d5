using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>One version of a process's certificate and trusted CAs. Its <see cref="CertificateSource"/> owns the private key.</summary>
internal sealed record TlsCredentials(SslStreamCertificateContext? Own, X509Certificate2Collection Authorities, NamingRules Rules)
{
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    /// <summary>Null unless this process has the cluster's secret.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>The certificate from <see cref="Secret"/>. It is also <see cref="Own"/>, unless the settings name another.</summary>
    public SslStreamCertificateContext? FromSecret { get; init; }

    public bool PresentsSecret => FromSecret is not null && Own == FromSecret;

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
        policy.ExtraStore.AddRange(Authorities);
        return policy;
    }

    /// <summary>What a certificate proves, given the chain that .NET has built for it under <see cref="Policy"/>.</summary>
    public TlsIdentity Identify(X509Certificate2 certificate, X509Chain chain, bool isChainValid)
    {
        if (Secret?.IsProvenBy(certificate) == true)
        {
            // The settings' rules describe the names of another issuer.
            return NamingRules.Default.Read(certificate);
        }

        TlsIdentity claimed = Rules.Read(certificate);
        return !isChainValid && ChainCheck.Refuse(certificate, chain, Authorities) is { } problem ? new(claimed.Name, null, problem) : claimed;
    }

    /// <summary>Why peers with the same CAs would refuse this certificate for that node, or null.</summary>
    public string? RefuseAsNode(string node)
    {
        if (Own is null)
        {
            return "a node needs a certificate; set Certificate:Path, or Dike:Cluster:Secret";
        }

        using X509Chain chain = ChainFor(Own);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuth));
        return Identify(Own.TargetCertificate, chain, chain.Build(Own.TargetCertificate)).RefuseAsNode(node);
    }

    /// <summary>Why any node would refuse this certificate, or null. A client need not trust its own CA, nor know the nodes' roles.</summary>
    public string? RefuseAsClient()
    {
        if (Own is null)
        {
            return null;
        }

        using X509Chain chain = ChainFor(Own);
        return chain.Build(Own.TargetCertificate) ? null : ChainCheck.RefuseDatesOrUsage(Own.TargetCertificate, chain);
    }

    /// <summary>The dates of the certificate and its CAs, the first to expire first. Empty if nothing expires.</summary>
    public Validity[] ReadValidities()
    {
        if (Own is null || PresentsSecret)
        {
            return [];
        }

        using X509Chain chain = ChainFor(Own);
        _ = chain.Build(Own.TargetCertificate);
        return [.. Validity.AllOf(chain).OrderBy(validity => validity.NotAfter)];
    }

    private X509Chain ChainFor(SslStreamCertificateContext own)
    {
        X509ChainPolicy policy = Policy(ClientAuth);
        policy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());
        return new X509Chain { ChainPolicy = policy };
    }
}
