namespace Dike.Workflows;

/// <summary>A task's place in the tree of one replay. A method owns the tasks that it has made, and a cancel of it reaches those.</summary>
internal sealed class TaskScope
{
    public TaskScope(TaskScope? owner)
    {
        Owner = owner;
        Depth = owner is null ? 0 : owner.Depth + 1;
        if (owner?.ThrownCancel is not null)
        {
            Protect(AwaitPlace.Compensation);
        }
    }

    /// <summary>Null for the workflow's own method.</summary>
    public TaskScope? Owner { get; }

    public int Depth { get; }

    /// <summary>The block in which its owner has made it. It is final once the owner has suspended.</summary>
    public BlockKind Block { get; private set; }

    /// <summary>The same by <see cref="AwaitPlace.Checked"/>. A command may act on it, but a replay must not.</summary>
    public BlockKind CheckedBlock { get; private set; }

    public bool IsMethod { get; set; }

    /// <summary>Whether the task has ended, or is a method that has started over.</summary>
    public bool HasEnded { get; set; }

    public bool HasThrown { get; set; }

    /// <summary>Whether the method last suspended in a <c>catch</c> or <c>finally</c>, or has been thrown an exception since.</summary>
    public bool IsHandling { get; set; }

    /// <summary>Whether the method has suspended, and awaits in a <c>catch</c> or <c>finally</c> somewhere in its code.</summary>
    public bool HasCompensation { get; set; }

    /// <summary>The first failure that the method has met since it last suspended outside a <c>catch</c> or <c>finally</c>, or null.</summary>
    public Exception? Unwinding { get; set; }

    /// <summary>The <see cref="CheckedBlock"/> when it ended. A task that ends at once may later be placed in the wrong block.</summary>
    public BlockKind BlockAtEnd { get; set; }

    public bool HasLostRace { get; set; }

    /// <summary>The task whose place this is.</summary>
    public WorkflowTask? Task { get; set; }

    /// <summary>Whether it is in a helper that has lost a race, and that nothing awaits.</summary>
    public bool IsAbandoned => Path.Any(scope => scope is { IsMethod: true, HasLostRace: true, HasEnded: false, Task.Continuations: null });

    /// <summary>Whether the workflow's code has cancelled this very task.</summary>
    public bool IsCancelled { get; set; }

    /// <summary>Whether code in it has turned off <see cref="WorkflowContext.IsCancellable"/>.</summary>
    public bool IsUncancellable { get; set; }

    /// <summary>The outermost scope whose cancel has reached this task as an exception, or null.</summary>
    public TaskScope? ThrownCancel { get; private set; }

    /// <summary>The cancelled scope that has stopped a call in here without learning its outcome, or null.</summary>
    public TaskScope? UncertainCancel { get; private set; }

    /// <summary>Whether a call in here has taken effect, or may have. Its compensation does not count.</summary>
    public bool HasActed { get; private set; }

    /// <summary>Whether it, or a method above it, was made in a <c>catch</c>, in a <c>finally</c> or after a cancel.</summary>
    public bool IsCompensation => IsCompensationBy(checkedBlocks: false);

    /// <summary>This scope and its owners, from the inside.</summary>
    public IEnumerable<TaskScope> Path
    {
        get
        {
            for (TaskScope? scope = this; scope is not null; scope = scope.Owner)
            {
                yield return scope;
            }
        }
    }

    public bool IsWithin(TaskScope outer) => outer.Owner is null || Path.Contains(outer);

    public BlockKind BlockBy(bool checkedBlocks) => checkedBlocks ? CheckedBlock : Block;

    /// <inheritdoc cref="IsCompensation"/>
    public bool IsCompensationBy(bool checkedBlocks) => Path.Any(scope => scope.BlockBy(checkedBlocks) != BlockKind.Forward);

    public void Protect(AwaitPlace place)
    {
        if (place.Replayed > Block)
        {
            Block = place.Replayed;
        }

        if (place.Checked > CheckedBlock)
        {
            CheckedBlock = place.Checked;
        }
    }

    public void NoteAction()
    {
        for (TaskScope? scope = this; scope is { HasActed: false }; scope = scope.Owner)
        {
            scope.HasActed = true;
            if (scope.Block == BlockKind.Compensation)
            {
                break;
            }
        }
    }

    /// <summary>Tells the methods above this call, because the cancel may be thrown into them by another step.</summary>
    public void NoteUncertainty(TaskScope cancelled)
    {
        foreach (TaskScope scope in Path.TakeWhile(one => one.Depth >= cancelled.Depth))
        {
            scope.UncertainCancel = cancelled;
        }
    }

    public void NoteCancel(TaskScope? cancelled)
    {
        if (cancelled is not null && (ThrownCancel is null || cancelled.Depth < ThrownCancel.Depth))
        {
            ThrownCancel = cancelled;
        }
    }
}
