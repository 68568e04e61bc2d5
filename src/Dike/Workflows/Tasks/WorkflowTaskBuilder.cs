using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Dike.Workflows;

#pragma warning disable CS1591, CA1000, CA1822, IDE0060 // The compiler prescribes the members of a method builder, and alone calls them.

/// <summary>Runs an async method that returns a <see cref="WorkflowTask"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowTaskBuilder
{
    private readonly TaskRunner? _runner = TaskRunner.Current;
    private IAsyncStateMachine? _stateMachine;
    private Action? _resume;

    internal WorkflowTaskBuilder(WorkflowTask task)
    {
        Task = task;
        task.Scope.IsMethod = true;
        _runner?.Methods.Add(task);
    }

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
        where TStateMachine : IAsyncStateMachine
    {
        if (Task.Scope.Depth > TaskRunner.MaxDepth)
        {
            SetException(new InvalidOperationException("Helpers can be nested 5,000 deep. Use a loop instead of a helper that calls itself."));
        }
        else if (_runner is { HasRoomToNest: false })
        {
            _stateMachine = stateMachine;
            _runner.Defer(Resume);
        }
        else
        {
            TaskScope? caller = _runner?.Enter(Task.Scope);
            stateMachine.MoveNext();
            _runner?.Leave(caller);
        }
    }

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
        where TStateMachine : IAsyncStateMachine
    {
        if (awaiter is not IWorkflowAwaiter)
        {
            SetException(new InvalidOperationException("A workflow can await only a WorkflowTask. Use flow.Delay, or an [Effect]."));
            return;
        }

        _stateMachine ??= stateMachine;
        BlockKind block = BlockTable.Of<TStateMachine>()?.BlockOf(_stateMachine) ?? BlockKind.Forward;
        Task.Scope.IsHandling = block != BlockKind.Forward;
        _runner?.Place(block);
        ((IWorkflowAwaiter)awaiter).Task.ProtectSteps(Task.Scope.ThrownCancel is null ? block : BlockKind.Compensation);
        awaiter.OnCompleted(_resume ??= Resume);
    }

    private void Resume()
    {
        TaskScope? caller = _runner?.Enter(Task.Scope);
        _stateMachine!.MoveNext();
        _runner?.Leave(caller);
    }
}
