namespace Dike.Node;

/// <summary>Tokens and the host's own access rule. Both need a secret or certificates, and should be the same on all nodes.</summary>
public sealed class AccessOptions
{
    /// <summary>The accepted tokens, by the name of their caller. Default: none.</summary>
    public IDictionary<string, TokenOptions> Tokens { get; } = new Dictionary<string, TokenOptions>(StringComparer.Ordinal);

    /// <summary>
    /// Decides on each command, query and transaction step of a client or admin. False or an exception denies the call.
    /// It runs on the threads that read connections, so it must be quick and thread-safe. Default: all are allowed.
    /// </summary>
    public Func<AccessRequest, bool>? Authorize { get; set; }

    /// <summary>
    /// Whether admins get keys, state and exception texts in the dashboard and from <c>dike keys</c> and <c>dike state</c>.
    /// It also applies without TLS, where every caller is an admin. Default: true only in a host's Development environment.
    /// A dashboard also needs <c>Dike:Access:ShowData</c> in its own app's configuration.
    /// </summary>
    public bool ShowData { get; set; }
}
