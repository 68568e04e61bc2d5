using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events of declarations that the cluster does not follow.</summary>
internal static partial class DeclarationLog
{
    [LoggerMessage(2430, LogLevel.Warning, "Node {Node}: ring {Ring} keeps its replica count of {Replicas}, although its Replicas setting is "
        + "{Declared}. Run 'dike rings set-replicas {Ring} {Declared}', or correct the setting")]
    public static partial void ReplicasIgnored(ILogger logger, string node, string ring, int replicas, int declared);
}
