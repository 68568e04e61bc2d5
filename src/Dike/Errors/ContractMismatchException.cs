namespace Dike;

/// <summary>Caller and node disagree about the machine: an unknown machine or method, or other parameters.</summary>
public sealed class ContractMismatchException : DikeException
{
    internal ContractMismatchException(string message, CommandId commandId, Outcome outcome = Outcome.NotApplied, Exception? inner = null)
        : base(DikeErrorCode.ContractMismatch, outcome, false, commandId, message, inner)
    {
    }

    /// <summary>Whether the call did not run because its id or key belongs to one in another layout, which may be the same.</summary>
    internal bool IsIncomparable { get; init; }
}
