using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>Events 261x: splits.</summary>
internal static partial class SplitLog
{
    [LoggerMessage(2610, LogLevel.Information, "Node {Node}: the split of ring '{Ring}' from {From} into {To} partitions is in the phase {Phase}")]
    public static partial void Advanced(ILogger logger, string node, string ring, int from, int to, DikeSplitPhase phase);

    [LoggerMessage(2611, LogLevel.Warning, "Node {Node}: the split of ring '{Ring}' was cancelled, and the ring keeps its partitions. {Reason}")]
    public static partial void Cancelled(ILogger logger, string node, string ring, string reason);
}
