using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>Tells the instances of one key apart, so that a caller who waits for one never gets the next one's outcome.</summary>
/// <remarks>Made by generated code.</remarks>
/// <param name="reuse">See <see cref="WorkflowAttribute.Reuse"/>.</param>
/// <param name="current">Keeps the id of the current instance.</param>
/// <param name="previous">Keeps the id and the last status of the instance before it.</param>
/// <param name="previousResult">Keeps that one's value; null if the workflow has none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DikeWorkflowInstances(DikeWorkflowReuse reuse, WorkflowValues current, WorkflowValues previous, WorkflowValues? previousResult)
{
    private static readonly WorkflowStatus Gone = new WorkflowHistory
    {
        Error = "The key has started again, and no longer has the outcome of this instance.",
    }.ToStatus();

    internal bool AllowsStartAfter(WorkflowPhase phase) =>
        phase == WorkflowPhase.Cancelled || (phase == WorkflowPhase.Completed && reuse == DikeWorkflowReuse.AfterEnd);

    /// <summary>0 if the key has no instance, or one from before its workflow had <see cref="WorkflowAttribute.Reuse"/>.</summary>
    internal long IdOf(object machine) => current.TryGet(machine, 0, out object? id) ? (long)id! : 0;

    /// <summary>Gives a new instance its id. That follows log time, because a count would repeat after the key has expired.</summary>
    internal void Begin(object machine, WorkflowHistory before, WorkflowValues? result, long now)
    {
        if (before.Phase is WorkflowPhase.Running or WorkflowPhase.Failed)
        {
            return;
        }

        long last = IdOf(machine);
        current.Clear(machine);
        current.Add(machine, Math.Max(now, last + 1));
        if (!before.HasEnded)
        {
            return;
        }

        previous.Clear(machine);
        previous.Add(machine, (last, before.ToStatus()));
        previousResult?.Clear(machine);
        if (result is not null && result.TryGet(machine, 0, out object? value))
        {
            previousResult!.Add(machine, value);
        }
    }

    /// <summary>The outcome of an instance that is not the current one.</summary>
    internal (WorkflowStatus Status, object? Value) EarlierOutcome(object machine, long id)
    {
        if (!previous.TryGet(machine, 0, out object? stored) || (((long, WorkflowStatus))stored!).Item1 != id)
        {
            return (Gone, null);
        }

        object? value = null;
        previousResult?.TryGet(machine, 0, out value);
        return ((((long, WorkflowStatus))stored).Item2, value);
    }
}
