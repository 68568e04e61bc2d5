namespace Dike.Node.Replicated;

/// <summary>A reply delegate to run at most once.</summary>
/// <param name="CommandId">The command.</param>
/// <param name="Key">Its key.</param>
/// <param name="Machine">The machine's wire name, for the log category.</param>
/// <param name="Computation">Computes the value the caller waits for, or null if the caller was answered already.</param>
/// <param name="Tail">The delegates to run after that; may be none.</param>
internal sealed record ReplyWork(CommandId CommandId, string Key, string Machine, ReplyComputation? Computation, ReplyTail Tail);
