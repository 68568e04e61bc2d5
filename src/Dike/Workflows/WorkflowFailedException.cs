namespace Dike.Workflows;

/// <summary>A workflow has no result: it has failed, was cancelled, or was not started.</summary>
public sealed class WorkflowFailedException : Exception
{
    /// <summary>Describes an instance that has no result.</summary>
    /// <param name="status">Its status.</param>
    public WorkflowFailedException(WorkflowStatus status)
        : base(MessageOf(status))
    {
        Status = status;
        HelpLink = $"{DocsAddress.Root}docs/guides/workflows{DocsAddress.Extension}#failures";
    }

    /// <summary>Its status.</summary>
    public WorkflowStatus Status { get; }

    /// <summary>The code with which <c>flow.Fail</c> has ended it, or with which Dike has refused its state; otherwise null.</summary>
    public string? Code => CodedError.CodeIn(Status.Error);

    private static string MessageOf(WorkflowStatus status) => status.Phase switch
    {
        WorkflowPhase.Failed => $"The workflow has failed. {status.Error?.TrimEnd('.')}. {WorkflowAdvice.After(status.Error)}",
        WorkflowPhase.Cancelled => "The workflow was cancelled.",
        _ => status.Error ?? "This key has no workflow. It was not started, or has expired.",
    };
}
