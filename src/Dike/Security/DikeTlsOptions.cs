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

    /// <summary>A PEM file with the trusted root or intermediate CAs. The operating system's CAs are never trusted. Default: none.</summary>
    public string? TrustedCa { get; set; }

    /// <summary>Returns the current certificate with its private key, in place of <see cref="Certificate"/>. Dike never disposes it.</summary>
    public Func<X509Certificate2>? CertificateSelector { get; set; }

    /// <summary>Returns the current trusted CAs, in place of <see cref="TrustedCa"/>.</summary>
    public Func<X509Certificate2Collection>? TrustedCaSelector { get; set; }

    /// <summary>
    /// Whether a certificate's names are its DNS, URI and email subject alternative names. One without any keeps its common name.
    /// Default: false, so only the common name counts.
    /// </summary>
    public bool UseAlternativeNames { get; set; }

    /// <summary>
    /// The name in a node's certificate, as <c>{node}.dike.example.com</c>, where <c>{node}</c> is the node's name. Without <c>{node}</c>,
    /// one certificate serves all nodes. It grants no role. Default: only the node's name itself, which is always accepted.
    /// </summary>
    public string? NodeName { get; set; }

    /// <summary>Roles by a certificate's names. A client needs only <see cref="DikeRoleOptions.Node"/>. Default: the subject's OU decides.</summary>
    public DikeRoleOptions Roles { get; } = new();

    internal bool IsEnabled => (Certificate.Path ?? Certificate.KeyPath ?? Certificate.Password ?? TrustedCa ?? NodeName) is not null
        || UseAlternativeNames
        || Roles.Node.Count + Roles.Admin.Count + Roles.Client.Count + Roles.Reader.Count > 0
        || CertificateSelector is not null
        || TrustedCaSelector is not null;
}
