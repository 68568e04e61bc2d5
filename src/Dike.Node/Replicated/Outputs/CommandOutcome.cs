namespace Dike.Node.Replicated;

/// <summary>What a command came to on this replica: its result, and the delegates that only the holder of the request may run.</summary>
/// <param name="Result">The replicated part.</param>
/// <param name="Tail">The reply's tail, or null.</param>
/// <param name="Computation">Computes the value of a <c>From</c>, or null.</param>
internal readonly record struct CommandOutcome(StoredResult Result, ReplyTail? Tail = null, ReplyComputation? Computation = null)
{
    /// <summary>None of a command that was rejected or failed: it leaves no trace.</summary>
    public CommandOutput Output { get; init; } = CommandOutput.None;

    /// <summary>Only the handler's own rejection has a tail. The group refuses a command after its handler has written.</summary>
    public bool IsRejectedByHandler => Tail?.Code is not null;
}
