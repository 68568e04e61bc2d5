namespace Dike.Node.Replicated;

/// <summary>For a machine with state collections. It undoes their <see cref="ChangeLog"/>, and restores the other members from an export.</summary>
internal sealed class CollectionRollback(MachineType type, HandlerInvoker handler, TrackedState tracked, IHandlerNotes? notes)
    : KeyRollback(checksState: true, tracked.Log)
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
            tracked.Log.Undo();
            tracked.Log.Clear();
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

    public override void Keep(ref KeptMachine kept, in LogEntry entry) => notes?.Checked(tracked.CheckedBytes);

    public override void End() => tracked.Log.Clear();
}
