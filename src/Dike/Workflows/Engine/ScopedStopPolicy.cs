namespace Dike.Workflows;

/// <summary>
/// Stops the steps that a cancel reaches by the <see cref="CancelRules"/>. It first asks the calls under way to stop, and throws into a scope only
/// when all its calls have ended, so that compensation knows what has happened.
/// </summary>
/// <remarks>The history records what it stops. So it may use the checked blocks also in a round that replays by the guessed ones.</remarks>
internal sealed class ScopedStopPolicy<T>(StepActions<T> actions, WorkflowHistory history, bool usesCheckedBlocks) : IStopPolicy
    where T : class, IStateMachine<T>
{
    private bool Abandons => history.Cancel >= WorkflowCancelMode.Abandon;

    public bool EndSteps(WorkflowReplay replay, List<LiveStep> open)
    {
        List<LiveStep> refused = open.FindAll(replay.IsOverLimit);
        if (refused.Count > 0)
        {
            refused.ForEach(step => actions.Refuse(step.Index, $"It did not run. {WorkflowReplay.TooLong}."));
            return true;
        }

        // A failed method leaves its helpers as they are, for a retry.
        CancelRules rules = replay.HasFailed ? default : replay.RulesWithCancel;
        List<(LiveStep Step, TaskScope Scope)> stopped = [];
        foreach (LiveStep step in open)
        {
            if (FindCancel(rules, replay, step) is { } scope)
            {
                bool isNewCancel = usesCheckedBlocks && scope.Owner is null && step.Stored.StoppedBy == StopCause.None;
                WorkflowInvariant.Require(
                    !isNewCancel || step.Task.Scope.Path.All(one => one.CheckedBlock != BlockKind.Compensation), "is cut short", step.Stored);
                stopped.Add((step, scope));
            }
            else if (step.Stored.Error is not null)
            {
                actions.Fail(step.Index);
                return true;
            }
        }

        return stopped.Count > 0 && !replay.HasFailed && Stop(stopped);
    }

    public void Follow(WorkflowReplay replay, LiveStep step)
    {
        if (step.Stored.StartedAt > 0)
        {
            return;
        }

        bool mustWait = replay.HasFailed
            ? step.Task.Scope.Owner is { HasEnded: false } || history.Cancel is not null
            : FindCancel(replay.RulesWithCancel, replay, step) is not null;
        if (mustWait)
        {
            return;
        }

        if (step.Task.Scope.IsCompensationBy(usesCheckedBlocks))
        {
            actions.DismissFailedChildren(replay);
        }

        // A child that is tried again under its key must have ended when the new start arrives.
        if (step.Stored.Kind == StepKind.Workflow)
        {
            actions.DismissHandledChildren(replay, step.Stored.Key);
        }

        actions.Start(step);
    }

    /// <summary>A replay gives no signal to a wait that it takes for stopped by the code, so that wait would never end.</summary>
    private static TaskScope? FindCancelOfListener(CancelRules rules, WorkflowReplay replay, LiveStep step) =>
        replay.Runner.ReplaysGuesses && step.Stored.Kind is StepKind.Signal or StepKind.Update
            ? (rules with { CancelsInstance = false }).FindCancel(step)
            : null;

    /// <summary>A call that was asked to stop cannot go on, even if the cancel no longer reaches it.</summary>
    private TaskScope? FindCancel(CancelRules rules, WorkflowReplay replay, LiveStep step) =>
        (rules with { UsesCheckedBlocks = usesCheckedBlocks }).FindCancel(step)
        ?? FindCancelOfListener(rules, replay, step)
        ?? step.Stored.StoppedBy switch
        {
            StopCause.None => null,
            StopCause.Instance => replay.Root.Scope,
            StopCause.Scope => step.Task.Scope,
        };

    private bool Stop(List<(LiveStep Step, TaskScope Scope)> stopped)
    {
        // Each scope above a call that has yet to end.
        HashSet<TaskScope> waiting = [];
        foreach ((LiveStep step, TaskScope scope) in stopped.Where(one => MustEndFirst(one.Step)))
        {
            if (step.Stored.StoppedBy == StopCause.None)
            {
                step.Stored.StoppedBy = CauseOf(scope);
                actions.AskToStop(step.Stored, interrupts: scope.Owner is not null, WorkflowCancelMode.Wait);
            }

            waiting.UnionWith(step.Task.Scope.Path);
        }

        // Calls that may have happened end first, so that the exceptions of the other steps can say so.
        stopped.RemoveAll(one => waiting.Contains(one.Scope));
        foreach ((LiveStep step, TaskScope scope) in stopped.OrderBy(one => !one.Step.Stored.MayHaveHappened))
        {
            step.Stored.StoppedBy = CauseOf(scope);
            actions.Interrupt(step.Index, history.Cancel);
        }

        return stopped.Count > 0;
    }

    private bool MustEndFirst(LiveStep step) => step.Stored is { IsWait: false, IsUnderWay: true } && !Abandons;

    private static StopCause CauseOf(TaskScope scope) => scope.Owner is null ? StopCause.Instance : StopCause.Scope;
}
