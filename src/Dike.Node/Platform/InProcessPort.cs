using Dike.Security;
using Dike.Transport;

namespace Dike.Node;

/// <summary>Lets a node's own clients connect to it without a socket.</summary>
/// <param name="node">The node's name.</param>
/// <param name="address">Its advertised address.</param>
/// <param name="limits">The limits of its accepted connections.</param>
/// <param name="onAccepted">Takes over each connection, as it does for TCP.</param>
internal sealed class InProcessPort(string node, string address, TransportLimits limits, Action<IConnection> onAccepted)
{
    private volatile Action<IConnection>? _onAccepted = onAccepted;

    /// <returns>Null if the target is another node, or this one has stopped.</returns>
    public IConnection? TryConnect(string target, TransportLimits clientLimits)
    {
        if (target != address || _onAccepted is not { } accept)
        {
            return null;
        }

        // Over TLS the client would present the node's certificate.
        TlsIdentity? caller = limits.Tls is { DialsTls: true } ? new TlsIdentity(node, DikeRole.Node, Problem: null) : null;
        (IConnection client, IConnection accepted) = InProcessConnection.CreatePair(address, clientLimits, limits, caller);
        accept(accepted);
        return client;
    }

    public void Close() => _onAccepted = null;
}
