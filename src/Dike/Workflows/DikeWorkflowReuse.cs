namespace Dike.Workflows;

/// <summary>When a key that has had an instance may start another. One that is running or has failed is never replaced.</summary>
public enum DikeWorkflowReuse
{
    /// <summary>Each key starts once.</summary>
    Never,

    /// <summary>After its instance has completed or was cancelled.</summary>
    AfterEnd,

    /// <summary>Only after its instance was cancelled, so the work succeeds at most once.</summary>
    AfterCancel,
}
