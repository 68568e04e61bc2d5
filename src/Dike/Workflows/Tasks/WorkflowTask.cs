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
    internal WorkflowTask()
    {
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

    /// <summary>Lets a wait take its signal only when it is asked, so that the loser of a race swallows none.</summary>
    internal Action? Poll { get; set; }

    internal Action? Continuations { get; set; }

    internal bool HasEnded { get; private set; }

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

    /// <summary>Waits for the first to end, and throws if that one has failed or was cancelled. The others go on.</summary>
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

    internal void End(object? value, Exception? failure = null)
    {
        if (HasEnded)
        {
            return;
        }

        Action? waiting = Continuations;
        Continuations = null;
        Poll = null;
        HasEnded = true;
        Value = value;
        Failure = failure;
        MarkFailure(isCaught: false);
        waiting?.Invoke();
    }

    internal object? Unwrap()
    {
        if (!IsCompleted)
        {
            throw new InvalidOperationException("A workflow cannot block. Await the task.");
        }

        if (Failure is not null)
        {
            MarkFailure(isCaught: true);
            ExceptionDispatchInfo.Throw(Failure);
        }

        return Value;
    }

    /// <summary>A failure counts as caught from when it is thrown into a method until it leaves that method.</summary>
    private void MarkFailure(bool isCaught)
    {
        if (Failure?.GetBaseException() is WorkflowStepException failure)
        {
            foreach (StoredStep step in failure.Steps)
            {
                step.IsCaught = isCaught;
            }
        }
    }
}
