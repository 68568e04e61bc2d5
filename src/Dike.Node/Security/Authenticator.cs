using System.Security.Cryptography;
using System.Text;
using Dike.Security;
using Dike.Wire;

namespace Dike.Node.Security;

/// <summary>Decides who a connection belongs to, from its certificate and its Hello. Changes nothing.</summary>
internal sealed class Authenticator(DikeNodeOptions options)
{
    /// <summary>Ample for a client's Hello. A peer's Hello carries contracts, but its certificate has authenticated it by then.</summary>
    public const int MaxHelloBytes = 4 << 10;

    private readonly bool _acceptsPlaintext = options.AcceptsPlaintext;
    private readonly string _tlsSetting = options.Cluster.Secret is null ? "Tls:TrustedCa (dike: --tls-ca)" : SecretFormat.Names;
    private readonly bool _requiresCertificate = options.Tls.RequireClientCertificate;
    private readonly (byte[] Hash, Principal Holder)[] _tokens =
        [.. options.Access.Tokens.Select(token => (Hash(token.Value.Secret), new Principal(token.Key, token.Value.Role, "token")))];

    /// <summary>Why no Hello could authenticate this connection, or null.</summary>
    /// <param name="remote">Null in plaintext.</param>
    public string? RefuseTransport(TlsIdentity? remote) => remote switch
    {
        null when !_acceptsPlaintext => $"the connection is plaintext, but the node requires TLS; set {_tlsSetting}",
        { Name: null } when _requiresCertificate => "the node requires a client certificate; set Tls:Certificate (dike: --tls-cert)",
        _ => remote?.Problem,
    };

    /// <summary>Returns either the caller or the reason for refusing it.</summary>
    public (Principal? Caller, string? Refusal) Authenticate(TlsIdentity? remote, Hello hello)
    {
        bool isNode = hello.Role != ConnectionRole.Client;
        if ((RefuseTransport(remote) ?? (isNode ? remote?.RefuseAsNode(hello.NodeName) : null)) is { } refusal)
        {
            return (null, refusal);
        }

        return (remote, isNode ? null : hello.Extensions.Token) switch
        {
            (null, null) => (Principal.Plaintext, null),
            (null, _) => (null, "a token is accepted only over TLS"),
            (_, { } token) => HolderOf(token) is { } holder ? (holder, null) : (null, "the token is not among the node's Dike:Access:Tokens"),
            ({ Name: { } name, Role: { } role }, _) => (new Principal(name, role, "certificate"), null),
            ({ Name: not null }, _) => (null, remote.ExplainMissingRole()),
            _ => (null, "the caller presented neither a certificate nor a token"),
        };
    }

    private static byte[] Hash(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private Principal? HolderOf(string token)
    {
        byte[] hash = Hash(token);
        return Array.Find(_tokens, known => CryptographicOperations.FixedTimeEquals(known.Hash, hash)).Holder;
    }
}
