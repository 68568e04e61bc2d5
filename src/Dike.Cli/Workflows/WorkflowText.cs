using System.Text.Json;
using Dike.Cli.Status;
using Dike.Workflows;
using static System.FormattableString;

namespace Dike.Cli.Workflows;

/// <summary>Workflows as lines. The caller escapes each line.</summary>
internal static class WorkflowText
{
    private const int CodeDigits = 8;

    public static string WordOf(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    public static string LineOf(WorkflowRow row)
    {
        WorkflowStatus status = row.Status;
        return $"{row.Ring} '{row.Key}'  {WordOf(status.Phase)}"
            + (status is { IsCancelRequested: true, Phase: not WorkflowPhase.Cancelled } ? ", cancel requested" : "")
            + Part(", code ", string.Concat(status.Code.Take(CodeDigits)))
            + Part(", changed ", status.ChangedAt)
            + Part(", waits for ", string.Join(", ", status.WaitsFor.Distinct()))
            + Part(": ", status.Error);
    }

    public static IEnumerable<string> SummaryOf(WorkflowList list) => WithoutEmpty(
    [
        .. list.Counts.Select(ring => $"{ring.Key}: {string.Join(", ", ring.Value.Select(one => Invariant($"{WordOf(one.Key)} {one.Value:N0}")))}."),
        list.Counts.Count == 0 ? "No ring has a workflow." : "",
        list.Omitted > 0 ? Invariant($"Not shown: {list.Omitted:N0}. Raise --limit, or select fewer with --status.") : "",
        .. list.Problems,
    ]);

    public static IEnumerable<string> LinesOf(WorkflowDetails details) => WithoutEmpty(
    [
        LineOf(new WorkflowRow(details.Ring, details.Key, details.Status)),
        Part("Started: ", details.Status.StartedAt),
        Part("Progress: ", details.Status.Progress),
        .. details.Steps.Select(LineOf),
        details.Outbox.Length > 0 ? "In the outbox:" : "",
        .. details.Outbox.SelectMany(OutboxText.LinesOf),
        details.Note ?? "",
    ]);

    public static string LineOf(WorkflowStep step, int index) => Invariant($"{index + 1,4}  {step.Name}  {WordOf(step.Outcome)}")
        + (step.EndedAt is null ? Part(" since ", step.StartedAt) + Part(", until ", step.DueAt) : Part(" at ", step.EndedAt))
        + Part(": ", step.Error);

    private static string Part(string label, string? text) => string.IsNullOrEmpty(text) ? "" : label + text;

    private static string Part(string label, DateTimeOffset? time) => Part(label, Invariant($"{time:u}"));

    private static IEnumerable<string> WithoutEmpty(string[] lines) => lines.Where(line => line.Length > 0);
}
