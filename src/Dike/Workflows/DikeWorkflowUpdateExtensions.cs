namespace Dike.Workflows;

/// <summary>Waits for updates. They are extension methods, so a program's own methods of this name come first.</summary>
public static class DikeWorkflowUpdateExtensions
{
    /// <summary>Takes the oldest update of a type that passes the validator, or waits for one.</summary>
    /// <typeparam name="TRequest">A type that the machine declares with <see cref="DikeUpdateAttribute{TRequest, TReply}"/>.</typeparam>
    /// <typeparam name="TReply">The type of its reply.</typeparam>
    /// <param name="flow">The workflow's context.</param>
    /// <param name="validate">
    /// Returns <see cref="Reply.Done"/>, or a rejection for the caller. A rejected update leaves no trace, so the validator must only read.
    /// </param>
    /// <returns>The update, which the workflow must answer.</returns>
    public static WorkflowTask<DikeWorkflowUpdate<TRequest, TReply>> Update<TRequest, TReply>(
        this WorkflowContext flow, Func<TRequest, Reply>? validate = null)
        where TRequest : class =>
        Wait<TRequest, TReply, DikeWorkflowUpdate<TRequest, TReply>>(flow, timeout: null, validate);

    /// <summary>Takes the oldest update of a type that passes the validator, or waits some time for one. Refused updates do not extend it.</summary>
    /// <typeparam name="TRequest">A type that the machine declares with <see cref="DikeUpdateAttribute{TRequest, TReply}"/>.</typeparam>
    /// <typeparam name="TReply">The type of its reply.</typeparam>
    /// <param name="flow">The workflow's context.</param>
    /// <param name="timeout">0 to <see cref="CommandContext.LongestDelay"/>.</param>
    /// <param name="validate">Returns <see cref="Reply.Done"/>, or a rejection for the caller. It must only read.</param>
    /// <returns>The update, or null if none came in time.</returns>
    public static WorkflowTask<DikeWorkflowUpdate<TRequest, TReply>?> Update<TRequest, TReply>(
        this WorkflowContext flow, TimeSpan timeout, Func<TRequest, Reply>? validate = null)
        where TRequest : class =>
        Wait<TRequest, TReply, DikeWorkflowUpdate<TRequest, TReply>?>(flow, WorkflowContext.Checked(timeout), validate);

    private static WorkflowTask<TValue> Wait<TRequest, TReply, TValue>(WorkflowContext flow, TimeSpan? timeout, Func<TRequest, Reply>? validate)
        where TRequest : class
    {
        ArgumentNullException.ThrowIfNull(flow);
        WorkflowReplay replay = flow.Replay;
        WorkflowStepType type = replay.Catalog.Steps.Values.FirstOrDefault(step => step.Values?.Type == typeof((TRequest, Deferred<TReply>)))
            ?? throw new InvalidOperationException(
                $"The workflow's class does not declare this update. Add [DikeUpdate<{typeof(TRequest).Name}, {typeof(TReply).Name}>] to it.");
        WorkflowTask<TValue> task = replay.Wait(new WorkflowTask<TValue>(), type, timeout);
        if (replay.Fault is null)
        {
            replay.Steps[^1].Update = new UpdateWait<TRequest, TReply>(replay, type, validate);
        }

        return task;
    }
}
