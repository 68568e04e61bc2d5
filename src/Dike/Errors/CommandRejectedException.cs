namespace Dike;

/// <summary>The handler refused the command; the state is as it was before.</summary>
public sealed class CommandRejectedException : DikeException
{
    internal CommandRejectedException(
        string rejectionCode, string? rejectionMessage, CommandId commandId, string? subject = null, Outcome outcome = Outcome.Refused)
        : base(
            DikeErrorCode.CommandRejected,
            outcome,
            false,
            commandId,
            $"{subject ?? "The command"} was rejected: {rejectionCode}{(rejectionMessage is null ? "" : $" ({rejectionMessage})")}.")
    {
        RejectionCode = rejectionCode;
        RejectionMessage = rejectionMessage;
    }

    /// <summary>The handler's own code.</summary>
    public string RejectionCode { get; }

    /// <summary>The handler's own message, or null.</summary>
    public string? RejectionMessage { get; }

    /// <summary>If a unique value is taken, the name in its attribute, or the set that it was claimed in. Otherwise null.</summary>
    public string? UniqueName { get; internal set; }
}
