namespace Dike.Workflows;

/// <summary>The ways out of a failure, as messages name them. None advises a retry from the start, which would repeat a payment.</summary>
internal static class WorkflowAdvice
{
    public const string IsOpen = "Its compensation is open.";

    public const string RetryCompensation = "Fix the cause and retry it, which finishes the compensation.";

    public const string CancelToCompensate = "Cancel it, which runs the compensation.";

    public const string CompensateByHand = "No retry can finish it. Do by hand what its steps lack, and then cancel it with the mode Terminate.";

    public const string RetryForMoreSteps = "To let this instance continue beyond that limit, retry it.";

    private const string Tools = "Use its client or 'dike workflows'.";

    /// <summary>What to say after the error of a failed instance's status. One with open compensation has its advice already.</summary>
    public static string After(string? error) => error?.Contains(IsOpen, StringComparison.Ordinal) == true
        ? Tools
        : "Cancel it. If it has not compensated, you can also fix the cause and retry it. " + Tools;
}
