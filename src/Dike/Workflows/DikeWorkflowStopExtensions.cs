namespace Dike.Workflows;

/// <summary>Stops one piece of a workflow's work. They are extension methods, so a program's own methods of these names come first.</summary>
public static class DikeWorkflowStopExtensions
{
    /// <summary>
    /// Cancels a step or a helper. Its waits and retries end, a running attempt has its token cancelled, and its <c>finally</c> runs.
    /// Await the task to learn how it has ended: it throws <see cref="WorkflowCancelledException"/>, unless its work was done first.
    /// </summary>
    /// <param name="task">A step, a helper, or the result of <c>WhenAll</c> or <c>WhenAny</c>. Nothing happens if it has ended.</param>
    public static void Cancel(this WorkflowTask task)
    {
        ArgumentNullException.ThrowIfNull(task);
        if (task.HasEnded || TaskRunner.Current is not { } runner)
        {
            return;
        }

        runner.HasCancelled = true;
        foreach (WorkflowTask part in task.Parts())
        {
            part.Scope.IsCancelled = true;
        }
    }

    /// <summary>
    /// Runs some work, and <see cref="Cancel">cancels</see> it if it takes too long. It returns only when the work has ended and compensated.
    /// Work whose last call succeeds after the time has passed counts as done.
    /// </summary>
    /// <param name="flow">The workflow's context.</param>
    /// <param name="time">0 to <see cref="CommandContext.LongestDelay"/>.</param>
    /// <param name="work">Calls a step or a helper.</param>
    /// <returns>What to await. It throws <see cref="DikeWorkflowTimeoutException"/> if the work was stopped.</returns>
    public static async WorkflowTask Within(this WorkflowContext flow, TimeSpan time, Func<WorkflowTask> work) => await RunAsync(flow, time, work);

    /// <inheritdoc cref="Within(WorkflowContext, TimeSpan, Func{WorkflowTask})"/>
    /// <typeparam name="T">The type of the work's value.</typeparam>
    public static async WorkflowTask<T> Within<T>(this WorkflowContext flow, TimeSpan time, Func<WorkflowTask<T>> work) =>
        (T)(await RunAsync(flow, time, work))!;

    private static async WorkflowTask<object?> RunAsync(WorkflowContext flow, TimeSpan time, Func<WorkflowTask> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        if (time < TimeSpan.Zero || time > CommandContext.LongestDelay)
        {
            throw new ArgumentOutOfRangeException(nameof(time), "A time limit is 0 to 3,650 days.");
        }

        // A cancel of nothing makes a cluster that cannot stop work refuse before that work starts.
        TaskRunner.Current!.HasCancelled = true;
        WorkflowTask deadline = flow.Delay(time);
        try
        {
            WorkflowTask task = work();
            await TaskGroups.FirstEnd([task, deadline]);
            if (!task.HasEnded && deadline.Failure is null)
            {
                task.Cancel();
                await TaskGroups.FirstEnd([task]);

                // If an outer scope was cancelled too, its exception must go on.
                if (task.Failure is WorkflowCancelledException stop && !IsFromOutside(task.Scope.ThrownCancel))
                {
                    bool hasActed = TaskRunner.Current!.Running!.HasActed || task.Scope.HasActed;
                    throw new DikeWorkflowTimeoutException(time, stop.MayHaveHappened || hasActed);
                }
            }

            await task;
            return task.Value;
        }
        finally
        {
            deadline.Cancel();
        }
    }

    private static bool IsFromOutside(TaskScope? cancelled) => cancelled is not null && TaskRunner.Current!.Running!.IsWithin(cancelled);
}
