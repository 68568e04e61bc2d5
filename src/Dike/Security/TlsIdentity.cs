using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>What a certificate proves about its holder.</summary>
/// <param name="Name">The subject's common name, or null without a certificate.</param>
/// <param name="Role">The highest role among the subject's organizational units. Null if there is none or the certificate is invalid.</param>
/// <param name="Problem">Why the certificate is invalid, or null.</param>
internal sealed record TlsIdentity(string? Name, DikeRole? Role, string? Problem)
{
    private const string CommonName = "2.5.4.3";
    private const string OrganizationalUnit = "2.5.4.11";
    private const int MaxShownBytes = 256;

    public static TlsIdentity Anonymous { get; } = new(null, null, null);

    public static string UnitOf(DikeRole role) => role switch
    {
        DikeRole.Client => "dike-client",
        DikeRole.Admin => "dike-admin",
        DikeRole.Node => "dike-node",
    };

    public static TlsIdentity Of(X509Certificate2 certificate, X509Chain chain, bool isChainValid)
    {
        if (SubjectValues(certificate, CommonName) is not [{ Length: > 0 } name])
        {
            return new TlsIdentity("", null, $"the certificate {Quote(certificate.Subject)} must have exactly one common name (CN)");
        }

        string?[] units = SubjectValues(certificate, OrganizationalUnit);
        return isChainValid
            ? new TlsIdentity(name, Enum.GetValues<DikeRole>().Where(role => units.Contains(UnitOf(role))).Max(role => (DikeRole?)role), null)
            : new TlsIdentity(name, null, Explain(certificate, chain));
    }

    /// <summary>Why the holder is not that node, or null.</summary>
    /// <param name="node">The node's name, or null for any node.</param>
    public string? RefuseAsNode(string? node) => this switch
    {
        { Problem: not null } => Problem,
        { Name: null } => "a node must present a certificate",
        { Role: not DikeRole.Node } => $"the certificate of {Quote(Name)} lacks the node role (OU={UnitOf(DikeRole.Node)})",
        _ => node is null || node == Name ? null : $"the certificate is for the name {Quote(Name)}, but the node is named {Quote(node)}",
    };

    private static string Explain(X509Certificate2 certificate, X509Chain chain)
    {
        X509ChainStatusFlags faults = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        string subject = $"the certificate {Quote(certificate.Subject)}";
        if ((faults & (X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.NotSignatureValid)) != 0)
        {
            return $"{subject} was issued by {Quote(certificate.Issuer)}, which does not lead to a trusted CA (TrustedCa)";
        }

        X509ChainElement? untimely = chain.ChainElements
            .FirstOrDefault(element => element.ChainElementStatus.Any(one => one.Status.HasFlag(X509ChainStatusFlags.NotTimeValid)));
        if (untimely?.Certificate is { } dated)
        {
            return dated.NotBefore > chain.ChainPolicy.VerificationTime
                ? $"the certificate {Quote(dated.Subject)} is not valid before {Utc(dated.NotBefore)}; check the clocks"
                : $"the certificate {Quote(dated.Subject)} expired at {Utc(dated.NotAfter)}; renew it";
        }

        return faults.HasFlag(X509ChainStatusFlags.NotValidForUsage)
            ? $"{subject} has the wrong extended key usage: a client needs clientAuth, and a node also serverAuth"
            : $"{subject} is invalid: {faults}";
    }

    private static string?[] SubjectValues(X509Certificate2 certificate, string oid) =>
    [
        .. certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == oid)
            .Select(part => part.GetSingleElementValue()),
    ];

    private static string Utc(DateTime time) => time.ToUniversalTime().ToString("u", CultureInfo.InvariantCulture);

    private static string Quote(string text) => $"'{Wire.FrameLimits.Shorten(PlainText.Escape(text), MaxShownBytes)}'";
}
