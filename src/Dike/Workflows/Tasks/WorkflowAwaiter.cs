using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Dike.Workflows;

#pragma warning disable CS1591 // Only the compiler calls the members of an awaiter.

/// <summary>What a workflow may await.</summary>
internal interface IWorkflowAwaiter : INotifyCompletion
{
    WorkflowTask Task { get; }
}

/// <summary>Awaits a <see cref="WorkflowTask"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct WorkflowAwaiter(WorkflowTask task) : INotifyCompletion, IWorkflowAwaiter
{
    public bool IsCompleted => task.IsCompleted;

    WorkflowTask IWorkflowAwaiter.Task => task;

    public void GetResult() => task.Unwrap();

    public void OnCompleted(Action continuation) => task.AddAwaiter(continuation);
}
