namespace Dike.Workflows;

/// <summary>A step as one run of the workflow's method has made it.</summary>
internal sealed record LiveStep(int Index, StoredStep Stored, WorkflowStepType Type, WorkflowTask Task)
{
    /// <summary>What starts a call that has not started. Null if its arguments cannot be written.</summary>
    public CommandRequest? Request { get; set; }

    /// <summary>How long a wait lasts, and from which time if not from its start.</summary>
    public (TimeSpan? Length, long? From) Wait { get; set; }

    /// <summary>The index of the event of a signal's timeout. Only earlier signals count.</summary>
    public int? TimedOutAt { get; set; }

    /// <summary>Null unless it waits for an update.</summary>
    public IUpdateWait? Update { get; set; }

    public bool IsAwaited => this is { Task.Continuations: not null };
}
