using System.Collections.Immutable;

namespace Dike;

/// <summary>A consumer in one ring. After an order that only some partitions applied, there is one for each state.</summary>
/// <param name="Ring">The ring whose events it gets.</param>
/// <param name="Name">The name under which it is registered.</param>
/// <param name="State">What an operator has decided.</param>
public sealed record DikeConsumerStatus(string Ring, string Name, DikeConsumerState State)
{
    /// <summary>The number of partitions that this covers.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Whether a restore or <c>dike outbox pause</c> stops it in some partition.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Whether some partition keeps events for it, although its leader's build does not register it.</summary>
    public bool IsAbandoned { get; init; }

    /// <summary>The events after its replicated position; 0 if it is removed. A partition adds 1 until it has started and read its states.</summary>
    public long Lag { get; init; }

    /// <summary>The age of the oldest of those, or zero.</summary>
    public TimeSpan OldestAge { get; init; }

    /// <summary>The most that it takes of <c>Dike:Limits:MaxOutboxBytes</c> in a partition where it is the slowest consumer, in percent.</summary>
    public int UsagePercent { get; init; }

    /// <summary>Why its last batch in some partition failed under the current leader, or null.</summary>
    public string? LastError { get; init; }

    /// <summary>The next event of each partition where that has failed in a batch of its own. A <see cref="NodeStatus"/> leaves them out.</summary>
    public ImmutableArray<DikeFailingEvent> FailingEvents { get; init; } = [];

    /// <summary>How many of its events are dead letters.</summary>
    public long ParkedEvents { get; init; }

    /// <summary>The time of the last event that was dropped before the consumer got it. Null without such a gap, or once it is accepted.</summary>
    public DateTimeOffset? MissedUntil { get; init; }

    /// <summary>The time of the last event that is no longer retained, or null. A rewind must start later.</summary>
    public DateTimeOffset? TrimmedUntil { get; init; }

    /// <summary>Whether it starts from the current states, and has yet to get some.</summary>
    public bool IsReadingStates { get; init; }

    /// <summary>Whether a leader registers it with another start than the oldest events.</summary>
    internal bool HasOwnStart { get; init; }

    /// <summary>Whether such a leader has yet to log that start.</summary>
    internal bool IsUnstarted { get; init; }

    /// <summary>Whether a leader holds it before a gap. Only that leader's node knows, because status pages leave it out.</summary>
    internal bool IsHeldAtGap { get; init; }

    /// <summary>Adds up the parts of each consumer.</summary>
    internal static IEnumerable<DikeConsumerStatus> Sum(IEnumerable<DikeConsumerStatus> parts) => parts.OrderByDescending(one => one.OldestAge)
        .GroupBy(one => (one.Ring, one.Name, one.State), (_, same) => same.First() with
        {
            Partitions = same.Sum(one => one.Partitions),
            IsHeld = same.Any(one => one.IsHeld),
            IsAbandoned = same.Any(one => one.IsAbandoned),
            Lag = same.Sum(one => one.Lag),
            ParkedEvents = same.Sum(one => one.ParkedEvents),
            MissedUntil = same.Max(one => one.MissedUntil),
            TrimmedUntil = same.Max(one => one.TrimmedUntil),
            IsReadingStates = same.Any(one => one.IsReadingStates),
            HasOwnStart = same.Any(one => one.HasOwnStart),
            IsUnstarted = same.Any(one => one.IsUnstarted),
            IsHeldAtGap = same.Any(one => one.IsHeldAtGap),
            UsagePercent = same.Max(one => one.UsagePercent),
            LastError = same.FirstOrDefault(one => one.LastError is not null)?.LastError,
            FailingEvents = [.. same.SelectMany(one => one.FailingEvents)],
        })
        .OrderBy(one => one.Ring, StringComparer.Ordinal).ThenBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.State);
}
