namespace Dike.Workflows;

/// <summary>One recorded step of a workflow.</summary>
/// <param name="Name">What it is, such as <c>effect Charge</c>, <c>ask Stock.Reserve 'pen'</c>, <c>signal Approval</c> or <c>delay</c>.</param>
/// <param name="Outcome">How it has ended.</param>
/// <param name="StartedAt">Null if it never started, or had nothing to wait for.</param>
/// <param name="DueAt">The end of a delay or timeout.</param>
/// <param name="EndedAt">Null while it is pending.</param>
/// <param name="Error">Why it has failed, or null.</param>
public sealed record WorkflowStep(
    string Name, WorkflowStepOutcome Outcome, DateTimeOffset? StartedAt, DateTimeOffset? DueAt, DateTimeOffset? EndedAt, string? Error);
