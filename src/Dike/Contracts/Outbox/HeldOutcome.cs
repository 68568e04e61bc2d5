namespace Dike;

/// <summary>The outcome of a workflow's step that is in its group's outbox, and has not reached the instance.</summary>
/// <param name="Sequence">That of its item in the outbox.</param>
/// <param name="Id">The id of the step's call; empty for a timer.</param>
/// <param name="Timer">The argument of the timer, or null.</param>
/// <param name="Reason">Why it is held, as the end of a sentence. It can differ between replicas.</param>
internal sealed record HeldOutcome(long Sequence, Guid Id, int? Timer, string Reason);
