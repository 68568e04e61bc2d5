namespace Dike;

/// <summary>The totals of the outboxes of a ring's partitions.</summary>
/// <param name="Ring">The ring's name.</param>
/// <param name="Messages">The messages to deliver, and the messages and results that have arrived and not run.</param>
/// <param name="Effects">The effects that run, or wait for an attempt.</param>
/// <param name="DeadLetters">The items that stay until an operator retries or discards them.</param>
public sealed record RingOutbox(string Ring, long Messages, long Effects, long DeadLetters)
{
    /// <summary>The number of partitions whose effects and consumers are paused.</summary>
    public int PausedPartitions { get; init; }

    /// <summary>The fullest outbox with the events that consumers pin, in percent of <c>Dike:Limits:MaxOutboxBytes</c>.</summary>
    public int UsagePercent { get; init; }

    /// <summary>The age of the oldest pending message or effect, or zero.</summary>
    public TimeSpan OldestAge { get; init; }

    /// <summary>Why a pending message or effect last failed under the current leader, or null.</summary>
    public string? LastError { get; init; }

    internal bool IsIdle => Messages + Effects + DeadLetters + PausedPartitions == 0;

    /// <summary>Adds up the parts of each ring.</summary>
    internal static IEnumerable<RingOutbox> Sum(IEnumerable<RingOutbox> parts) => parts.OrderByDescending(one => one.OldestAge)
        .GroupBy(one => one.Ring).OrderBy(ring => ring.Key, StringComparer.Ordinal)
        .Select(ring => new RingOutbox(ring.Key, ring.Sum(one => one.Messages), ring.Sum(one => one.Effects), ring.Sum(one => one.DeadLetters))
        {
            PausedPartitions = ring.Sum(one => one.PausedPartitions),
            UsagePercent = ring.Max(one => one.UsagePercent),
            OldestAge = ring.First().OldestAge,
            LastError = ring.FirstOrDefault(one => one.LastError is not null)?.LastError,
        });
}
