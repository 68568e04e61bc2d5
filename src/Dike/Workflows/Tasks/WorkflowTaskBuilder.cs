using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Dike.Workflows;

#pragma warning disable CS1591, CA1000, CA1822, IDE0060 // The compiler prescribes the members of a method builder, and alone calls them.

/// <summary>Runs an async method that returns a <see cref="WorkflowTask"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowTaskBuilder
{
    private Action? _resume;

    internal WorkflowTaskBuilder(WorkflowTask task) => Task = task;

    public WorkflowTask Task { get; }

    public static WorkflowTaskBuilder Create() => new(new WorkflowTask());

    public void SetResult() => Task.End(null);

    public void SetException(Exception exception)
    {
        // The other replicas have no such failure, so it must not become a result.
        if (ProcessFailure.Is(exception))
        {
            ExceptionDispatchInfo.Throw(exception);
        }

        Task.End(null, exception);
    }

    public void Start<TStateMachine>(ref TStateMachine stateMachine)
        where TStateMachine : IAsyncStateMachine => stateMachine.MoveNext();

    public void SetStateMachine(IAsyncStateMachine stateMachine)
    {
    }

    public void AwaitUnsafeOnCompleted<TAwaiter, TStateMachine>(ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : ICriticalNotifyCompletion
        where TStateMachine : IAsyncStateMachine => AwaitOnCompleted(ref awaiter, ref stateMachine);

    public void AwaitOnCompleted<TAwaiter, TStateMachine>(ref TAwaiter awaiter, ref TStateMachine stateMachine)
        where TAwaiter : INotifyCompletion
        where TStateMachine : IAsyncStateMachine
    {
        if (awaiter is IWorkflowAwaiter)
        {
            awaiter.OnCompleted(_resume ??= ((IAsyncStateMachine)stateMachine).MoveNext);
        }
        else
        {
            SetException(new InvalidOperationException("A workflow can await only a WorkflowTask. Use flow.Delay, or an [Effect]."));
        }
    }
}
