using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events about messages, effects and consumers. Each is written at most once in 10 s for one method or ring.</summary>
internal static partial class OutboxLog
{
    [LoggerMessage(2510, LogLevel.Warning, "Node {Node}: attempt {Attempt} of the effect {Effect} {Id} on key '{Key}' failed, and {Next}")]
    public static partial void EffectFailed(
        ILogger logger, string node, int attempt, string effect, Guid id, string key, string next, Exception error);

    [LoggerMessage(2511, LogLevel.Error, "Node {Node}: {Method} on key '{Key}' of ring '{Ring}' is a dead letter; see 'dike outbox list'. {Reason}")]
    public static partial void DeadLetter(ILogger logger, string node, string method, string key, string ring, string reason);

    [LoggerMessage(2512, LogLevel.Warning, "Node {Node}: messages from ring '{Ring}' to ring '{Target}' wait, and are kept. {Reason}")]
    public static partial void DeliveryFails(ILogger logger, string node, string ring, string target, string reason);

    [LoggerMessage(2513, LogLevel.Warning, "Node {Node}: {Warning}")]
    public static partial void ConsumerIsStuck(ILogger logger, string node, string warning);

    [LoggerMessage(2514, LogLevel.Warning, "Node {Node}: {Warning}")]
    public static partial void NeedsOperator(ILogger logger, string node, string warning);

    /// <summary>Written for every such erasure, because the log is the only trace of what it has dropped.</summary>
    [LoggerMessage(2515, LogLevel.Warning, "Node {Node}, ring '{Ring}': {Warning}")]
    public static partial void ErasureDropsWork(ILogger logger, string node, string ring, string warning);
}
