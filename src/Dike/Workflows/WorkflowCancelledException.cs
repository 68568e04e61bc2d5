namespace Dike.Workflows;

/// <summary>Thrown inside a workflow by a cancel, once. If it leaves the method, the instance ends as cancelled.</summary>
public sealed class WorkflowCancelledException() : Exception("The workflow was cancelled.")
{
    /// <summary>
    /// Whether a call that this cancel has stopped in the catching method or its helpers may have taken effect all the same, as after an attempt
    /// that got no answer. For a helper that the code has cancelled, its calls that had succeeded count too.
    /// </summary>
    public bool MayHaveHappened { get; internal init; }
}
