namespace Dike.Workflows;

/// <summary>Collects what takes back a workflow's steps.</summary>
/// <remarks>Call <see cref="Compensate"/> in a <c>finally</c>, and <see cref="Complete"/> on success.</remarks>
public sealed class DikeWorkflowSaga
{
    private readonly Stack<Func<WorkflowTask>> _compensations = [];

    /// <summary>Notes how to take back a step that has succeeded.</summary>
    /// <param name="compensation">Calls a step or a helper.</param>
    public void Add(Func<WorkflowTask> compensation)
    {
        ArgumentNullException.ThrowIfNull(compensation);
        _compensations.Push(compensation);
    }

    /// <summary>Awaits a step, and notes its compensation if the step has succeeded, or has thrown and may have happened all the same.</summary>
    /// <param name="step">A step or a helper.</param>
    /// <param name="compensation">Takes it back. It must do no harm if the step did not happen.</param>
    /// <returns>What to await. It throws what the step throws.</returns>
    public async WorkflowTask Run(WorkflowTask step, Func<WorkflowTask> compensation)
    {
        ArgumentNullException.ThrowIfNull(step);
        ArgumentNullException.ThrowIfNull(compensation);
        try
        {
            await step;
        }
        catch (Exception end) when (MayHaveHappened(end))
        {
            _compensations.Push(compensation);
            throw;
        }

        _compensations.Push(compensation);
    }

    /// <inheritdoc cref="Run(WorkflowTask, Func{WorkflowTask})"/>
    /// <typeparam name="T">The type of the step's value.</typeparam>
    public async WorkflowTask<T> Run<T>(WorkflowTask<T> step, Func<WorkflowTask> compensation)
    {
        await Run((WorkflowTask)step, compensation);
        return (T)step.Value!;
    }

    /// <summary>Drops the compensations so far, because the work stands.</summary>
    public void Complete() => _compensations.Clear();

    /// <summary>Runs the compensations from the last to the first. A cancel does not interrupt them, and the first that fails ends the run.</summary>
    /// <returns>What to await.</returns>
    public async WorkflowTask Compensate()
    {
        TaskRunner.Current?.Running?.Protect(AwaitPlace.Compensation);
        while (_compensations.TryPop(out Func<WorkflowTask>? compensation))
        {
            await compensation();
        }
    }

    private static bool MayHaveHappened(Exception end) => end is WorkflowStepException { MayHaveHappened: true }
        or WorkflowCancelledException { MayHaveHappened: true }
        or DikeWorkflowRefusedException { MayHaveHappened: true }
        or DikeWorkflowTimeoutException { MayHaveHappened: true };
}
