namespace Dike.Workflows;

/// <summary>Where an instance of a workflow stands.</summary>
public enum WorkflowPhase
{
    /// <summary>The key has no instance, or its instance has expired.</summary>
    NotStarted,

    /// <summary>It waits for a step.</summary>
    Running,

    /// <summary>Its method has returned.</summary>
    Completed,

    /// <summary>An exception has left its method. It stays until it is retried or cancelled.</summary>
    Failed,

    /// <summary>A cancel has ended it.</summary>
    Cancelled,
}
