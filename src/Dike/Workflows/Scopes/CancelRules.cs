namespace Dike.Workflows;

/// <summary>Decides which steps a cancel stops. It reaches all that a cancelled scope owns, except for compensation.</summary>
/// <param name="CancelsInstance">Whether a caller's cancel is in force.</param>
/// <param name="HasReturned">Whether the workflow's method is over, so that all its helpers must stop.</param>
/// <param name="StopsOrphans">Whether a helper's end stops its helpers if they have lost a race, or if it has thrown.</param>
internal readonly record struct CancelRules(bool CancelsInstance, bool HasReturned, bool StopsOrphans)
{
    /// <summary>Whether it goes by <see cref="TaskScope.CheckedBlock"/>.</summary>
    public bool UsesCheckedBlocks { get; init; }

    /// <inheritdoc cref="FindCancel(TaskScope, bool, bool)"/>
    public TaskScope? FindCancel(LiveStep step) => FindCancel(step.Task.Scope, step.Stored.IsWait, step.IsAwaited);

    /// <summary>The outermost cancelled scope that reaches a step, or null if the step may run.</summary>
    /// <param name="step">The step's task.</param>
    /// <param name="isWait">Whether it is a delay or a wait for a signal.</param>
    /// <param name="isAwaited">A wait that nothing awaits is left alone, unless the code cancels it, because compensation may still use it.</param>
    public TaskScope? FindCancel(TaskScope step, bool isWait, bool isAwaited)
    {
        bool isIdleWait = isWait && !isAwaited;
        TaskScope? found = null;
        for (TaskScope? scope = step; scope is not null; scope = scope.Owner)
        {
            bool isOrphan = (scope.IsMethod || (isWait && isAwaited)) && IsOrphan(scope);
            if ((scope.IsCancelled || isOrphan) && !scope.IsUncancellable)
            {
                found = scope;
            }

            if (scope.Owner is null && CancelsInstance && !isIdleWait)
            {
                found = scope;
            }

            BlockKind block = scope.BlockBy(UsesCheckedBlocks);
            if (block == BlockKind.Compensation || (block == BlockKind.Catch && !isWait))
            {
                break;
            }
        }

        return found;
    }

    private bool IsOrphan(TaskScope scope) => scope is { HasEnded: false, Owner: { HasEnded: true } owner }
        && (HasReturned || (StopsOrphans && (scope.HasLostRace || owner.HasThrown)));
}
