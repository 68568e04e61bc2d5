namespace Dike.Workflows;

// The outcomes that are in the group's outbox, and have not reached their instance.
public sealed partial class WorkflowEngine<T>
{
    /// <summary>The status. It also says why a running instance stands still.</summary>
    public WorkflowStatus StatusOf(T machine, QueryContext context)
    {
        WorkflowStatus status = StatusOf(machine, context.Key);
        if (status.Phase != WorkflowPhase.Running || context.FindHeldOutcomes?.Invoke(context.Key) is not [_, ..] held)
        {
            return status;
        }

        WorkflowHistory history = Code.Read(machine);
        foreach (HeldOutcome outcome in held)
        {
            if (NameAwaited(history, outcome) is { } subject)
            {
                return status with { Error = $"It stands still, because {subject} {outcome.Reason}" };
            }
        }

        return status;
    }

    /// <summary>The outcomes for which the instance still waits, if it was cancelled.</summary>
    internal HeldOutcome[] FindAwaitedByCancel(T machine, HeldOutcome[] held)
    {
        WorkflowHistory history = Code.Read(machine);
        return history is { Phase: WorkflowPhase.Running, Cancel: not null } ? Array.FindAll(held, one => NameAwaited(history, one) is not null) : [];
    }

    /// <returns>Null if the instance does not wait for the outcome.</returns>
    private static string? NameAwaited(WorkflowHistory history, HeldOutcome outcome)
    {
        if (outcome.Timer == WorkflowInstance<T>.NextRound)
        {
            return history.Pin.Length == 0 ? "the start of its round" : null;
        }

        StoredStep? step = outcome.Timer is { } index
            ? history.Steps.ElementAtOrDefault(index)
            : history.Steps.FindLast(call => !call.IsWait && call.Id == outcome.Id);
        return step is { IsUnderWay: true } ? $"the outcome of {step}" : null;
    }
}
