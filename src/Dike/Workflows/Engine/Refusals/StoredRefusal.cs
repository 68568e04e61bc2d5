namespace Dike.Workflows;

/// <summary>What an event with a <see cref="StoredRefusal"/> does. Ordinals of the history's format: never reused.</summary>
internal enum RefusalKind : byte
{
    /// <summary>An assignment of <c>flow.State</c> throws. The event's value is its number in the round.</summary>
    Assignment = 1,

    /// <summary>
    /// <c>flow.State</c> goes back, and the next step that is no compensation fails. The event's value is the index of the earlier state, or -1.
    /// </summary>
    Rollback = 2,

    /// <summary>The event is the failure of that step.</summary>
    Step = 3,

    /// <summary>The methods wait only for each other, so the await of the last one throws.</summary>
    Deadlock = 4,

    /// <summary>The first read of <c>flow.State</c> on the event before this one throws.</summary>
    Read = 5,
}

/// <summary>Says in a history that the group has refused what the workflow did. Needs <see cref="Wire.FeatureLevels.HeardRefusals"/>.</summary>
/// <param name="Kind">How the method hears of it.</param>
/// <param name="Code">The code of the rejection, or the type of the exception.</param>
internal sealed record StoredRefusal(RefusalKind Kind, string Code)
{
    /// <summary>It begins with the letter of <see cref="StepKind.Refusal"/>.</summary>
    private const string EventName = "refusal";

    /// <summary>The error of a step that it fails. Histories store it.</summary>
    public const string StepError = "It did not run, because Dike has refused the state or the steps that the workflow has set since its last step.";

    private const string EndError = "Dike has refused the state, the steps or the result that the workflow has set since its last step.";

    private const string CaughtError = "Dike has refused the workflow's state. The workflow has caught that, and has not set flow.State again.";

    /// <summary>An event that belongs to no step.</summary>
    public StoredEvent ToEvent(long time, int value) => new(time, -1, EventName, value, IsUnread: false) { Refusal = this };

    /// <summary>The exception for a place that is no step.</summary>
    public WorkflowStepException ToException() => ToException(EndError);

    /// <summary>The failure of a method that has caught the refusal, and has returned as if its state were stored.</summary>
    public WorkflowStepException ToCaughtException() => ToException(CaughtError);

    private WorkflowStepException ToException(string error) =>
        new(new StoredStep("flow.State") { Code = Code, Error = error, IsRefused = true }, $"{Code}: {error}");
}
