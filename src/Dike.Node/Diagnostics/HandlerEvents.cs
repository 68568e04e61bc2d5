using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events about the lines and settings of handlers.</summary>
internal static partial class HandlerEvents
{
    [LoggerMessage(2520, LogLevel.Warning, "Node {Node} has dropped {Count} lines of handlers, because its log providers are too slow. "
        + "Log less, or use a faster provider")]
    public static partial void LinesDropped(ILogger logger, string node, long count);

    [LoggerMessage(2521, LogLevel.Error, "Node {Node} keeps the earlier settings of {Machine}, because the reloaded ones cannot be used: {Reason}")]
    public static partial void SettingsKept(ILogger logger, string node, string machine, string reason);

    [LoggerMessage(2522, LogLevel.Warning, "Node {Node}: a log provider threw for a line of a handler. Later failures are not reported")]
    public static partial void ProviderFailed(ILogger logger, string node, Exception error);
}
