namespace Dike.Node.Replicated;

/// <summary>
/// What a command has done that gains a unique value. Its key is rolled back, and this becomes the first step of
/// the entry, so the handler does not run again.
/// </summary>
/// <param name="Kept">The machine that it has left. Its state is checked.</param>
/// <param name="Changes">Its changes of the collections that it shares with the key's machine, undone; or null.</param>
/// <param name="Outcome">The handler's own.</param>
/// <param name="Context">Its context, if it has used one.</param>
internal sealed record UnclaimedRun(KeptMachine Kept, ChangeLog? Changes, CommandOutcome Outcome, CommandContext? Context);
