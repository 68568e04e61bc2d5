namespace Dike.Node;

/// <summary>TLS for a node. By default its certificate's subject needs <c>OU=dike-node</c>, and the node's name as <c>CN</c>.</summary>
public sealed class NodeTlsOptions : DikeTlsOptions
{
    /// <summary>How plaintext is treated. It needs a secret or a certificate. Default: <see cref="TlsMode.Required"/> if there is one.</summary>
    public TlsMode? Mode { get; set; }

    /// <summary>Whether a caller with a token must also present a certificate of a trusted CA. Default: false.</summary>
    public bool RequireClientCertificate { get; set; }
}
