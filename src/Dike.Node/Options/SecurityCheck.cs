using Dike.Node.Diagnostics;
using Dike.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node;

/// <summary>Checks the sections <c>Tls</c> and <c>Access</c>. No message quotes a secret.</summary>
internal static class SecurityCheck
{
    public static IEnumerable<SettingProblem> Problems(NodeTlsOptions tls, AccessOptions access)
    {
        const string NeedsTls = "would protect nothing in plaintext: set Dike:Tls:Certificate:Path and Dike:Tls:TrustedCa";
        if (!tls.IsEnabled && (tls.Mode is not null || tls.RequireClientCertificate))
        {
            yield return new(tls.Mode is null ? "Dike:Tls:RequireClientCertificate" : "Dike:Tls:Mode", NeedsTls);
        }

        if (!tls.IsEnabled && (access.Tokens.Count > 0 || access.Authorize is not null))
        {
            yield return new("Dike:Access", NeedsTls);
        }

        if (tls.Mode is { } mode && !Enum.IsDefined(mode))
        {
            yield return new("Dike:Tls:Mode", $"is {mode}: give Required, Preferred or Allowed");
        }

        var secrets = new HashSet<string>(StringComparer.Ordinal);
        foreach ((string name, TokenOptions token) in access.Tokens)
        {
            string path = $"Dike:Access:Tokens:{name}";
            if (token is null || !TokenFormat.IsValid(token.Secret))
            {
                yield return new($"{path}:Secret", $"is missing or malformed: {TokenFormat.Advice}");
            }
            else if (!secrets.Add(token.Secret))
            {
                yield return new($"{path}:Secret", "is also the secret of another token: give each its own");
            }
            else if (token.Role is not (DikeRole.Client or DikeRole.Admin))
            {
                yield return new($"{path}:Role", $"is {token.Role}: give Client or Admin. A node needs a certificate");
            }
        }
    }

    /// <exception cref="DikeConfigurationException">The certificates cannot be read, or peers would refuse them.</exception>
    public static TlsContext LoadCertificates(DikeNodeOptions options)
    {
        try
        {
            return new TlsContext(options.Tls, options.Node.Name, options.LoggerFactory?.CreateLogger(NodeLog.Category) ?? NullLogger.Instance)
            {
                DialsTls = options.Tls.Mode != TlsMode.Allowed,
            };
        }
        catch (TlsException error)
        {
            throw Refusal.Configuration($"Dike:Tls is not usable: {error.Message}.");
        }
    }
}
