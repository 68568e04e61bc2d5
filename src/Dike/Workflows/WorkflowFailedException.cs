namespace Dike.Workflows;

/// <summary>A workflow has no result: it has failed, was cancelled, or was not started.</summary>
/// <param name="status">Its status.</param>
public sealed class WorkflowFailedException(WorkflowStatus status) : Exception(status.Phase switch
{
    WorkflowPhase.Failed => $"The workflow has failed. {status.Error?.TrimEnd('.')}. {WorkflowAdvice.After(status.Error)}",
    WorkflowPhase.Cancelled => "The workflow was cancelled.",
    _ => status.Error ?? "This key has no workflow. It was not started, or has expired.",
})
{
    /// <summary>Its status.</summary>
    public WorkflowStatus Status { get; } = status;

    /// <summary>The code with which <c>flow.Fail</c> has ended it, or null.</summary>
    public string? Code => CodedError.CodeIn(Status.Error);
}
