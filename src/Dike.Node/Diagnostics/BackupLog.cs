using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events of backups and restores.</summary>
internal static partial class BackupLog
{
    [LoggerMessage(2800, LogLevel.Information, "Node {Node}: backup {Backup:x16} has begun")]
    public static partial void Begun(ILogger logger, string node, ulong backup);

    [LoggerMessage(2801, LogLevel.Warning, "Node {Node}: backup {Backup:x16} was dropped: {Reason}")]
    public static partial void Dropped(ILogger logger, string node, ulong backup, string reason);

    [LoggerMessage(2802, LogLevel.Information, "Node {Node}: partition {Partition} of ring {Ring} is restored from backup {Backup:x16}")]
    public static partial void Restored(ILogger logger, string node, int partition, string ring, ulong backup);

    [LoggerMessage(2803, LogLevel.Warning, "Node {Node} serves no ring: {Reason}")]
    public static partial void Waiting(ILogger logger, string node, string reason);

    [LoggerMessage(
        2804, LogLevel.Warning, "Node {Node}: effects and consumers of partition {Partition} of ring {Ring} are paused until 'dike outbox resume'")]
    public static partial void EffectsPaused(ILogger logger, string node, int partition, string ring);

    [LoggerMessage(2805, LogLevel.Information, "Node {Node}: backup {Name} in {Location} is stored and verified ({Bytes} bytes)")]
    public static partial void Stored(ILogger logger, string node, string name, string location, long bytes);

    [LoggerMessage(2806, LogLevel.Warning, "Node {Node}: a scheduled backup to {Location} failed, and is retried: {Reason}")]
    public static partial void Failed(ILogger logger, string node, string location, string reason);
}
