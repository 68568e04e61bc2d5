namespace Dike;

/// <summary>The handler threw, alike on every replica; the state is as it was before.</summary>
public sealed class CommandFailedException : DikeException
{
    internal CommandFailedException(string failureType, string failureMessage, long slot, CommandId commandId, string? subject = null)
        : base(
            DikeErrorCode.CommandFailed,
            Outcome.Refused,
            false,
            commandId,
            $"{subject ?? "The handler"} threw {failureType} at slot {slot}{Ending(failureMessage)} The state is unchanged.")
    {
        FailureType = failureType;
        FailureMessage = failureMessage;
        Slot = slot;
    }

    /// <summary>The wire name of the machine whose handler threw, or null if the node did not say.</summary>
    public string? Machine { get; internal init; }

    /// <summary>The wire name of the command or query that threw, or null if the node did not say.</summary>
    public string? Command { get; internal init; }

    /// <summary>
    /// The whole key; the message shows only its beginning. Null for a query over a partition, and in a transaction that runs the command
    /// on several keys with the same beginning.
    /// </summary>
    public string? Key { get; internal init; }

    /// <summary>The full name of the exception's type.</summary>
    public string FailureType { get; }

    /// <summary>The exception's message as the answering replica saw it.</summary>
    public string FailureMessage { get; }

    /// <summary>The slot of the command in its group's log.</summary>
    public long Slot { get; }

    /// <summary>A result that was restored from a snapshot has no message.</summary>
    private static string Ending(string message) => message switch
    {
        "" => ".",
        [.., '.' or '!' or '?'] => $": {message}",
        _ => $": {message}.",
    };
}
