using static System.FormattableString;

namespace Dike.Cli.Status;

/// <summary>Outboxes as lines, because a table would wrap the ids. The caller escapes each line.</summary>
internal static class OutboxText
{
    public static string LineOf(RingOutbox ring) =>
        Invariant($"Outbox of ring '{ring.Ring}': messages {ring.Messages:N0}, effects {ring.Effects:N0}, dead letters {ring.DeadLetters:N0}")
        + (ring.Messages + ring.Effects > 0 ? $", oldest {Age(ring.OldestAge)}" : "")
        + Invariant($", {ring.UsagePercent}% full.")
        + (ring.PausedPartitions > 0
            ? Invariant($" Partitions with effects and consumers paused until 'dike outbox resume': {ring.PausedPartitions}.")
            : "")
        + (ring.LastError is null ? "" : $" Last error: {ring.LastError}");

    public static IEnumerable<string> LinesOf(OutboxReport report) =>
    [
        .. report.Entries.SelectMany(LinesOf),
        .. report.Rings.Where(ring => !ring.IsIdle).Select(LineOf),
        .. report.Problems,
        Invariant($"Entries: {report.Entries.Length + report.Omitted:N0}.")
            + (report.Omitted > 0 ? Invariant($" Not shown: {report.Omitted:N0}. Raise --rows, or select fewer.") : "")
            + Incomplete(report.Problems),
    ];

    public static string Incomplete(IReadOnlyList<string> problems) =>
        problems.Count == 0 ? "" : Invariant($" The list is incomplete. Partitions that did not answer: {problems.Count}.");

    public static IEnumerable<string> LinesOf(DikeOutboxEntry entry)
    {
        (string own, string peer) = ($"{entry.Ring} '{entry.Key}'", $"{entry.PeerRing} '{entry.PeerKey}'");
        string what = entry.Kind switch
        {
            OutboxEntryKind.Message => $"message {entry.Method} from {own} to {peer}",
            OutboxEntryKind.Received => $"received message {entry.Method} from {peer} to {own}",
            OutboxEntryKind.Request => $"request {entry.Method} from {own}, waiting for the reply of {peer}",
            OutboxEntryKind.Effect => $"effect {entry.Method} of {own}, effect id {entry.EffectId}",
            OutboxEntryKind.Timer => $"timer {entry.Method} of {own}",
            OutboxEntryKind.Event => $"event {entry.EffectId} of {own}, parked by {entry.Method}",
            _ => $"result {entry.Method} for {own}, effect id {entry.EffectId}",
        };
        yield return entry.IsDeadLetter
            ? $"{entry.Id}  dead letter: {what}, age {Age(entry.Age)}"
            : Invariant($"{entry.Id}  {what}, age {Age(entry.Age)}, attempts {entry.Attempts}");
        if (entry.LastError is { } error)
        {
            yield return $"  {error}";
        }
    }

    public static string Age(TimeSpan age) => age switch
    {
        { Days: > 0 } => Invariant($"{age.Days}d {age.Hours}h"),
        { Hours: > 0 } => Invariant($"{age.Hours}h {age.Minutes}m"),
        { Minutes: > 0 } => Invariant($"{age.Minutes}m {age.Seconds}s"),
        _ => Invariant($"{age.Seconds}s"),
    };
}
