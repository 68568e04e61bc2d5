using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Dike.Security;

/// <summary>How the settings turn a certificate into names and a role. Immutable.</summary>
internal sealed class NamingRules
{
    private const string NodePlaceholder = "{node}";

    private readonly bool _usesAlternativeNames;
    private readonly string _nodeName;
    private readonly (DikeRole Role, string[] Patterns)[] _highestFirst;

    /// <exception cref="TlsException">A setting is malformed.</exception>
    public NamingRules(DikeTlsOptions options)
    {
        _usesAlternativeNames = options.UseAlternativeNames;
        _nodeName = options.NodeName?.Trim() ?? NodePlaceholder;
        DikeRoleOptions roles = options.Roles;
        _highestFirst =
        [
            Parse(DikeRole.Node, roles.Node), Parse(DikeRole.Admin, roles.Admin), Parse(DikeRole.Reader, roles.Reader),
            Parse(DikeRole.Client, roles.Client),
        ];
        if (_nodeName.Length == 0 || NameOfNode("").AsSpan().ContainsAny("{},"))
        {
            throw new TlsException($"NodeName is {TlsIdentity.Quote(_nodeName)}; give one name, as {NodePlaceholder}.dike.example.com");
        }
    }

    public static NamingRules Default { get; } = new(new DikeTlsOptions());

    public string NameOfNode(string node) => _nodeName.Replace(NodePlaceholder, node, StringComparison.Ordinal);

    /// <summary>What a certificate needs for that role, for a message.</summary>
    public string Requirement(DikeRole role) => _highestFirst.Any(list => list.Role == role && list.Patterns.Length > 0)
        ? $"a name in Tls:Roles:{role}"
        : $"OU={TlsIdentity.UnitOf(role)}, or a name in Tls:Roles:{role}";

    /// <summary>What the certificate claims. The caller verifies its chain.</summary>
    public TlsIdentity Read(X509Certificate2 certificate)
    {
        try
        {
            string[] names = _usesAlternativeNames ? [.. CertificateFields.AlternativeNames(certificate)] : [];
            if (names is [] && CertificateFields.SubjectValues(certificate, CertificateFields.CommonName).ToArray() is [{ Length: > 0 } common])
            {
                names = [common];
            }

            return names is []
                ? Invalid("must have exactly one common name (CN), or alternative names with Tls:UseAlternativeNames (dike: --tls-alt-names)")
                : Grant(names, [.. CertificateFields.SubjectValues(certificate, CertificateFields.OrganizationalUnit)]);
        }
        catch (AsnContentException)
        {
            return Invalid("has a malformed name; issue it again");
        }

        TlsIdentity Invalid(string reason) => new("", null, $"{TlsIdentity.Describe(certificate)} {reason}");
    }

    // A common name may contain spaces, so only commas separate.
    private static (DikeRole Role, string[] Patterns) Parse(DikeRole role, IList<string> lists)
    {
        string[] patterns = [.. lists.SelectMany(list => (list ?? "").Split(',', StringSplitOptions.TrimEntries))];
        return Array.Find(patterns, pattern => pattern is "" || pattern.AsSpan().Count('*') > 1 || pattern.AsSpan().ContainsAny("{};")) is { } wrong
            ? throw new TlsException($"Roles:{role} has the item {TlsIdentity.Quote(wrong)}; give names with at most one '*', separated by commas")
            : (role, patterns);
    }

    private static bool Matches(string pattern, string name) => pattern.Split('*') is [string start, string end]
        ? name.Length >= pattern.Length
            && name.StartsWith(start, StringComparison.Ordinal)
            && name.EndsWith(end, StringComparison.Ordinal)
            && !name.AsSpan()[start.Length..^end.Length].ContainsAny("./:@")
        : pattern == name;

    private TlsIdentity Grant(string[] names, string?[] units)
    {
        var identity = new TlsIdentity(names[0], null, null) { Names = names, Rules = this };
        foreach ((DikeRole role, string[] patterns) in _highestFirst)
        {
            string? listed = Array.Find(names, name => patterns.Any(pattern => Matches(pattern, name)));
            if (listed is not null || (patterns is [] && units.Contains(TlsIdentity.UnitOf(role))))
            {
                return identity with { Name = listed ?? names[0], Role = role };
            }
        }

        return identity;
    }
}
