using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What entries about transactions do to the replicated state: both sides of two-phase commit, and the queue behind the locks. Any of them may be decided twice or late, proposed by a leader that is
/// gone; one that finds nothing to do does nothing. Called by the <see cref="Applier"/>.
/// </summary>
/// <remarks>An abort leaves nothing at the coordinator: what it does not know counts as aborted (Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System", 1986).</remarks>
internal sealed class TransactionRunner(Applier applier, CommandRunner runner, Holder self)
{
    private TransactionTable Table => applier.Transactions;

    /// <exception cref="GroupHaltedException">Another build has written it.</exception>
    public static TransactionMessage MessageOf(in LogEntry entry, Slot slot)
    {
        try
        {
            return TransactionMessage.Decode(entry.Arguments.Span);
        }
        catch (InvalidFrameException error)
        {
            throw new GroupHaltedException(slot, $"{error.Message}. It was decided, so another build wrote it: start this node with the build that the other members run.", error);
        }
    }

    /// <summary>What a command comes to that is about a transaction, or on a locked key.</summary>
    /// <param name="entry">The command.</param>
    /// <param name="waiter">The same, if it comes out of the queue.</param>
    /// <param name="at">Where in the log.</param>
    /// <param name="applied">Takes what other commands come to by it.</param>
    /// <param name="outputs">What is to be done.</param>
    public StoredResult Run(in LogEntry entry, Waiter? waiter, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        TransactionMessage? message = entry.Method == TransactionPart.Tag ? MessageOf(entry, at.Slot) : null;
        switch (message)
        {
            case FeedMessage order:
                int changes = applier.Events.Apply(order) ? 1 : 0;
                return StoredResult.Done(at.Slot, Payloads.Encode(writer => writer.Int32(changes)));
            case OutboxMessage work:
                int count = OutboxRules.Apply(work, applier.Outbox, at.Slot);
                return StoredResult.Done(at.Slot, work is OrderMessage ? Payloads.Encode(writer => writer.Int32(count)) : default);
            case FinishPart finish:
                Finish(finish, applied, outputs);
                return StoredResult.Done(at.Slot, default);
            case PreparePart part when part.Id.Group == applier.Description.Group.Value:
                return StoredResult.Aborted(at.Slot, "two of its parts belong to one group");
            case PreparePart part when Table.HasSeen(part.Id):
                return Table.Find(part.Id) is { } prepared
                    ? StoredResult.Done(at.Slot, prepared.Effects?.Values ?? default) with { ValueLayout = prepared.Layout }
                    : StoredResult.Aborted(at.Slot, "it is over");
            case BeginTransaction when waiter?.IsOverdue(at.LogTime) == true:
                return StoredResult.Aborted(at.Slot, "it has waited too long for keys that other transactions hold");
            case null:
            case BeginTransaction or PreparePart when waiter is null && message.OwnSteps.Any(step => Table.IsContended(step.Key)):
                return Table.TryAdd(new Waiter(at.Slot, at.LogTime, entry.CommandId, entry.Key, entry.Method, entry.Arguments.ToArray()))
                    ? StoredResult.Waiting(at.Slot)
                    : StoredResult.Aborted(at.Slot, $"a transaction holds its key, and the queue of group {applier.Description.Group} is full");
            case BeginTransaction { Parts.Length: > 1 } or PreparePart when Table.Prepared.Count >= TransactionTable.MostPrepared:
                return StoredResult.Aborted(at.Slot, $"group {applier.Description.Group} has as many prepared transactions as it may");
            case BeginTransaction begin:
                return Begin(begin, entry, at, applied, outputs);
            case PreparePart part:
                return Prepare(part, entry, at, outputs);
            default:
                throw new GroupHaltedException(at.Slot, $"a command holds a message of kind {message.Kind}. Start this node with the build that the other members run.");
        }
    }

    /// <summary>What a command comes to that an operator has skipped. A part of a transaction stays refused: each new leader of its coordinator asks for it again, and it would end processes again.</summary>
    public CommandOutcome Skip(in LogEntry entry, Slot slot)
    {
        if (entry.Method == TransactionPart.Tag && MessageOf(entry, slot) is PreparePart part)
        {
            Table.Tombstones.Add(part.Id);
        }

        return SkippedSlots.Outcome(slot);
    }

    /// <summary>Applies what a leader has proposed by itself, unless that has a command run.</summary>
    /// <returns>Whether it has changed anything.</returns>
    public bool Apply(TransactionMessage message, Slot slot, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        switch (message)
        {
            case DecideTransaction decision when Table.Find(decision.Id) is { IsCoordinatedHere: true, Effects: { } effects } transaction:
                Table.Remove(transaction);
                if (decision.Result.Status == CallStatus.Done)
                {
                    Commit(effects, applied, outputs);
                    Table.Add(transaction with { Effects = null });
                }

                // A failure keeps the slot at which its handler threw.
                StoredResult result = decision.Result with { Slot = decision.Result.Status == CallStatus.Failed ? decision.Result.Slot : slot.Value };
                result.ValueLayout = result.ValueLayout == LayoutTable.Lost ? LayoutTable.Lost : transaction.Layout;
                if (applier.Sessions.EndWait(transaction.CommandId, result) is { } kept)
                {
                    applied.Add(new AppliedCommand(transaction.CommandId, Admission.Known, kept));
                }

                return true;
            case ForgetTransaction forget when Table.Find(forget.Id) is { Effects: null } committed:
                Table.Remove(committed);
                return true;
            case FinishPart finish:
                return Finish(finish, applied, outputs);
            case FeedMessage feed:
                return applier.Events.Apply(feed);
            case OutboxMessage work:
                return OutboxRules.Apply(work, applier.Outbox, slot) > 0;
            default:
                return false;
        }
    }

    private StoredResult Begin(BeginTransaction begin, in LogEntry entry, in Occasion at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        if (!new PartRunner(applier, runner, at, entry.CommandId, entry.Holder == self).TryRun(begin, out TransactionEffects? effects,
            out StoredResult? refusal, outputs))
        {
            return refusal;
        }

        if (begin.Parts.Length == 1)
        {
            Commit(effects, applied, outputs);
            return StoredResult.Done(at.Slot, effects.Values);
        }

        var id = new TransactionId(applier.Description.Group.Value, at.LogTime, at.Slot.Value);
        ulong layout = applier.Tables.Layouts.Add(entry);
        Table.Add(new PreparedTransaction(id, at.Slot, entry.CommandId, begin.Parts[0].Address, begin.Parts[1..], effects) { Layout = layout });
        return StoredResult.Waiting(at.Slot);
    }

    private StoredResult Prepare(PreparePart part, in LogEntry entry, in Occasion at, ApplyOutputs outputs)
    {
        Table.Tombstones.Learn(part.DecidedBelow);
        if (!new PartRunner(applier, runner, at, part.CommandId, entry.Holder == self).TryRun(part, out TransactionEffects? effects,
            out StoredResult? refusal, outputs))
        {
            // Asked again, it must not reject, and run the delegates of that, once more.
            if (!refusal.AwaitsLevel)
            {
                Table.Tombstones.Add(part.Id);
            }

            return refusal;
        }

        Table.Add(new PreparedTransaction(part.Id, at.Slot, part.CommandId, part.Coordinator, [], effects));
        return StoredResult.Done(at.Slot, effects.Values);
    }

    private bool Finish(FinishPart finish, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // The tombstone also where nothing is prepared: an abort may overtake the request to prepare.
        Table.Tombstones.Learn(finish.DecidedBelow);
        Table.Tombstones.Add(finish.Id);
        if (Table.Find(finish.Id) is not { IsCoordinatedHere: false, Effects: { } effects } transaction)
        {
            return false;
        }

        Table.Remove(transaction);
        if (finish.IsCommitted)
        {
            Commit(effects, applied, outputs);
        }

        return true;
    }

    /// <summary>Nothing here can fail: the group has promised it with its vote.</summary>
    private void Commit(TransactionEffects effects, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        foreach (KeyChange change in effects.Changes)
        {
            Invariant.Require(!Table.IsLocked(change.Key), $"key '{change.Key}' is another transaction's");
            applier.States.Replace(change.Key, change.Machine);

            // Only now, because Replace lets a running snapshot copy the old state first.
            change.Pending?.Log.Redo();
        }

        effects.Output.Commit(applier.Tables, applied);
        outputs.Replies.AddRange(effects.Replies);
    }
}
