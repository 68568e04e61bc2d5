namespace Dike.Workflows;

/// <summary>Takes a replay as far as it gets in one command: ends the steps that must not run, and starts the others.</summary>
internal sealed class StepDriver<T>(StepActions<T> actions, IStopPolicy policy, WorkflowHistory history, RefusedRun<T>? refused)
    where T : class, IStateMachine<T>
{
    /// <summary>False in a command below <see cref="Wire.FeatureLevels.BrokenDeadlocks"/>.</summary>
    public bool BreaksDeadlocks { get; init; }

    public void Drive(WorkflowReplay replay)
    {
        do
        {
            while (replay.Fault is null && EndSteps(replay))
            {
                replay.Deliver();
            }
        }
        while (replay.Fault is null && refused?.RollBack(replay) == true);

        if (replay.Fault is not null)
        {
            history.Steps.RemoveRange(replay.Recorded, history.Steps.Count - replay.Recorded);
            history.Events.RemoveAll(one => one.Step >= replay.Recorded);
            return;
        }

        foreach (LiveStep step in replay.Open)
        {
            step.Stored.IsAwaited = step.IsAwaited;
            if (step is { Stored.Outcome: WorkflowStepOutcome.Pending, Task.HasEnded: true })
            {
                actions.EndWait(step.Index);
            }
            else if (step.Stored.Outcome == WorkflowStepOutcome.Pending && refused?.Final is null)
            {
                policy.Follow(replay, step);
            }
        }

        foreach (int index in replay.OpenSignals)
        {
            history.Events[index] = history.Events[index] with { IsUnread = replay.Unread.BinarySearch(index) >= 0 };
        }
    }

    /// <returns>Whether the history has a new event.</returns>
    private bool EndSteps(WorkflowReplay replay)
    {
        List<LiveStep> open = replay.Open.FindAll(step => step is { Stored.Outcome: WorkflowStepOutcome.Pending, Task.HasEnded: false });
        if (open.Find(step => step is { Stored: { IsWait: false, StartedAt: 0 }, Request: null }) is { } invalid)
        {
            actions.Refuse(invalid.Index, "It did not run, because an argument is null against its type, cannot be serialized, or exceeds 4 MiB.");
            return true;
        }

        return policy.EndSteps(replay, open) || RefuseNewSteps(replay, open) || BreakDeadlock(replay);
    }

    private bool BreakDeadlock(WorkflowReplay replay)
    {
        if (!BreaksDeadlocks || replay.HasFailed || !Deadlocks.CanBreak(replay))
        {
            return false;
        }

        actions.Refuse(Deadlocks.Refusal);
        return true;
    }

    /// <summary>After a rollback, only compensation starts until the method has heard of it. A cancel comes first.</summary>
    private bool RefuseNewSteps(WorkflowReplay replay, List<LiveStep> open)
    {
        if (replay.Refusals.Unheard is not { } refusal || replay.HasFailed)
        {
            return false;
        }

        CancelRules rules = replay.RulesWithCancel with { UsesCheckedBlocks = true };
        List<LiveStep> steps = open.FindAll(step =>
            step.Stored.StartedAt == 0 && !step.Task.Scope.IsCompensationBy(checkedBlocks: true) && rules.FindCancel(step) is null);
        steps.ForEach(step => actions.Refuse(step.Index, refusal));
        return steps.Count > 0;
    }
}
