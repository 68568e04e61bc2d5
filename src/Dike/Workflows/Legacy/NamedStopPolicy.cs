namespace Dike.Workflows;

/// <summary>
/// The cancel of release 0.4, which takes a step for compensation if a <c>catch</c> or <c>finally</c> names it. Frozen: it applies the commands
/// below <see cref="Wire.FeatureLevels.WorkflowScopes"/>.
/// </summary>
internal sealed class NamedStopPolicy<T>(StepActions<T> actions, WorkflowHistory history) : IStopPolicy
    where T : class, IStateMachine<T>
{
    public bool EndSteps(WorkflowReplay replay, List<LiveStep> open)
    {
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

        ending.ForEach(step => actions.Interrupt(step.Index, history.Cancel));
        return ending.Count > 0;
    }

    public void Follow(WorkflowReplay replay, LiveStep step)
    {
        bool isCancelling = IsCancelling(replay) && !step.Type.IsCompensation;
        if (step.Stored.StartedAt == 0 && !(isCancelling && step.IsAwaited))
        {
            if (step.Type.IsCompensation)
            {
                actions.DismissFailedChildren();
            }

            actions.Start(step);
        }
        else if (isCancelling && step.Stored is { Kind: StepKind.Workflow, IsUnderWay: true, Code: null })
        {
            // The code marks a child that has been told.
            step.Stored.Code = "cancelling";
            actions.AskToStop(step.Stored, interrupts: false, history.Cancel);
        }
    }

    private bool IsCancelling(WorkflowReplay replay) => history.IsCancelPending && replay.Context.IsCancellable;

    private bool HoldsUpCancel(LiveStep step) =>
        step.Type.IsCompensation || (step.Stored is { IsWait: false, IsUnderWay: true } && history.Cancel == WorkflowCancelMode.Wait);
}
