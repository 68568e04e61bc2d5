using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>The log events of records on disk.</summary>
internal static partial class RecordLog
{
    [LoggerMessage(2950, LogLevel.Information, "Node {Node} has moved its records to memory. Start it without UseRocksDb, then delete '{Folder}'")]
    public static partial void MovedToMemory(ILogger logger, string node, string folder);

    [LoggerMessage(2951, LogLevel.Error, "Node {Node} has damaged records, and no peer to fetch them from. Restore a backup. {Reason}")]
    public static partial void Damaged(ILogger logger, string node, string reason);
}
