namespace Dike.Node;

/// <summary>How a node runs an <see cref="IDikeConsumer"/>.</summary>
public sealed class DikeConsumerOptions
{
    private TimeSpan? _timeout;
    private DikeConsumerStart? _start;

    /// <summary>
    /// Where a new name starts. A name that has got events keeps its position.
    /// Unless it is set, the consumer starts at the first event, and is held in each partition that has already dropped that one.
    /// </summary>
    public DikeConsumerStart Start { get => _start ?? DikeConsumerStart.Oldest; set => _start = value; }

    internal bool IsStartSet => _start is not null;

    /// <summary>The most events in a batch. Batches start small, and grow while they are quick. 1 to 65,536. Default: 1,000.</summary>
    public int MaxBatchSize { get; set; } = 1_000;

    /// <summary>How many batches, each of another partition, the node runs at once. 1 or more. Default: 64.</summary>
    public int MaxConcurrency { get; set; } = 64;

    /// <summary>How long one batch may take. Default: 30 seconds, or 30 minutes on local nodes in Development.</summary>
    public TimeSpan Timeout { get => _timeout ?? TimeSpan.FromSeconds(30); set => _timeout = value; }

    internal bool IsTimeoutSet => _timeout is not null;

    /// <summary>The wait after a failure starts at 100 ms, and doubles up to this. Default: 30 seconds.</summary>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(30);
}
