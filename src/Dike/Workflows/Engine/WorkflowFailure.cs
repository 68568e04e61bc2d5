namespace Dike.Workflows;

/// <summary>Why a replay fails its instance.</summary>
/// <param name="Exception">It has left the workflow's method, or a helper whose end nothing awaits.</param>
/// <param name="Causes">The steps that a retry runs again.</param>
/// <param name="Open">What the instance leaves undone.</param>
internal sealed record WorkflowFailure(Exception Exception, List<StoredStep> Causes, OpenWork Open)
{
    /// <summary>The message of the user's exception can differ between hosts, so only its type is stored.</summary>
    public string Error => Exception is WorkflowStepException or DikeWorkflowRefusedException or DikeWorkflowFailException
        ? Exception.Message
        : Exception.GetType().Name;

    public string? Code => Exception switch
    {
        DikeWorkflowFailException failure => failure.Code,
        DikeWorkflowRefusedException refused => refused.Code,
        WorkflowStepException { Steps: [{ IsRefused: true }, ..] } refusal => refusal.Code,
        _ => null,
    };

    /// <param name="replay">The replay.</param>
    /// <param name="keepsOwedWork">False in a command below <see cref="Wire.FeatureLevels.OwedWork"/>.</param>
    /// <param name="usesCheckedBlocks">Whether it goes by <see cref="TaskScope.CheckedBlock"/>.</param>
    /// <returns>Null if neither the method nor any compensation has failed.</returns>
    public static WorkflowFailure? Of(WorkflowReplay replay, bool keepsOwedWork, bool usesCheckedBlocks = false)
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

        if (replay.Runner.Methods.Find(method => HasBrokenOff(method, replay, keepsOwedWork)) is { Failure: { } bug })
        {
            return new(bug, [], OpenWork.Compensation);
        }

        // The method has returned in the belief that its state holds, so it has taken back none of its calls.
        if (replay is { HasReturned: true, Root.Failure: null } && FindIgnoredRefusal(replay, keepsOwedWork) is { } ignored)
        {
            return new(ignored, [], HasActed(replay) ? OpenWork.Compensation : OpenWork.None);
        }

        if (!replay.HasFailed)
        {
            return null;
        }

        Exception failure = replay.Root.Failure!;
        OpenWork open = replay.Runner.Methods.Exists(method => !method.Scope.HasEnded) ? OpenWork.Helpers : OpenWork.None;
        return new(failure, (failure.GetBaseException() as WorkflowStepException)?.Steps ?? [], open);
    }

    private static bool HasActed(WorkflowReplay replay) => replay.History.Steps.Exists(step => step.MayHaveHappened);

    private static WorkflowStepException? FindIgnoredRefusal(WorkflowReplay replay, bool keepsOwedWork)
    {
        if (replay.Refusals.Unheard is { } unheard)
        {
            return replay.History.Cancel is null ? unheard.ToException() : null;
        }

        return keepsOwedWork && replay.Catalog.State is not null ? replay.Refusals.Unresolved?.ToCaughtException() : null;
    }

    /// <summary>Whether a method has thrown an exception of its own while it compensated, and no caller has caught that.</summary>
    private static bool HasBrokenOff(WorkflowTask method, WorkflowReplay replay, bool keepsOwedWork)
    {
        if (method.Failure is not { } failure || failure.GetBaseException() is WorkflowCancelledException or WorkflowStepException
            || replay.Runner.Caught.Contains(failure))
        {
            return false;
        }

        return method.Scope.ThrownCancel is not null || (keepsOwedWork && WasCompensating(method.Scope, failure) && HasActed(replay));
    }

    /// <summary>
    /// A method's end does not say which of its blocks has thrown. So a new exception that replaces a failure counts as a break of the method's
    /// compensation, unless it is <c>flow.Fail</c> or wraps that failure.
    /// </summary>
    private static bool WasCompensating(TaskScope method, Exception failure)
    {
        if (failure is DikeWorkflowFailException)
        {
            return method.BlockAtEnd == BlockKind.Compensation;
        }

        return method.BlockAtEnd != BlockKind.Forward
            || (method is { HasCompensation: true, Unwinding: { } first } && first.GetBaseException() != failure.GetBaseException());
    }
}
