using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events about memory.</summary>
internal static partial class MemoryLog
{
    [LoggerMessage(2130, LogLevel.Warning, "Node {Node}: {Finding}")]
    public static partial void NearlyFull(ILogger logger, string node, string finding);

    [LoggerMessage(2131, LogLevel.Error, "Node {Node}: {Finding}")]
    public static partial void Full(ILogger logger, string node, string finding);

    [LoggerMessage(2132, LogLevel.Information, "Node {Node} has enough memory again")]
    public static partial void Recovered(ILogger logger, string node);

    [LoggerMessage(2133, LogLevel.Critical, "Node {Node} ran out of memory, and {Consequence}. Its data on disk is intact. Raise its heap limit")]
    public static partial void Exhausted(ILogger logger, string node, string consequence, Exception error);

    [LoggerMessage(2134, LogLevel.Warning, "Node {Node}: {Finding}")]
    public static partial void IdempotencyNearlyFull(ILogger logger, string node, string finding);
}
