namespace Dike;

/// <summary>How a request to another key has ended.</summary>
public enum AskOutcome
{
    /// <summary>The command was applied.</summary>
    Succeeded,

    /// <summary>The command rejected the request, and changed nothing.</summary>
    Rejected,

    /// <summary>The command threw, was discarded, or has a value that cannot be brought back. See <see cref="AskResult.MayHaveHappened"/>.</summary>
    Failed,

    /// <summary>No reply came in time. The command may have been applied, or may be applied later.</summary>
    TimedOut,
}
