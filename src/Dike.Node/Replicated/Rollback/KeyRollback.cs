using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// One way to take back what a handler has done to its key's machine, because a handler may throw or reject after it has written.
/// The <see cref="CommandRunner"/> calls the methods in the order in which they are declared.
/// </summary>
/// <param name="checksState">Whether the state that each command leaves goes through <see cref="Settle"/>.</param>
/// <param name="log">Takes the changes of state collections, or null.</param>
internal abstract class KeyRollback(bool checksState, ChangeLog? log = null)
{
    public bool ChecksState => checksState;

    public ChangeLog? Log { get; protected set; } = log;

    /// <summary>Whether the group has refused what the handler itself has accepted and written.</summary>
    public static bool IsOverruled(StoredResult result) => VoteCodec.Read(result) == Vote.StartAgain || IndexLimit.IsRefusal(result);

    /// <returns>Why the machine could not be restored, so that the command must not run; or null.</returns>
    public virtual Exception? Prepare(ref KeptMachine kept) => null;

    /// <summary>The group may refuse the command after its handler has succeeded.</summary>
    public virtual void ExpectOverruling(object machine)
    {
    }

    /// <summary>Checks that a restore would give back the state that a handler has left. It serves new machines and copies too.</summary>
    public virtual Settlement Settle(ref KeptMachine kept, ChangeLog? changes, out Exception? failure)
    {
        failure = null;
        return Settlement.Done;
    }

    /// <summary>Gives the key the machine as it was before the command.</summary>
    /// <exception cref="GroupHaltedException">That has failed.</exception>
    public abstract void Undo(ref KeptMachine kept, uint method, in CommandOutcome outcome);

    /// <summary>Takes the place of <see cref="Undo"/> for a command that may still commit, and keeps what it has done.</summary>
    /// <param name="kept">The key's machine, which is rolled back in any case.</param>
    /// <param name="method">The command.</param>
    /// <param name="outcome">The group's refusal.</param>
    /// <param name="changed">The machine that the command has left.</param>
    /// <param name="changes">What must be redone in that machine's state collections, or null.</param>
    /// <returns>False if that machine does not pass <see cref="Settle"/>.</returns>
    public virtual bool TrySetAside(ref KeptMachine kept, uint method, in CommandOutcome outcome, out KeptMachine changed, out ChangeLog? changes)
    {
        // The check comes last, because its export replaces the undo point.
        object machine = kept.Machine;
        Undo(ref kept, method, outcome);
        Invariant.Require(kept.Machine != machine, $"the command {method} was rolled back in its own machine");
        changed = kept with { Machine = machine, Credit = 0 };
        changes = null;
        return Settle(ref changed, changes, out _) == Settlement.Done;
    }

    /// <summary>The command has succeeded, and the key keeps its machine.</summary>
    public virtual void Keep(ref KeptMachine kept, in LogEntry entry)
    {
    }

    /// <summary>The command has ended, in whatever way.</summary>
    public virtual void End()
    {
    }

    protected static bool HasRejectedBeforeWriting(MachineType type, uint method, in CommandOutcome outcome) =>
        outcome.IsRejectedByHandler && type.IsGuarded(method);

    protected static GroupHaltedException NotRestored(HandlerInvoker handler, Exception failure) => new(
        handler.At.Slot,
        $"the command failed and the state of key '{PlainText.Escape(handler.Key)}' before it cannot be imported again: "
        + $"{failure.GetType()}: {failure.Message}",
        failure);
}
