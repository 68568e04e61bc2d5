using Dike.Cli.Workflows;
using Dike.Inspection;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Cli.Status;

/// <summary>A <see cref="KeyReport"/> without its state, as lines. Lists that are surely empty are left out. The caller escapes each line.</summary>
internal static class KeyReportText
{
    public static IEnumerable<string> LinesOf(KeyReport report) =>
    [
        .. AboutState(report),
        .. Section("Recent events, newest first:", report.Events, row => [Invariant($"{row.Time:u}  {row.Type} {row.Data}")]),
        .. Section("Timers and schedules:", report.Timers, row => [LineOf(row)]),
        .. AboutWorkflow(report),
        .. Section("Workflow steps:", report.Steps, row => [WorkflowText.LineOf(row.Step, row.Number - 1)]),
        .. Section("Pending messages and effects:", report.Pending, LinesOf),
        .. Section("Dead letters:", report.DeadLetters, LinesOf),
        .. report.Notices.SelectMany(notice => notice.Repairs.Select(LineOf).Prepend($"{notice.Title}. {notice.Text}").Prepend("")),
    ];

    private static string[] AboutState(KeyReport report) => report switch
    {
        { StateError: { } error } => [error],
        { State: null } => [$"The key '{report.Key}' has no state. 'dike keys' lists those that have one."],
        { State: { } state } when state.ShownBytes < state.Bytes =>
            [$"Cut off after {state.ShownBytes} of {state.Bytes} bytes. --max-kib shows up to {Scan.MostKeys} KiB; for more, write a query."],
        _ => [],
    };

    private static string[] AboutWorkflow(KeyReport report) => report.Workflow is { } status
        ? ["", .. WorkflowText.LinesOf(new WorkflowDetails(report.Ring, report.Key, status, [], [], null))]
        : [];

    private static string[] Section<T>(string title, Listed<T>? list, Func<T, IEnumerable<string>> linesOf) => list is null or { Items: [], Gaps: [] }
        ? []
        : ["", title, .. list.Items.SelectMany(linesOf).Concat(list.Gaps).Select(line => $"  {line}".TrimEnd())];

    private static IEnumerable<string> LinesOf(WorkRow row) => OutboxText.LinesOf(row.Entry)
        .Concat(row.Arguments is null ? [] : [$"  Arguments: {row.Arguments}"]).Concat(LinesOf(row.Attempt)).Concat(row.Repairs.Select(LineOf));

    private static IEnumerable<string> LinesOf(AttemptReport? attempt)
    {
        if (attempt?.NextAt is { } next)
        {
            yield return Invariant($"  Next attempt: {next:u}");
        }

        if (attempt?.GiveUpAt is { } end)
        {
            yield return Invariant($"  Gives up after: {end:u}");
        }

        if (attempt?.Heartbeat is { } heartbeat)
        {
            yield return $"  Heartbeat: {heartbeat}";
        }
    }

    private static string LineOf(RepairCommand repair) => $"  {repair.Purpose}: {repair.Line}";

    private static string LineOf(TimerRow row) => (row.Due is null ? "not planned yet" : Invariant($"{row.Due:u}"))
        + $"  {row.Method} {row.Arguments}".TrimEnd() + (row.Every is null ? "" : $", repeats {row.Every}");
}
