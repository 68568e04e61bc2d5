namespace Dike.Node.Replicated;

/// <summary>The entry that is being applied, and its ring. The runners hand it on to each other.</summary>
/// <param name="AppliedRing">The replicated state.</param>
/// <param name="At">The place in the log.</param>
/// <param name="Waiter">The command's place in the lock queue, if it comes from there.</param>
/// <param name="Applied">Takes the results of other commands that this one ends.</param>
/// <param name="Outputs">Takes the work for this process.</param>
internal readonly record struct SystemContext(
    AppliedRing AppliedRing, ApplyContext At, Waiter? Waiter, List<AppliedCommand> Applied, ApplyOutputs Outputs)
{
    /// <summary>For a leader's entry: whether this process has proposed it, and so logs what comes of it.</summary>
    public bool IsHolder { get; init; }

    /// <summary>Whether the handler itself has rejected the command of this slot, and not the group.</summary>
    public bool IsRejectedByHandler => AppliedRing.Commands.Rules.RejectedByHandler == At.Slot;
}
