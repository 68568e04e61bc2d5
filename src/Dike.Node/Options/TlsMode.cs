namespace Dike.Node;

/// <summary>
/// How a node with a secret or a certificate treats plaintext. A running cluster moves to TLS through <see cref="Allowed"/>,
/// <see cref="Preferred"/> and <see cref="Required"/>, with one rolling restart each.
/// </summary>
public enum TlsMode
{
    /// <summary>Accepts and dials only TLS. Only this mode protects the cluster.</summary>
    Required = 0,

    /// <summary>Dials TLS. Also accepts plaintext, with full access.</summary>
    Preferred = 1,

    /// <summary>Dials plaintext. Accepts TLS, and plaintext with full access.</summary>
    Allowed = 2,
}
