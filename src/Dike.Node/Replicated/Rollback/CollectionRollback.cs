namespace Dike.Node.Replicated;

/// <summary>For a machine with state collections. It undoes their <see cref="ChangeLog"/>, and restores the other members from an export.</summary>
internal sealed class CollectionRollback(MachineType type, HandlerInvoker handler, TrackedState tracked, IHandlerNotes? notes)
    : KeyRollback(checksState: true, new ChangeLog())
{
    public override Exception? Prepare(ref KeptMachine kept) => tracked.Save(kept.Machine);

    public override Settlement Settle(ref KeptMachine kept, ChangeLog? changes, out Exception? failure)
    {
        failure = tracked.Settle(ref kept, changes!);
        return failure is null ? Settlement.Done : Settlement.Shared;
    }

    public override void Undo(ref KeptMachine kept, uint method, in CommandOutcome outcome)
    {
        try
        {
            Log!.Undo();
            Log.Clear();
            if (!HasRejectedBeforeWriting(type, method, outcome))
            {
                kept.Machine = tracked.Restore(kept.Machine);
            }
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure))
        {
            throw NotRestored(handler, failure);
        }
    }

    public override bool TrySetAside(ref KeptMachine kept, uint method, in CommandOutcome outcome, out KeptMachine changed, out ChangeLog? changes)
    {
        // The check comes first, because it reads the collections that both machines share.
        changed = kept;
        changes = Log!;
        bool isSettled = Settle(ref changed, changes, out _) == Settlement.Done;
        changes.Undo();
        Log = new ChangeLog();
        Undo(ref kept, method, outcome);
        return isSettled;
    }

    public override void Keep(ref KeptMachine kept, in LogEntry entry) => notes?.Checked(tracked.CheckedBytes);

    public override void End() => Log!.Clear();
}
