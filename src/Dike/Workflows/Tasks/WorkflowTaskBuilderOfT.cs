using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Dike.Workflows;

#pragma warning disable CS1591, CA1000, CA1822, IDE0060 // The compiler prescribes the members of a method builder, and alone calls them.

/// <summary>Runs an async method that returns a <see cref="WorkflowTask{T}"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowTaskBuilder<T>
{
    private readonly WorkflowTaskBuilder _inner = new(new WorkflowTask<T>());

    public WorkflowTask<T> Task => (WorkflowTask<T>)_inner.Task;

    public static WorkflowTaskBuilder<T> Create() => new();

    public void SetResult(T result) => _inner.Task.End(result);

    public void SetException(Exception exception) => _inner.SetException(exception);

    public void Start<TStateMachine>(ref TStateMachine stateMachine)
        where TStateMachine : IAsyncStateMachine => _inner.Start(ref stateMachine);

    public void SetStateMachine(IAsyncStateMachine stateMachine)
    {
    }

    public void AwaitUnsafeOnCompleted<TAwaiter, [DynamicallyAccessedMembers(BlockTable.Fields)] TStateMachine>(
        ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : ICriticalNotifyCompletion
        where TStateMachine : IAsyncStateMachine => AwaitOnCompleted(ref awaiter, ref stateMachine);

    public void AwaitOnCompleted<TAwaiter, [DynamicallyAccessedMembers(BlockTable.Fields)] TStateMachine>(
        ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : INotifyCompletion
        where TStateMachine : IAsyncStateMachine => _inner.AwaitOnCompleted(ref awaiter, ref stateMachine);
}
