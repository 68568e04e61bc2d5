namespace Dike.Node.Replicated;

/// <summary>A command whose slot has just been applied: what to answer whoever waits for it on this node.</summary>
/// <param name="CommandId">The command.</param>
/// <param name="Admission">What the session table said: it was executed now, or not.</param>
/// <param name="Result">Its result; null if the session keeps none.</param>
internal readonly record struct AppliedCommand(CommandId CommandId, Admission Admission, StoredResult? Result)
{
    /// <summary>The hosted ring whose callers wait for it; 0 for the log's own group.</summary>
    public int Group { get; init; }
}
