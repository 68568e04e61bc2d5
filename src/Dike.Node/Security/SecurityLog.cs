using Microsoft.Extensions.Logging;

namespace Dike.Node.Security;

/// <summary>A node's security events. 2700 to 2703, which clients log too, are in <see cref="Dike.Security.TlsContext"/>.</summary>
internal static partial class SecurityLog
{
    public static void WarnIfExposed(ILogger logger, DikeNodeOptions options, string address)
    {
        if (SecurityCheck.OpenPortWarning(options) is { } warning)
        {
            Exposed(logger, options.Node.Name, address, warning);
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

    [LoggerMessage(2710, LogLevel.Warning, "Node {Node} listens at {Address}. {Warning}")]
    private static partial void Exposed(ILogger logger, string node, string address, string warning);
}
