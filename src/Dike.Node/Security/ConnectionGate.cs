using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>Admits a node's inbound connections: authenticates them and bounds their number. Thread-safe.</summary>
internal sealed class ConnectionGate(DikeNodeOptions options, ILogger logger, Func<RoutingTable>? routes = null)
{
    private readonly string _node = options.Node.Name;
    private readonly int _maxClients = options.Limits.MaxConnections;
    private readonly int _maxPending = options.Limits.MaxPendingHandshakes;
    private readonly int _maxClientFrameBytes = options.Limits.MaxFrameBytes;
    private readonly Authenticator _authenticator = new(options);
    private readonly LogThrottle _refusals = new(options.Platform);
    private readonly LogThrottle _limits = new(options.Platform);
    private readonly Lock _lock = new();
    private readonly List<IConnection> _pending = [];
    private readonly HashSet<IConnection> _clients = [];

    public Authorizer Authorizer { get; } = new(options, logger, routes ?? (static () => RoutingTable.Empty));

    public TimeSpan HandshakeTimeout { get; } = options.Limits.HandshakeTimeout;

    /// <summary>At the limit the oldest handshake gives way. Refusing the newest would let idle sockets lock out the peers.</summary>
    public void OnAccepted(IConnection connection)
    {
        connection.LimitReceivedFrames(_maxClientFrameBytes);
        IConnection oldest;
        lock (_lock)
        {
            _pending.Add(connection);
            if (_pending.Count <= _maxPending)
            {
                return;
            }

            oldest = _pending[0];
            _pending.RemoveAt(0);
        }

        oldest.Abort(LimitReached(oldest, $"{_maxPending} newer connections are in their handshake (Dike:Limits:MaxPendingHandshakes)"));
    }

    /// <inheritdoc cref="Authenticator.RefuseTransport"/>
    public string? RefuseTransport(IConnection connection) => Deny(connection, _authenticator.RefuseTransport(connection.RemoteIdentity));

    /// <summary>Why the sender of a Hello is refused, or null with the caller.</summary>
    public string? Refuse(IConnection connection, Hello hello, out Principal? caller)
    {
        (caller, string? refusal) = _authenticator.Authenticate(connection.RemoteIdentity, hello);
        if (caller is null)
        {
            return Deny(connection, refusal);
        }

        if (hello.Role != ConnectionRole.Client)
        {
            connection.LimitReceivedFrames(null);
        }

        // Clients must not be able to lock out the nodes or the operator.
        if (hello.Role != ConnectionRole.Client || (caller.Role >= DikeRole.Admin && caller != Principal.Plaintext))
        {
            return null;
        }

        lock (_lock)
        {
            if (_clients.Count < _maxClients)
            {
                _clients.Add(connection);
                return null;
            }
        }

        return LimitReached(connection, $"node '{_node}' has {_maxClients} client connections (Dike:Limits:MaxConnections)") + Refused.AskLater;
    }

    public void OnWelcomed(IConnection connection)
    {
        lock (_lock)
        {
            _pending.Remove(connection);
        }
    }

    public void OnClosed(IConnection connection)
    {
        lock (_lock)
        {
            _pending.Remove(connection);
            _clients.Remove(connection);
        }
    }

    private string? Deny(IConnection connection, string? reason)
    {
        if (reason is null)
        {
            return null;
        }

        LogLevel level = _refusals.Level(LogLevel.Warning);
        SecurityLog.Unauthenticated(logger, level, _node, connection.RemoteAddress, reason);
        return Refused.Denied + reason;
    }

    private string LimitReached(IConnection connection, string limit)
    {
        LogLevel level = _limits.Level(LogLevel.Warning);
        SecurityLog.LimitReached(logger, level, _node, connection.RemoteAddress, limit);
        return limit;
    }
}
