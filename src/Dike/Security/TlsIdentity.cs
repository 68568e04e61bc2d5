using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>What a certificate proves about its holder.</summary>
/// <param name="Name">The name that has the role, or else the first. Null without a certificate.</param>
/// <param name="Role">Its highest role. Null if there is none or the certificate is invalid.</param>
/// <param name="Problem">Why the certificate is invalid, or null.</param>
internal sealed record TlsIdentity(string? Name, DikeRole? Role, string? Problem)
{
    private const int MaxShownBytes = 256;

    public static TlsIdentity Anonymous { get; } = new(null, null, null);

    public IReadOnlyList<string> Names { get; init; } = Name is null ? [] : [Name];

    public NamingRules Rules { get; init; } = NamingRules.Default;

    public static string UnitOf(DikeRole role) => role switch
    {
        DikeRole.Reader => "dike-reader",
        DikeRole.Client => "dike-client",
        DikeRole.Admin => "dike-admin",
        DikeRole.Node => "dike-node",
    };

    /// <summary>Names a certificate in a message. One with alternative names may have an empty subject.</summary>
    public static string Describe(X509Certificate2 certificate) =>
        $"the certificate {Quote(certificate.Subject is "" ? $"serial {certificate.SerialNumber}" : certificate.Subject)}";

    public static string Quote(string text) => $"'{Wire.FrameLimits.Shorten(PlainText.Escape(text), MaxShownBytes)}'";

    /// <summary>Why the holder is not that node, or null.</summary>
    /// <param name="node">The node's name, or null for any node.</param>
    public string? RefuseAsNode(string? node) => this switch
    {
        { Problem: not null } => Problem,
        { Name: null } => "a node must present a certificate",
        { Role: not DikeRole.Node } =>
            $"the certificate of {QuoteNames()} lacks the node role; it needs {Rules.Requirement(DikeRole.Node)} (dike: --tls-nodes)",
        _ when node is null || Names.Contains(node) || Names.Contains(Rules.NameOfNode(node)) => null,
        _ => $"the certificate is for the name {QuoteNames()}, but the node is named {Quote(node)}; "
            + $"issue it for {Quote(Rules.NameOfNode(node))}, or set Tls:NodeName (dike: --tls-node-name)",
    };

    public string ExplainMissingRole() => $"the certificate of {QuoteNames()} names no role; "
        + $"a client needs {Rules.Requirement(DikeRole.Client)}; an admin needs {Rules.Requirement(DikeRole.Admin)}";

    private string QuoteNames() => Quote(string.Join(", ", Names));
}
