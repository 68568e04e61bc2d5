namespace Dike.Node.Replicated;

/// <summary>What has refused the procedure of a timer or message.</summary>
/// <param name="Slot">The slot in which it ran.</param>
/// <param name="Call">The machine and method of the step, without its key; null if no step was refused.</param>
/// <param name="IsByHandler">Whether the user's code has rejected it, and not a rule of the group.</param>
internal sealed record ProcedureRefusal(long Slot, string? Call, bool IsByHandler);
