namespace Dike.Workflows;

/// <summary>
/// Thrown inside a workflow when Dike has refused what the workflow did since its last step, such as a <c>flow.State</c> with a taken unique value.
/// The state is back at its stored value. Code that catches this must set <c>flow.State</c> again, or the instance fails.
/// </summary>
public sealed class DikeWorkflowRefusedException : Exception
{
    /// <remarks>The engine finds the steps of a failure in its base exception.</remarks>
    internal DikeWorkflowRefusedException(WorkflowStepException cause)
        : base(cause.Message, cause) => Cause = cause;

    /// <summary>The code of the refusal, such as <c>unique-taken</c> or <c>index-too-large</c>, or the type of a limit's exception.</summary>
    public string Code => Cause.Code!;

    /// <summary>Whether another call of the same <c>WhenAll</c> has failed, and may have taken effect. The refused step has not run.</summary>
    public bool MayHaveHappened => Cause.MayHaveHappened;

    internal WorkflowStepException Cause { get; }
}
