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
    private WorkflowTask? _awaited;

    /// <summary>Null unless the workflow has changed its execution context. A suspended run must not keep that of an earlier command.</summary>
    private ExecutionContext? _context;

    internal WorkflowTaskBuilder(WorkflowTask task)
    {
        Task = task;
        task.Scope.IsMethod = true;
        task.Builder = this;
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
            KeepContext();
            _runner.Defer(Resume);
        }
        else
        {
            TaskScope? caller = _runner?.Enter(Task.Scope);
            MoveNext(ref stateMachine);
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
        KeepContext();
        BlockTable? blocks = BlockTable.Of<TStateMachine>();
        AwaitPlace place = blocks?.PlaceOf(_stateMachine, _runner is { ReplaysGuesses: true }) ?? AwaitPlace.Forward;
        Task.Scope.HasCompensation = blocks is not null;
        if (place.Checked == BlockKind.Forward)
        {
            Task.Scope.Unwinding = null;
        }

        Task.Scope.IsHandling = place.Replayed != BlockKind.Forward;
        _runner?.Place(place);
        _awaited = ((IWorkflowAwaiter)awaiter).Task;
        _awaited.ProtectSteps(Task.Scope.ThrownCancel is null ? place : AwaitPlace.Compensation);
        awaiter.OnCompleted(_resume ??= Resume);
    }

    /// <summary>Resumes the suspended method with an exception in place of the task that it awaits.</summary>
    internal void Interrupt(Exception exception)
    {
        WorkflowInvariant.RequireOfRun(_awaited is { HasEnded: false }, "interrupts a method that does not wait");
        _awaited!.Continuations -= _resume;
        _runner!.Interruption = exception;
        Resume();
    }

    /// <summary>The builder of .NET restores the thread's execution context afterwards, so an <c>Activity</c> stays in its method.</summary>
    private static void MoveNext<TStateMachine>(ref TStateMachine stateMachine)
        where TStateMachine : IAsyncStateMachine => AsyncTaskMethodBuilder.Create().Start(ref stateMachine);

    private void KeepContext()
    {
        var current = ExecutionContext.Capture();
        _context = current == _runner?.Ambient ? null : current;
    }

    private void Resume()
    {
        TaskScope? caller = _runner?.Enter(Task.Scope);
        IAsyncStateMachine stateMachine = _stateMachine!;
        if (_context is null)
        {
            MoveNext(ref stateMachine);
        }
        else
        {
            ExecutionContext.Run(_context, static suspended => ((IAsyncStateMachine)suspended!).MoveNext(), stateMachine);
        }

        _runner?.Leave(caller);
    }
}
