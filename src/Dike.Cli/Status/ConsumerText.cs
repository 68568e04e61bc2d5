using static System.FormattableString;

namespace Dike.Cli.Status;

/// <summary>Consumers as lines. The caller escapes each line.</summary>
internal static class ConsumerText
{
    /// <summary>If a consumer's service is down, every partition has a failing event.</summary>
    private const int MaxFailing = 10;

    public static string LineOf(DikeConsumerStatus consumer) =>
        Invariant($"Consumer '{consumer.Name}' of ring '{consumer.Ring}': {StateOf(consumer)}, partitions {consumer.Partitions:N0}")
        + (consumer.State == DikeConsumerState.Removed ? "" : Invariant($", lag {consumer.Lag:N0}"))
        + (consumer.Lag > 0 ? $", oldest {OutboxText.Age(consumer.OldestAge)}" : "")
        + (consumer.ParkedEvents > 0 ? Invariant($", parked {consumer.ParkedEvents:N0}") : "")
        + (consumer.MissedUntil is { } missed ? Invariant($", missed events up to {missed:u}") : "")
        + (consumer.UsagePercent > 0 ? Invariant($", fills {consumer.UsagePercent}% of an outbox.") : ".")
        + (consumer is { LastError: { } error, FailingEvents: [] } ? $" Last error: {error}" : "");

    public static IEnumerable<string> LinesOf(DikeConsumerReport report) =>
    [
        .. report.Consumers.SelectMany(LinesOf),
        .. report.Problems,
        Invariant($"Consumers: {report.Consumers.DistinctBy(one => (one.Ring, one.Name)).Count():N0}.") + OutboxText.Incomplete(report.Problems),
    ];

    private static string StateOf(DikeConsumerStatus consumer)
    {
        string?[] states =
        [
            consumer.State == DikeConsumerState.Paused ? "paused" : null,
            consumer.IsHeld ? "held until 'dike outbox resume'" : null,
            consumer.IsAbandoned ? "abandoned (a leader's build does not register it)" : null,
            consumer is { MissedUntil: { } missed, Lag: > 0 } && missed == consumer.TrimmedUntil ? "at a gap (see 'dike status')" : null,
            consumer.IsUnstarted ? "not started" : null,
            consumer.IsReadingStates ? "reading states" : null,
            consumer.LastError is null ? null : "failing",
        ];
        return consumer.State == DikeConsumerState.Removed ? "removed" : string.Join(" and ", states.OfType<string>().DefaultIfEmpty("running"));
    }

    private static IEnumerable<string> LinesOf(DikeConsumerStatus consumer)
    {
        yield return LineOf(consumer);
        foreach (DikeFailingEvent one in consumer.FailingEvents.Take(MaxFailing))
        {
            yield return Invariant($"  event {one.Id}  {one.Type} of '{one.Key}', attempts {one.Attempts}: {one.Error}");
        }

        if (consumer.FailingEvents.Length > MaxFailing)
        {
            yield return Invariant($"  More failing events: {consumer.FailingEvents.Length - MaxFailing:N0}. --json shows all.");
        }
    }
}
