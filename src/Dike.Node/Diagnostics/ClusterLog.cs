using Microsoft.Extensions.Logging;

namespace Dike.Node.Diagnostics;

/// <summary>Events 26xx: joins, moves and removals.</summary>
internal static partial class ClusterLog
{
    [LoggerMessage(2600, LogLevel.Information, "Node {Node} has joined cluster '{Cluster}', which now has {Count} nodes")]
    public static partial void Joined(ILogger logger, string node, string cluster, int count);

    [LoggerMessage(2601, LogLevel.Information, "Node {Node} sees node {Peer} (id {Id}) as {State}")]
    public static partial void NodeChanged(ILogger logger, string node, string peer, int id, string state);

    [LoggerMessage(2602, LogLevel.Information, "Node {Node} has deleted its replica of group {Group}")]
    public static partial void ReplicaDeleted(ILogger logger, string node, int group);

    [LoggerMessage(2603, LogLevel.Warning, "Node {Node}: node {Peer} has been down for longer than Dike:Cluster:ReplaceAfter. {Result}")]
    public static partial void Overdue(ILogger logger, string node, string peer, string result);

    [LoggerMessage(2604, LogLevel.Error, "Node {Node} cannot send the cluster map of {Bytes} bytes. Raise Dike:Limits:MaxFrameBytes on all nodes")]
    public static partial void MapTooLarge(ILogger logger, string node, int bytes);

    [LoggerMessage(2605, LogLevel.Warning, "Node {Node} stops: {Reason}")]
    public static partial void Dismissed(ILogger logger, string node, string reason);

    [LoggerMessage(2606, LogLevel.Warning, "Node {Node}: an operator has forced group {Group} to continue from its replica on {Survivor}")]
    public static partial void Recovering(ILogger logger, string node, int group, string survivor);

    [LoggerMessage(2607, LogLevel.Warning, "Node {Node}: {Notice}")]
    public static partial void NeedsOperator(ILogger logger, string node, string notice);

    [LoggerMessage(2608, LogLevel.Information, "Node {Node}: {Notice}")]
    public static partial void AwaitsRollout(ILogger logger, string node, string notice);
}
