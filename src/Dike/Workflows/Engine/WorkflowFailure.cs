namespace Dike.Workflows;

/// <summary>Why a replay fails its instance.</summary>
/// <param name="Exception">It has left the workflow's method, or a helper whose end nothing awaits.</param>
/// <param name="Causes">The steps that a retry runs again.</param>
/// <param name="Open">What the instance leaves undone.</param>
internal sealed record WorkflowFailure(Exception Exception, List<StoredStep> Causes, OpenWork Open)
{
    /// <summary>The message of the user's exception can differ between hosts, so only its type is stored.</summary>
    public string Error => Exception is WorkflowStepException or DikeWorkflowFailException ? Exception.Message : Exception.GetType().Name;

    public string? Code => Exception switch
    {
        DikeWorkflowFailException failure => failure.Code,
        WorkflowStepException { Steps: [{ IsRefused: true }, ..] } refusal => refusal.Code,
        _ => null,
    };

    /// <param name="replay">The replay.</param>
    /// <param name="usesCheckedBlocks">Whether it goes by <see cref="TaskScope.CheckedBlock"/>.</param>
    /// <returns>Null if neither the method nor any compensation has failed.</returns>
    public static WorkflowFailure? Of(WorkflowReplay replay, bool usesCheckedBlocks = false)
    {
        List<LiveStep> lost = replay.Steps.FindAll(step =>
            step is { Stored: { Outcome: WorkflowStepOutcome.Failed, IsCaught: false }, Task.Failure: not null }
            && step.Task.Scope.IsCompensationBy(usesCheckedBlocks));
        if (lost is [var first, ..])
        {
            return new(first.Task.Failure!, lost.ConvertAll(step => step.Stored), OpenWork.Compensation);
        }

        if (replay.Refusals.DeadlocksOfCompensation.Find(deadlock => !deadlock.Steps[0].IsCaught) is { } uncaught)
        {
            return new(uncaught, [], OpenWork.Compensation);
        }

        if (replay.Runner.Methods.Find(method => HasBrokenOff(method, replay)) is { Failure: { } bug })
        {
            return new(bug, [], OpenWork.Compensation);
        }

        // The method has returned in the belief that its state holds, so it has taken back none of its calls.
        if (replay is { HasReturned: true, Root.Failure: null, History.Cancel: null, Refusals.Unheard: { } unheard })
        {
            bool hasActed = replay.History.Steps.Exists(step => step.MayHaveHappened);
            return new(unheard.ToException(), [], hasActed ? OpenWork.Compensation : OpenWork.None);
        }

        if (!replay.HasFailed)
        {
            return null;
        }

        Exception failure = replay.Root.Failure!;
        OpenWork open = replay.Runner.Methods.Exists(method => !method.Scope.HasEnded) ? OpenWork.Helpers : OpenWork.None;
        return new(failure, (failure.GetBaseException() as WorkflowStepException)?.Steps ?? [], open);
    }

    /// <summary>Whether a method has thrown an exception of its own while it compensated for a cancel, and no caller has caught that.</summary>
    private static bool HasBrokenOff(WorkflowTask method, WorkflowReplay replay) =>
        method is { Scope.ThrownCancel: not null, Failure: { } failure }
        && failure.GetBaseException() is not (WorkflowCancelledException or WorkflowStepException)
        && !replay.Runner.Caught.Contains(failure);
}
