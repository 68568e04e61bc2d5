namespace Dike.Workflows;

/// <summary>Thrown inside a workflow when an effect gives up, or a command or another workflow rejects or fails.</summary>
public sealed class WorkflowStepException : Exception
{
    internal WorkflowStepException(StoredStep step, string? message = null)
        : base(message ?? $"The step {step} has failed: {(step.Code is null || step.Code == step.Error ? "" : step.Code + ": ")}{step.Error}")
    {
        Code = step.Code;
        Error = step.Error!;
        Steps = [step];
    }

    /// <summary>The code of a rejection, of a <see cref="PermanentEffectException"/> or of a child's <c>flow.Fail</c>; otherwise null.</summary>
    public string? Code { get; }

    /// <summary>What went wrong. It is the same on all replicas, so the workflow may use it.</summary>
    public string Error { get; }

    /// <summary>
    /// Whether the call may have taken effect all the same, as when an effect gave up on timeouts. False if it was declined or rejected.
    /// After <c>WhenAll</c>, it is true if that holds for any call that has failed. A child workflow that has started may have done some of its work.
    /// </summary>
    public bool MayHaveHappened => Steps.Exists(step => step.MayHaveHappened);

    /// <summary>The step, and the others that have failed in the same <c>WhenAll</c>. A retry runs them again.</summary>
    internal List<StoredStep> Steps { get; }
}
