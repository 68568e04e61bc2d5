using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>Judges a built chain. .NET anchors only at self-signed roots; here every trusted CA is an anchor.</summary>
internal static class ChainCheck
{
    private const X509ChainStatusFlags NoTrustedRoot = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;

    /// <summary>Why a certificate whose chain .NET has refused is invalid, or null if the only fault is a trusted CA that is no root.</summary>
    public static string? Refuse(X509Certificate2 certificate, X509Chain chain, X509Certificate2Collection authorities)
    {
        X509ChainStatusFlags faults = FaultsOf(chain);
        bool isAnchored = chain.ChainElements.Skip(1)
            .Any(element => authorities.Any(trusted => trusted.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)));
        bool lacksRoot = (faults & NoTrustedRoot) != 0;
        string subject = TlsIdentity.Describe(certificate);
        if ((lacksRoot && !isAnchored) || faults.HasFlag(X509ChainStatusFlags.NotSignatureValid))
        {
            return ClusterSecret.IsNamedBy(certificate)
                ? ClusterSecret.Mismatch
                : $"{subject} was issued by {TlsIdentity.Quote(certificate.Issuer)}, which does not lead to a trusted CA (TrustedCa)";
        }

        return RefuseDatesOrUsage(certificate, chain) ?? (lacksRoot && (faults & ~NoTrustedRoot) == 0 ? null : $"{subject} is invalid: {faults}");
    }

    /// <summary>The faults that do not depend on which CAs are trusted.</summary>
    public static string? RefuseDatesOrUsage(X509Certificate2 certificate, X509Chain chain)
    {
        // OpenSSL does not check the dates at the top of a chain without a root.
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        return Validity.AllOf(chain).Select(validity => validity.Problem(now)).FirstOrDefault(problem => problem is not null)
            ?? (FaultsOf(chain).HasFlag(X509ChainStatusFlags.NotValidForUsage)
                ? $"{TlsIdentity.Describe(certificate)} has the wrong extended key usage: a client needs clientAuth, and a node also serverAuth"
                : null);
    }

    private static X509ChainStatusFlags FaultsOf(X509Chain chain) =>
        chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
}
