using Dike.Paxos;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>For <see cref="UndoKind.Replay"/>. It imports the machine's undo point, and runs the commands since then again.</summary>
internal class ReplayRollback(MachineType type, HandlerInvoker handler, UndoPoints points, bool checksState) : KeyRollback(checksState)
{
    protected UndoPoints Points => points;

    public sealed override Exception? Prepare(ref KeptMachine kept)
    {
        if (points.TryPrepare(ref kept))
        {
            return null;
        }

        if (kept.Last != 0)
        {
            throw FoundTooLate();
        }

        // Something other than a command has changed the machine, or another build has made it.
        return points.Failure!;
    }

    public sealed override void Undo(ref KeptMachine kept, uint method, in CommandOutcome outcome)
    {
        if (HasRejectedBeforeWriting(type, method, outcome))
        {
            points.Pass(handler.At.Slot);
            return;
        }

        IEnumerable<PastCommand> commands = points.CommandsOf(kept, handler.Key, handler.At.Slot, handler.Group);
        try
        {
            object machine = type.Import(kept.Point!.Export.WrittenSpan);

            // The commands since the point were quick because they continued a workflow's run, so they must do that again.
            RunHandover? handover = null;
            foreach (PastCommand command in commands)
            {
                handover = handler.HandOver(handover?.Left, command.Entry.Method);
                handler.InvokeAgain(machine, command, handover);
            }

            if (!points.Undone(ref kept, machine))
            {
                throw FoundTooLate();
            }
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure) && failure is not InvariantViolatedException)
        {
            throw NotRestored(handler, failure);
        }
        finally
        {
            DeferralScope.Leave();
        }
    }

    public override void Keep(ref KeptMachine kept, in LogEntry entry) => points.Add(ref kept, entry, handler.Held, handler.At.Slot);

    /// <summary>Replicas export at different slots. To fail the command at which this one has noticed would let them differ.</summary>
    private GroupHaltedException FoundTooLate() => new(
        handler.At.Slot,
        $"commands that were not checked have left a state of key '{PlainText.Escape(handler.Key)}' that cannot be restored: "
        + $"{points.Failure!.Message} Neither its types nor the proofs of the build allow that: "
        + "look for an heir that a generator writes, for reflection, or for a query or reply delegate that changes the state. "
        + "Before you restart, read 'When a proof was wrong' in docs/reference/rollback.md.",
        points.Failure);
}
