namespace Dike.Workflows;

/// <summary>Starts and ends the steps of a history, as effects, messages and timers of the running command.</summary>
internal sealed class StepActions<T>(WorkflowCalls<T> calls, T machine, CommandContext context, WorkflowHistory history, bool hasScopes)
    where T : class, IStateMachine<T>
{
    private bool _hasDismissed;

    private long Now => context.Time.UtcTicks;

    public void Start(LiveStep step)
    {
        StoredStep stored = step.Stored;
        WorkflowInvariant.Require(stored is { StartedAt: 0, Outcome: WorkflowStepOutcome.Pending }, "starts twice", stored);
        stored.StartedAt = Now;
        context.HasStartedWorkflowStep = true;
        if (step.Wait.Length is { } length)
        {
            stored.DueAt = Math.Max(Now, (step.Wait.From ?? Now) + length.Ticks);
            calls.Timer(context.After(machine, TimeSpan.FromTicks(stored.DueAt - Now)), step.Index);
        }
        else if (step.Request is { } ask && stored.Kind == StepKind.Ask)
        {
            stored.Id = context.Ask(ask.Machine!, ask.Method, ask.Arguments, (stored.Ring, stored.Key), step.Type.Command, timeout: null);
            context.SetOriginOfLastRequest(ask.Origin);
        }
        else if (step.Request is { } request)
        {
            context.Leave(request with { Id = stored.Id }, stored.Ring);
        }
    }

    /// <summary>Ends a wait that has taken its signal. That is no event, because a replay takes the signal again.</summary>
    public void EndWait(int index)
    {
        CancelTimer(index);
        history.Steps[index].Outcome = WorkflowStepOutcome.Succeeded;
        history.Steps[index].EndedAt = Now;
    }

    /// <summary>Ends a call whose failure has arrived.</summary>
    public void Fail(int index) => history.End(index, WorkflowStepOutcome.Failed, Now);

    /// <summary>Fails a step that has not started.</summary>
    public void Refuse(int index, string error)
    {
        history.Steps[index].Error = error;
        Fail(index);
    }

    /// <summary>Fails a step that has not started, so that the method hears of a refusal.</summary>
    public void Refuse(int index, StoredRefusal refusal)
    {
        history.Steps[index].Code = refusal.Code;
        Refuse(index, StoredRefusal.StepError);
        history.Events[^1] = history.Events[^1] with { Refusal = refusal with { Kind = RefusalKind.Step } };
    }

    /// <summary>Notes a refusal that belongs to no step.</summary>
    public void Refuse(StoredRefusal refusal) => history.Events.Add(refusal.ToEvent(Now, value: -1));

    /// <summary>Tells a call under way to stop, and still waits for its outcome. A request stops only if its ring does not exist.</summary>
    public void AskToStop(StoredStep step, bool interrupts, WorkflowCancelMode? mode)
    {
        if (step.Kind == StepKind.Workflow)
        {
            calls.NotifyChild(context, step, mode, isWaiting: true);
        }

        if (step.Kind == StepKind.Effect || context.Level >= Wire.FeatureLevels.WithdrawnCalls)
        {
            context.StopEffect(step.Id, interrupts);
        }
    }

    /// <summary>The last cancel may have come below <see cref="Wire.FeatureLevels.WithdrawnCalls"/>, or a child may have gone since.</summary>
    public void StopCallsAgain()
    {
        if (context.Level < Wire.FeatureLevels.WithdrawnCalls)
        {
            return;
        }

        foreach (StoredStep step in history.Steps)
        {
            if (step is { Kind: StepKind.Ask or StepKind.Workflow, IsUnderWay: true, StoppedBy: not StopCause.None })
            {
                AskToStop(step, interrupts: false, WorkflowCancelMode.Wait);
            }
        }
    }

    /// <summary>Ends a step as cancelled, without waiting for its outcome.</summary>
    public void Interrupt(int index, WorkflowCancelMode? mode)
    {
        StoredStep step = history.Steps[index];
        CancelTimer(index);
        if (step is { IsUnderWay: true, Kind: StepKind.Workflow })
        {
            calls.NotifyChild(context, step, mode, isWaiting: false);
        }
        else if (step is { IsUnderWay: true, IsWait: false })
        {
            context.CancelEffect(step.Id);
        }

        history.End(index, WorkflowStepOutcome.Cancelled, Now);
    }

    public void InterruptAll() => Array.ForEach(Pending(), index => Interrupt(index, history.Cancel));

    /// <summary>At the end of a round the waits end. Calls that nobody awaits go on.</summary>
    public void LetGo()
    {
        DismissFailedChildren();
        foreach (int index in Pending())
        {
            if (history.Steps[index].IsWait || (hasScopes && !history.Steps[index].IsUnderWay))
            {
                Interrupt(index, history.Cancel);
            }
            else if (history.Steps[index] is { Kind: StepKind.Workflow, IsUnderWay: true } child)
            {
                calls.NotifyChild(context, child, cancel: null, isWaiting: false);
            }
        }
    }

    /// <summary>Once a parent has compensated or ended, a retry of its failed child could charge for what was released.</summary>
    public void DismissFailedChildren() => DismissOnce(history.Steps);

    /// <inheritdoc cref="DismissFailedChildren()"/>
    public void DismissFailedChildren(WorkflowReplay replay) => DismissOnce(replay.Open.Select(step => step.Stored));

    /// <summary>A parent that has caught a child's failure goes another way, so the child must not be retried either.</summary>
    /// <param name="replay">Has the steps.</param>
    /// <param name="key">The children's key, or null for all.</param>
    public void DismissHandledChildren(WorkflowReplay replay, string? key = null)
    {
        foreach (LiveStep step in replay.Open)
        {
            if (step.Stored.IsCaught && IsFailedChild(step.Stored) && (key is null || step.Stored.Key == key))
            {
                Dismiss(step.Stored);
            }
        }
    }

    private void DismissOnce(IEnumerable<StoredStep> steps)
    {
        if (_hasDismissed)
        {
            return;
        }

        _hasDismissed = true;
        foreach (StoredStep child in steps.Where(IsFailedChild))
        {
            Dismiss(child);
        }
    }

    private bool IsFailedChild(StoredStep step) =>
        hasScopes ? step.NeedsDismissal : step is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Failed, StartedAt: > 0 };

    private void Dismiss(StoredStep child)
    {
        child.IsDismissed = hasScopes;
        calls.NotifyChild(context, child, WorkflowCancelMode.Wait, isWaiting: false);
    }

    private int[] Pending() => [.. Enumerable.Range(0, history.Steps.Count).Where(at => history.Steps[at].Outcome == WorkflowStepOutcome.Pending)];

    private void CancelTimer(int index)
    {
        if (history.Steps[index].DueAt > 0)
        {
            calls.Timer(context.Cancel(machine), index);
        }
    }
}
