using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Dike.Workflows;

/// <summary>The state of one instance of a workflow.</summary>
/// <param name="Phase">Where it stands.</param>
/// <param name="Progress">What it has last set as <see cref="WorkflowContext.Progress"/>.</param>
/// <param name="WaitsFor">The names of the steps that it awaits.</param>
/// <param name="Error">Why it has failed or stands still, or what its end has left, such as an unread signal; otherwise null.</param>
/// <param name="IsCancelRequested">Whether somebody has cancelled it. It may still be compensating.</param>
/// <param name="Code">The hash of the code that it is pinned to.</param>
/// <param name="StartedAt">When it started, or last started over.</param>
/// <param name="ChangedAt">When it last changed.</param>
public sealed record WorkflowStatus(
    WorkflowPhase Phase,
    string? Progress,
    ImmutableArray<string> WaitsFor,
    string? Error,
    bool IsCancelRequested,
    string Code,
    DateTimeOffset? StartedAt,
    DateTimeOffset? ChangedAt)
{
    /// <summary>An array would print the name of its type.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        string waitsFor = WaitsFor.IsDefault ? "" : string.Join(", ", WaitsFor);
        builder.Append(CultureInfo.InvariantCulture, $"Phase = {Phase}, Progress = {Progress}, WaitsFor = [{waitsFor}], Error = {Error}, ")
            .Append(CultureInfo.InvariantCulture, $"IsCancelRequested = {IsCancelRequested}, Code = {Code}, ")
            .Append(CultureInfo.InvariantCulture, $"StartedAt = {StartedAt:O}, ChangedAt = {ChangedAt:O}");
        return true;
    }
}
