namespace Dike.Node;

/// <summary>Tokens and the host's own access rule. Both need TLS, and should be the same on all nodes.</summary>
public sealed class AccessOptions
{
    /// <summary>The accepted tokens, by the name of their caller. Default: none.</summary>
    public IDictionary<string, TokenOptions> Tokens { get; } = new Dictionary<string, TokenOptions>(StringComparer.Ordinal);

    /// <summary>
    /// Decides on each command, query and transaction step of a client or admin. False or an exception denies the call.
    /// It runs on the threads that read connections, so it must be quick and thread-safe. Default: all are allowed.
    /// </summary>
    public Func<AccessRequest, bool>? Authorize { get; set; }
}
