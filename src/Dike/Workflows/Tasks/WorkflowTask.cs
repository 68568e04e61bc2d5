using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Dike.Workflows;

/// <summary>
/// A step of a workflow, or an async method made of steps. Unlike a <see cref="Task"/> it never changes threads, so it resumes in the same order
/// on every replica.
/// </summary>
[AsyncMethodBuilder(typeof(WorkflowTaskBuilder))]
public class WorkflowTask
{
    /// <summary>Each rethrow copies the stack trace, so deeper helpers start a new one.</summary>
    private const int MaxTracedDepth = 64;

    internal WorkflowTask()
    {
        Scope = TaskRunner.Current?.NewScope() ?? new TaskScope(null);
        Scope.Task = this;
    }

    /// <summary>Whether an await would go on at once.</summary>
    public bool IsCompleted
    {
        get
        {
            Poll?.Invoke();
            return HasEnded;
        }
    }

    internal TaskScope Scope { get; }

    /// <summary>The tasks of a <c>WhenAll</c> or <c>WhenAny</c>; otherwise null.</summary>
    internal WorkflowTask[]? Members { get; set; }

    /// <summary>Null unless it is a method that has not ended.</summary>
    internal WorkflowTaskBuilder? Builder { get; set; }

    /// <summary>Lets a wait take its signal only when it is asked, so that the loser of a race swallows none.</summary>
    internal Action? Poll { get; set; }

    internal Action? Continuations { get; set; }

    internal bool HasEnded { get; private set; }

    /// <summary>Whether a method has taken its outcome, other than through a group.</summary>
    internal bool WasAwaited { get; private set; }

    internal object? Value { get; private set; }

    internal Exception? Failure { get; private set; }

    /// <summary>Waits until all have ended, and then throws the first one's failure, if any has failed.</summary>
    /// <param name="tasks">Steps or helpers.</param>
    /// <returns>What to await.</returns>
    public static WorkflowTask WhenAll(params IEnumerable<WorkflowTask> tasks) => TaskGroups.All(new WorkflowTask(), [.. tasks], () => null);

    /// <inheritdoc cref="WhenAll(IEnumerable{WorkflowTask})"/>
    /// <typeparam name="T">The type of their values.</typeparam>
    /// <returns>Their values, in the order of the tasks.</returns>
    public static WorkflowTask<T[]> WhenAll<T>(params IEnumerable<WorkflowTask<T>> tasks)
    {
        WorkflowTask[] all = [.. tasks];
        return TaskGroups.All(new WorkflowTask<T[]>(), all, () => Array.ConvertAll(all, task => (T)task.Value!));
    }

    /// <summary>Waits for the first to end, and throws if that one has failed or was cancelled.</summary>
    /// <remarks>The others go on. To stop them, cancel them, or use <c>flow.Within</c>.</remarks>
    /// <param name="tasks">At least one step or helper.</param>
    /// <returns>The task that has ended.</returns>
    public static WorkflowTask<WorkflowTask> WhenAny(params IEnumerable<WorkflowTask> tasks) => TaskGroups.Any<WorkflowTask>([.. tasks]);

    /// <inheritdoc cref="WhenAny(IEnumerable{WorkflowTask})"/>
    /// <typeparam name="T">The type of their values.</typeparam>
    public static WorkflowTask<WorkflowTask<T>> WhenAny<T>(params IEnumerable<WorkflowTask<T>> tasks) => TaskGroups.Any<WorkflowTask<T>>([.. tasks]);

    /// <summary>Called by the compiler.</summary>
    /// <returns>The awaiter.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkflowAwaiter GetAwaiter() => new(this);

    internal void AddAwaiter(Action continuation)
    {
        if (!HasEnded || TaskRunner.Current is not { IgnoresLateAwaiters: true })
        {
            Continuations += continuation;
        }
    }

    internal void End(object? value, Exception? failure = null)
    {
        if (HasEnded)
        {
            return;
        }

        Action? waiting = Continuations;
        Continuations = null;
        Poll = null;
        Builder = null;
        HasEnded = true;
        Value = value;
        Failure = failure;
        Scope.HasEnded = true;
        Scope.BlockAtEnd = Scope.CheckedBlock;
        Scope.HasThrown = failure is not null;
        MarkFailure(isCaught: false);
        if (waiting is not null)
        {
            TaskRunner.Current!.Wake(waiting);
        }
    }

    /// <summary>The steps and helpers that it stands for: itself, or those of a group that have not ended.</summary>
    internal IEnumerable<WorkflowTask> Parts()
    {
        HashSet<WorkflowTask> seen = [];
        for (var open = new Stack<WorkflowTask>([this]); open.TryPop(out WorkflowTask? next);)
        {
            if (next.Members is null)
            {
                yield return next;
            }
            else if (seen.Add(next))
            {
                Array.ForEach(Array.FindAll(next.Members, member => !member.HasEnded), open.Push);
            }
        }
    }

    /// <summary>A step that was made earlier counts as part of the block that awaits it, or a cancel would cut that block short.</summary>
    internal void ProtectSteps(AwaitPlace place)
    {
        if (place == AwaitPlace.Forward)
        {
            return;
        }

        foreach (WorkflowTask step in Parts().Where(part => !part.Scope.IsMethod))
        {
            step.Scope.Protect(place);
        }
    }

    internal object? Unwrap()
    {
        if (TaskRunner.Current is { Interruption: { } interruption, Running: { } interrupted } runner)
        {
            runner.Interruption = null;
            interrupted.IsHandling = true;
            interrupted.Unwinding ??= interruption;
            throw interruption;
        }

        if (!IsCompleted)
        {
            throw new InvalidOperationException("A workflow cannot block. Await the task.");
        }

        WasAwaited = true;

        // A method is compensating from here on, also if a helper has caught the exception for it.
        if (Scope.ThrownCancel is { } cancelled && TaskRunner.Current?.Running is { } awaiting && awaiting.IsWithin(cancelled))
        {
            awaiting.NoteCancel(cancelled);
        }

        if (Failure is not null)
        {
            MarkFailure(isCaught: true);
            TaskRunner.Current?.Running?.IsHandling = true;
            TaskRunner.Current?.Running?.Unwinding ??= Failure;
            if (Failure is WorkflowCancelledException { MayHaveHappened: false } && HidesWork())
            {
                throw new WorkflowCancelledException { MayHaveHappened = true };
            }

            if (Scope.Depth > MaxTracedDepth)
            {
                throw Failure;
            }

            ExceptionDispatchInfo.Throw(Failure);
        }

        return Value;
    }

    /// <summary>Whether this task's cancel has also stopped another call of the awaiting method, or has stopped a helper halfway.</summary>
    private bool HidesWork() => Scope.ThrownCancel is { } cancelled
        && (TaskRunner.Current?.Running?.UncertainCancel == cancelled || (cancelled == Scope && Scope.HasActed));

    /// <summary>A failure counts as caught from when it is thrown into a method until it leaves that method.</summary>
    private void MarkFailure(bool isCaught)
    {
        if (Failure is null)
        {
            return;
        }

        if (isCaught)
        {
            TaskRunner.Current?.Caught.Add(Failure);
        }
        else
        {
            TaskRunner.Current?.Caught.Remove(Failure);
        }

        if (Failure.GetBaseException() is WorkflowStepException failure)
        {
            foreach (StoredStep step in failure.Steps)
            {
                step.IsCaught = isCaught;
            }
        }
    }
}
