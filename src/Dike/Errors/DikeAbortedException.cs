namespace Dike;

/// <summary>
/// A transaction was given up because one of its groups did not answer in time or had no room, or a command found no room among those that wait for the locks of transactions.
/// Nothing of it was applied; it may be sent again as a new call.
/// </summary>
public sealed class DikeAbortedException : DikeException
{
    internal DikeAbortedException(string message, CommandId commandId)
        : base(DikeErrorCode.Aborted, Outcome.Refused, true, commandId, message)
    {
    }
}
