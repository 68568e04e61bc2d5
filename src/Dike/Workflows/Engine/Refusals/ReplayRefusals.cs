namespace Dike.Workflows;

/// <summary>Repeats in a replay what each <see cref="StoredRefusal"/> of its history has done.</summary>
internal sealed class ReplayRefusals(WorkflowReplay replay)
{
    private readonly List<StoredEvent> _throwing = replay.History.Events.FindAll(static one => one.Refusal is { Kind: RefusalKind.Assignment });
    private int _assignments;

    /// <summary>The last assignment of <c>flow.State</c> that has not thrown, with the event on which it ran.</summary>
    public (int Number, int Event, TaskScope? Method, bool IsCompensation)? LastAssignment { get; private set; }

    /// <summary>The last event on which the method has read <c>flow.State</c>, and whether its first read then was in compensation.</summary>
    public (int Event, bool IsCompensation)? LastRead { get; private set; }

    /// <summary>The last rollback, unless the method has set the state since.</summary>
    public StoredRefusal? Standing { get; private set; }

    /// <summary>The last refusal of any kind, unless the method has set the state since.</summary>
    public StoredRefusal? Unresolved { get; private set; }

    public List<WorkflowStepException> DeadlocksOfCompensation => field ??= [];

    /// <summary>A rollback of which the method has not heard yet, or null.</summary>
    public StoredRefusal? Unheard { get; private set; }

    private bool IsCompensating => replay.Runner.Running is { } method && TaskRunner.IsCompensating(method);

    /// <summary>The exception that the method gets for a refusal.</summary>
    public Exception Wrap(WorkflowStepException refusal) =>
        replay.History.Rules >= WorkflowRules.OwnRefusals ? new DikeWorkflowRefusedException(refusal) : refusal;

    /// <exception cref="DikeWorkflowRefusedException">The group has refused this assignment.</exception>
    public void Assign()
    {
        int number = ++_assignments;
        foreach (StoredEvent refused in _throwing)
        {
            if (refused.Value == number)
            {
                throw Raise(refused.Refusal!);
            }
        }

        LastAssignment = (number, replay.CurrentEvent, replay.Runner.Running, IsCompensating);
        Standing = null;
        Unresolved = null;
    }

    /// <exception cref="DikeWorkflowRefusedException">The group has refused what the method has changed in place on this event.</exception>
    public void Read()
    {
        int current = replay.CurrentEvent;
        if (LastRead?.Event == current)
        {
            return;
        }

        LastRead = (current, IsCompensating);
        if (replay.History.Events.ElementAtOrDefault(current + 1).Refusal is { Kind: RefusalKind.Read } refusal)
        {
            throw Raise(refusal);
        }
    }

    /// <summary>Call it before the event's step, if it has one, ends.</summary>
    public void Deliver(StoredEvent next, StoredRefusal refusal)
    {
        if (refusal.Kind == RefusalKind.Rollback)
        {
            Unheard = refusal;
            Standing = refusal;
            Unresolved = refusal;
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

    private Exception Raise(StoredRefusal refusal)
    {
        Unresolved = refusal;
        Exception failure = Wrap(refusal.ToException());
        replay.Runner.Running?.Unwinding ??= failure;
        return failure;
    }
}
