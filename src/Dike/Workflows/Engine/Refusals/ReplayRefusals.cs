namespace Dike.Workflows;

/// <summary>Repeats in a replay what each <see cref="StoredRefusal"/> of its history has done.</summary>
internal sealed class ReplayRefusals(WorkflowReplay replay)
{
    private readonly List<StoredEvent> _throwing = replay.History.Events.FindAll(static one => one.Refusal is { Kind: RefusalKind.Assignment });
    private int _assignments;

    /// <summary>The last assignment of <c>flow.State</c> that has not thrown, with the event on which it ran.</summary>
    public (int Number, int Event, bool IsCompensation)? LastAssignment { get; private set; }

    /// <summary>A rollback of which the method has not heard yet, or null.</summary>
    public StoredRefusal? Unheard { get; private set; }

    /// <exception cref="WorkflowStepException">The group has refused this assignment.</exception>
    public void Assign()
    {
        int number = ++_assignments;
        foreach (StoredEvent refused in _throwing)
        {
            if (refused.Value == number)
            {
                throw refused.Refusal!.ToException();
            }
        }

        LastAssignment = (number, replay.CurrentEvent, replay.Runner.Running is { } method && TaskRunner.IsCompensating(method));
    }

    /// <summary>Call it before the event's step, if it has one, ends.</summary>
    public void Deliver(StoredEvent next, StoredRefusal refusal)
    {
        if (refusal.Kind == RefusalKind.Rollback)
        {
            Unheard = refusal;
            replay.Catalog.State?.RollBack(replay, next.Value);
        }
        else if (refusal.Kind == RefusalKind.Deadlock)
        {
            Deadlocks.Break(replay);
        }
        else if (refusal.Kind == RefusalKind.Step && next.Step < replay.Steps.Count)
        {
            LiveStep step = replay.Steps[next.Step];
            step.Stored.Code = refusal.Code;
            step.Stored.IsRefused = true;
            if (step.IsAwaited)
            {
                Unheard = null;
            }
        }
    }
}
