using Dike.Client;

namespace Dike.Node;

/// <summary>Deadlines and limits of a node's own client, <see cref="DikeNode.Client"/>.</summary>
public sealed class NodeClientOptions
{
    private TimeSpan? _timeout;

    /// <summary>How long a call may take at most; the coordinator of a transaction waits half of it for another group. 1 ms to 1 h. Default: 5 s.</summary>
    /// <remarks>Unless it is set, calls to local nodes in Development outlast a breakpoint of up to 30 minutes.</remarks>
    public TimeSpan Timeout { get => _timeout ?? TimeSpan.FromSeconds(5); set => _timeout = value; }

    internal bool IsTimeoutSet => _timeout is not null;

    /// <summary>The most calls that may wait for their answers at once. 1 to 1,048,576. Default: 4096.</summary>
    public int MaxInFlight { get; set; } = 4096;

    /// <inheritdoc cref="DikeClientOptions.MaxQueuedBytes"/>
    public int MaxQueuedBytes { get; set; } = CallQueue.DefaultBytes;

    /// <summary>The most open watches and event feeds. They do not count as calls in flight. 1 to 1,048,576. Default: 16,384.</summary>
    public int MaxWatches { get; set; } = WatchLimit.Default;
}
