namespace Dike.Workflows;

/// <summary>The command for which a replay runs. A trial replay has none, so it logs nothing and answers no caller.</summary>
/// <param name="Context">The command's context.</param>
/// <param name="StoredEvents">How many events the history had before the command.</param>
/// <param name="IsFirstRun">Whether the round's method has never run.</param>
/// <param name="Updates">Takes the method's answers.</param>
internal sealed record LiveCommand(CommandContext Context, int StoredEvents, bool IsFirstRun, UpdateCallers Updates)
{
    /// <summary>Whether the code that an event resumes runs for the first time.</summary>
    /// <remarks>A failed instance stores events without running any code. Their steps are still awaited, and their signals unread.</remarks>
    public bool IsNew(WorkflowHistory history, int index)
    {
        if (IsFirstRun || index >= StoredEvents)
        {
            return true;
        }

        if (index < 0)
        {
            return false;
        }

        StoredEvent stored = history.Events[index];
        return stored.Step < 0 ? stored.IsUnread : history.Steps[stored.Step].IsAwaited;
    }
}
