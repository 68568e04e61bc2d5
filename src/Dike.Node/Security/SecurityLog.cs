using System.Net;
using Dike.Transport;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>A node's security events. 2700 to 2703, which clients log too, are in <see cref="Dike.Security.TlsContext"/>.</summary>
internal static partial class SecurityLog
{
    public static void WarnIfExposed(ILogger logger, DikeNodeOptions options, string address)
    {
        bool isLoopback = HostAndPort.TryParse(address, out HostAndPort bound)
            && (IPAddress.TryParse(bound.Host, out IPAddress? ip)
                ? IPAddress.IsLoopback(ip)
                : bound.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase));

        // A node without threads is on a virtual network.
        if (!isLoopback && options.Tls.AcceptsPlaintext && options.Platform.HasThreads)
        {
            Exposed(logger, options.Node.Name, address, options.Tls.IsEnabled ? "Dike:Tls:Mode to Required" : "Dike:Tls");
        }
    }

    [LoggerMessage(EventId = 2711, Message = "Node {Node} did not authenticate {Remote}: {Reason}")]
    public static partial void Unauthenticated(ILogger logger, LogLevel level, string node, string remote, string reason);

    [LoggerMessage(EventId = 2712, Message = "Node {Node} denied a request of {Caller} at {Remote}: {Reason}")]
    public static partial void Denied(ILogger logger, LogLevel level, string node, Principal caller, string remote, string reason);

    [LoggerMessage(EventId = 2713, Message = "Node {Node}: {Caller} at {Remote} requests {Action}")]
    public static partial void AdminAction(ILogger logger, LogLevel level, string node, Principal caller, string remote, object action);

    [LoggerMessage(EventId = 2714, Message = "Node {Node}: the host's rule (Access.Authorize) threw, so the call was denied")]
    public static partial void RuleFailed(ILogger logger, LogLevel level, string node, Exception error);

    [LoggerMessage(EventId = 2715, Message = "Node {Node} closed the connection from {Remote}: {Limit}")]
    public static partial void LimitReached(ILogger logger, LogLevel level, string node, string remote, string limit);

    [LoggerMessage(2710, LogLevel.Warning, "Node {Node} accepts connections without TLS at {Address}. "
        + "Any process that reaches this port has full control of the cluster. Set {Fix}")]
    private static partial void Exposed(ILogger logger, string node, string address, string fix);
}
