using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Dike.Workflows;

#pragma warning disable CS1591 // Only the compiler calls the members of an awaiter.

/// <summary>Awaits a <see cref="WorkflowTask{T}"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct WorkflowAwaiter<T>(WorkflowTask<T> task) : INotifyCompletion, IWorkflowAwaiter
{
    public bool IsCompleted => task.IsCompleted;

    WorkflowTask IWorkflowAwaiter.Task => task;

    public T GetResult() => (T)task.Unwrap()!;

    public void OnCompleted(Action continuation) => task.AddAwaiter(continuation);
}
