namespace Dike.Workflows;

/// <summary>Thrown by <c>flow.Within</c> when the time has passed. The work has been stopped, and its compensation has run.</summary>
public sealed class DikeWorkflowTimeoutException : TimeoutException
{
    internal DikeWorkflowTimeoutException(TimeSpan time, bool mayHaveHappened)
        : base(FormattableString.Invariant($"The work did not end within {time:c}, and was stopped.")) => MayHaveHappened = mayHaveHappened;

    /// <summary>Whether any call of the work has taken effect, or may have. False if each was declined, or never began.</summary>
    public bool MayHaveHappened { get; }
}
