namespace Dike.Workflows;

/// <summary>Starts and interrupts the steps of a replay, as effects, messages and timers of the running command.</summary>
internal sealed class StepDriver<T>(WorkflowCalls<T> calls, T machine, CommandContext context, WorkflowHistory history)
    where T : class, IStateMachine<T>
{
    private bool _hasDismissed;

    private long Now => context.Time.UtcTicks;

    public void Drive(WorkflowReplay replay)
    {
        while (replay.Fault is null && EndSteps(replay))
        {
            replay.Deliver();
        }

        if (replay.Fault is not null)
        {
            history.Steps.RemoveRange(replay.Recorded, history.Steps.Count - replay.Recorded);
            history.Events.RemoveAll(one => one.Step >= replay.Recorded);
            return;
        }

        foreach (LiveStep step in replay.Steps)
        {
            step.Stored.IsAwaited = step.IsAwaited;
            if (step.Stored.Outcome == WorkflowStepOutcome.Pending)
            {
                Follow(step, IsCancelling(replay) && !step.Type.IsCompensation);
            }
        }

        for (int index = 0; index < history.Events.Count; index++)
        {
            history.Events[index] = history.Events[index] with { IsUnread = replay.Unread.BinarySearch(index) >= 0 };
        }
    }

    public void InterruptAll() => Array.ForEach(Pending(), Interrupt);

    /// <summary>At the end of a round the waits end. Calls that nobody awaits go on.</summary>
    public void LetGo()
    {
        DismissFailedChildren();
        foreach (int index in Pending())
        {
            if (history.Steps[index].IsWait)
            {
                Interrupt(index);
            }
            else if (history.Steps[index] is { Kind: StepKind.Workflow, IsUnderWay: true } child)
            {
                calls.NotifyChild(context, child, cancel: null, isWaiting: false);
            }
        }
    }

    /// <summary>Once a parent has compensated or ended, a retry of its failed child could charge for what was released.</summary>
    private void DismissFailedChildren()
    {
        if (_hasDismissed)
        {
            return;
        }

        _hasDismissed = true;
        foreach (StoredStep child in history.Steps.Where(
            one => one is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Failed, StartedAt: > 0 }))
        {
            calls.NotifyChild(context, child, WorkflowCancelMode.Wait, isWaiting: false);
        }
    }

    private int[] Pending() => [.. Enumerable.Range(0, history.Steps.Count).Where(at => history.Steps[at].Outcome == WorkflowStepOutcome.Pending)];

    private bool IsCancelling(WorkflowReplay replay) => history.IsCancelPending && replay.Context.IsCancellable;

    /// <summary>Ends the steps that get no outcome from outside. The history records that, so replays need not know these rules.</summary>
    /// <returns>Whether there were any.</returns>
    private bool EndSteps(WorkflowReplay replay)
    {
        List<LiveStep> open = replay.Steps.FindAll(step => step is { Stored.Outcome: WorkflowStepOutcome.Pending, Task.HasEnded: false });
        if (open.Find(step => step is { Stored: { IsWait: false, StartedAt: 0 }, Request: null }) is { } invalid)
        {
            invalid.Stored.Error = "It did not run, because an argument is null against its type, cannot be serialized, or exceeds 4 MiB.";
            history.End(invalid.Index, WorkflowStepOutcome.Failed, Now);
            return true;
        }

        List<LiveStep> ending = [];
        if (IsCancelling(replay) && !open.Exists(HoldsUpCancel) && open.Exists(step => step.IsAwaited))
        {
            ending = open.FindAll(step => step.IsAwaited || !step.Stored.IsWait);
            history.IsCancelPending = false;
        }
        else if (replay is { HasReturned: true, Root.Failure: null or WorkflowCancelledException })
        {
            // A helper that has lost a race still gets to run its finally.
            ending = open.FindAll(step => step is { IsAwaited: true, Stored.IsWait: true });
        }

        ending.ForEach(step => Interrupt(step.Index));
        return ending.Count > 0;
    }

    private bool HoldsUpCancel(LiveStep step) =>
        step.Type.IsCompensation || (step.Stored is { IsWait: false, IsUnderWay: true } && history.Cancel == WorkflowCancelMode.Wait);

    private void Follow(LiveStep step, bool isCancelling)
    {
        StoredStep stored = step.Stored;
        if (step.Task.HasEnded)
        {
            CancelTimer(step.Index);
            stored.Outcome = WorkflowStepOutcome.Succeeded;
            stored.EndedAt = Now;
        }
        else if (stored.StartedAt == 0 && !(isCancelling && step.IsAwaited))
        {
            Start(step);
        }
        else if (isCancelling && stored is { Kind: StepKind.Workflow, IsUnderWay: true, Code: null })
        {
            // The code marks a child that has been told.
            stored.Code = "cancelling";
            calls.NotifyChild(context, stored, history.Cancel, isWaiting: true);
        }
    }

    private void Start(LiveStep step)
    {
        StoredStep stored = step.Stored;
        stored.StartedAt = Now;
        if (step.Type.IsCompensation)
        {
            DismissFailedChildren();
        }

        if (step.Wait.Length is { } length)
        {
            stored.DueAt = Math.Max(Now, (step.Wait.From ?? Now) + length.Ticks);
            calls.Timer(context.After(machine, TimeSpan.FromTicks(stored.DueAt - Now)), step.Index);
        }
        else if (step.Request is { } ask && stored.Kind == StepKind.Ask)
        {
            stored.Id = context.Ask(ask.Machine!, ask.Method, ask.Arguments, (stored.Ring, stored.Key), step.Type.Command, timeout: null);
        }
        else if (step.Request is { } request)
        {
            context.Leave(request with { Id = stored.Id }, stored.Ring);
        }
    }

    private void Interrupt(int index)
    {
        StoredStep step = history.Steps[index];
        CancelTimer(index);
        if (step is { IsUnderWay: true, Kind: StepKind.Workflow })
        {
            calls.NotifyChild(context, step, history.Cancel, isWaiting: false);
        }
        else if (step is { IsUnderWay: true, IsWait: false })
        {
            context.CancelEffect(step.Id);
        }

        history.End(index, WorkflowStepOutcome.Cancelled, Now);
    }

    private void CancelTimer(int index)
    {
        if (history.Steps[index].DueAt > 0)
        {
            calls.Timer(context.Cancel(machine), index);
        }
    }
}
