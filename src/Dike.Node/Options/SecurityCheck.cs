using Dike.Node.Diagnostics;
using Dike.Security;
using Dike.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Node;

/// <summary>Checks the cluster's secret and the sections <c>Tls</c> and <c>Access</c>. No message quotes a secret.</summary>
internal static class SecurityCheck
{
    public static IEnumerable<SettingProblem> Problems(DikeNodeOptions options)
    {
        // A secret that could not be read has its own message, and is not missing.
        bool isUnreadable = options.ReadProblems.Exists(problem => problem.Path.Equals(SecretFormat.Setting, StringComparison.OrdinalIgnoreCase));
        IEnumerable<SettingProblem> unprotected = options.HasTls || isUnreadable ? [] : PlaintextProblems(options);
        return unprotected.Concat(ValueProblems(options.Cluster.Secret, options.Tls, options.Access));
    }

    /// <summary>What the status and the log say while any process of another host has full control; otherwise null.</summary>
    public static string? OpenPortWarning(DikeNodeOptions options)
    {
        if (!options.AcceptsPlaintext || !options.ListensBeyondLoopback)
        {
            return null;
        }

        string fix = options.HasTls ? "Finish the move to Dike:Tls:Mode=Required" : $"Replace Dike:Insecure with {SecretFormat.Setting}";
        return $"It accepts plaintext connections without TLS, so any process that reaches its port has full control of the cluster. {fix}.";
    }

    /// <exception cref="DikeConfigurationException">The certificates cannot be read, or peers would refuse them.</exception>
    public static TlsContext LoadCertificates(DikeNodeOptions options)
    {
        try
        {
            ILogger logger = options.LoggerFactory?.CreateLogger(NodeLog.Category) ?? NullLogger.Instance;
            return new TlsContext(options.Tls, options.Node.Name, logger, options.Cluster.Secret)
            {
                DialsTls = options.Tls.Mode != TlsMode.Allowed,
            };
        }
        catch (TlsException error)
        {
            throw Refusal.Configuration($"Dike:Tls is not usable: {error.Message}.");
        }
    }

    private static IEnumerable<SettingProblem> PlaintextProblems(DikeNodeOptions options)
    {
        if (options.ListensBeyondLoopback && !options.Insecure)
        {
            string address = SettingText.Quote(options.Node.Listener?.Address ?? options.Node.Listen);
            yield return new(
                SecretFormat.Setting,
                $"is not set, but the node listens on {address}, where any host would have full control of the cluster. "
                + $"Make one secret with {SecretFormat.Recipe}, and give it to every node and client, as in the variable Dike__Cluster__Secret. "
                + "If the cluster already runs without one, also set Dike:Tls:Mode=Allowed at first; see docs/operations/secure.md. "
                + "Or configure certificates in Dike:Tls, or leave the port open with Dike:Insecure=true");
        }

        const string NeedsTls = $"would protect nothing in plaintext: set {SecretFormat.Setting}, or certificates in Dike:Tls";
        if (options.Tls.Mode is not null || options.Tls.RequireClientCertificate)
        {
            yield return new(options.Tls.Mode is null ? "Dike:Tls:RequireClientCertificate" : "Dike:Tls:Mode", NeedsTls);
        }

        if (options.Access.Tokens.Count > 0 || options.Access.Authorize is not null)
        {
            yield return new("Dike:Access", NeedsTls);
        }
    }

    private static IEnumerable<SettingProblem> ValueProblems(string? secret, NodeTlsOptions tls, AccessOptions access)
    {
        if (secret is not null && SecretFormat.Refuse(secret) is var (fault, fix))
        {
            yield return new(SecretFormat.Setting, $"is {fault}: {fix}");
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
            else if (SecretFormat.Split(secret ?? "").Contains(token.Secret))
            {
                yield return new($"{path}:Secret", "is also the cluster's secret, which gives full control: give the token its own");
            }
            else if (token.Role is not (DikeRole.Reader or DikeRole.Client or DikeRole.Admin))
            {
                yield return new($"{path}:Role", $"is {token.Role}: give Reader, Client or Admin. A node needs a certificate");
            }
        }
    }
}
