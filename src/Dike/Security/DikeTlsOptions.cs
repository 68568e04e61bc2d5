using System.Security.Cryptography.X509Certificates;

namespace Dike;

/// <summary>
/// The certificates of a client or node. Setting any of them turns TLS on. Files and selectors are read again for each new connection,
/// so certificates can be replaced without a restart.
/// </summary>
public class DikeTlsOptions
{
    /// <summary>The certificate that this process presents. A client with a token needs none.</summary>
    public DikeCertificateOptions Certificate { get; } = new();

    /// <summary>A PEM file with the cluster's root CAs. The operating system's CAs are never trusted. Default: none.</summary>
    public string? TrustedCa { get; set; }

    /// <summary>Returns the current certificate with its private key, in place of <see cref="Certificate"/>. Dike never disposes it.</summary>
    public Func<X509Certificate2>? CertificateSelector { get; set; }

    /// <summary>Returns the current root CAs and any intermediates, in place of <see cref="TrustedCa"/>.</summary>
    public Func<X509Certificate2Collection>? TrustedCaSelector { get; set; }

    internal bool IsEnabled => (Certificate.Path ?? Certificate.KeyPath ?? Certificate.Password ?? TrustedCa) is not null
        || CertificateSelector is not null
        || TrustedCaSelector is not null;
}
