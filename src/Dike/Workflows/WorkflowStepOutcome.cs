namespace Dike.Workflows;

/// <summary>How a step of a workflow has ended.</summary>
public enum WorkflowStepOutcome
{
    /// <summary>It has not ended.</summary>
    Pending,

    /// <summary>It has its value, its signal, or has slept.</summary>
    Succeeded,

    /// <summary>An effect has given up, or a command or workflow has rejected or failed.</summary>
    Failed,

    /// <summary>Its timeout has passed.</summary>
    TimedOut,

    /// <summary>A cancel, or the end of the workflow, has interrupted it.</summary>
    Cancelled,
}
