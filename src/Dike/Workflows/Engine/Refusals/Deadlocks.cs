namespace Dike.Workflows;

/// <summary>
/// Ends the wait of methods that await only each other, so that their compensation runs. Needs <see cref="Wire.FeatureLevels.BrokenDeadlocks"/>.
/// </summary>
internal static class Deadlocks
{
    /// <summary>A constant, because it decides results. A loop can catch the exception, and await the same task again.</summary>
    private const int MostBreaks = WorkflowReplay.MaxSteps;

    private const string Code = "deadlock";

    private const string Error = "The workflow's helpers wait for each other, and for no step.";

    public static StoredRefusal Refusal { get; } = new(RefusalKind.Deadlock, Code);

    public static bool CanBreak(WorkflowReplay replay) =>
        FindVictim(replay) is not null && replay.History.Events.Count(one => one.Refusal == Refusal) < MostBreaks;

    /// <summary>It does nothing if edited code no longer waits at this event.</summary>
    public static void Break(WorkflowReplay replay)
    {
        if (FindVictim(replay) is not { Task.Scope: var scope } victim)
        {
            return;
        }

        var place = new StoredStep("await") { Code = Code, Error = Error, IsRefused = true, IsCaught = true };
        var exception = new WorkflowStepException(place, Error);
        if (scope.IsHandling || scope.IsCompensationBy(checkedBlocks: true))
        {
            replay.Refusals.DeadlocksOfCompensation.Add(exception);
        }

        victim.Interrupt(exception);
    }

    /// <summary>The method that was called last, so that its callers unwind after it. A method that has started over waits for ever.</summary>
    private static WorkflowTaskBuilder? FindVictim(WorkflowReplay replay)
    {
        if (replay.NextInput is not null || replay.Open.Exists(step => step.IsAwaited))
        {
            return null;
        }

        return replay.Runner.Methods.FindLast(method => !method.HasEnded)?.Builder;
    }
}
