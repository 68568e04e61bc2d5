using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What entries about transactions do to the replicated state: both sides of two-phase commit, and the queue behind the locks. Any of them may be decided twice or late, proposed by a leader that is
/// gone; one that finds nothing to do does nothing. Called by the <see cref="AppliedRing"/>.
/// </summary>
/// <remarks>An abort leaves nothing at the coordinator: what it does not know counts as aborted (Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System", 1986).</remarks>
internal sealed class TransactionRunner(AppliedRing applier, CommandRunner runner)
{
    private readonly PartSteps _parts = new(applier, runner);

    private TransactionTable Table => applier.Transactions;

    /// <summary>Puts a command whose keys are locked into the lock queue, or back at its <paramref name="former"/> place.</summary>
    public StoredResult Enqueue(in LogEntry entry, in ApplyContext at, Waiter? former = null) =>
        Table.TryAdd(former ?? new Waiter(at.Slot, at.LogTime, entry.CommandId, entry.Key, entry.Method, entry.Arguments.ToArray()))
            ? StoredResult.Waiting(at.Slot)
            : StoredResult.Aborted(at.Slot, $"a transaction holds its key, and the queue of group {applier.Description.Group} is full");

    /// <summary>Applies a message about a transaction, and returns what its sender gets.</summary>
    public StoredResult Run(TransactionMessage message, in LogEntry entry, in SystemContext context)
    {
        if (message is not BeginTransaction { Plan: GatheredVotes votes } begin)
        {
            return Dispatch(message, entry, context);
        }

        // A participant that was told "abandoned" has dropped its part, so the transaction starts over. In the queue, Abandon sees to that.
        bool isAbandoned = context.Waiter is null && Table.HasSeen(votes.Attempt);
        StoredResult result = isAbandoned ? DispatchWithoutPlan(begin, entry, context) : Dispatch(begin, entry, context);
        bool isQueued = result.Status == CallStatus.Waiting && Table.FindWaiter(context.At.Slot) is not null;
        if (Table.Find(votes.Attempt) is null && (isAbandoned || !isQueued) && applier.Holds(entry.Holder))
        {
            context.Outputs.UnusedVotes.Add(begin);
        }

        return result;
    }

    private StoredResult DispatchWithoutPlan(BeginTransaction begin, in LogEntry entry, in SystemContext context) =>
        Dispatch(begin with { Plan = null }, entry with { Arguments = CommitPlan.Strip(entry.Arguments.Span).ToArray() }, context);

    private StoredResult Dispatch(TransactionMessage message, in LogEntry entry, in SystemContext context)
    {
        (_, ApplyContext at, Waiter? waiter, List<AppliedCommand> applied, ApplyOutputs outputs) = context;
        switch (message)
        {
            case FinishPart finish:
                Finish(finish, applied, outputs);
                return StoredResult.Done(at.Slot, default);
            case AbandonTransaction abandon:
                return StoredResult.Done(at.Slot, new[] { (byte)Abandon(abandon.Id, entry.Holder, outputs) });
            case PreparePart part when part.Id.Coordinator == applier.Description.Group.Value:
                return StoredResult.Aborted(at.Slot, "two of its parts belong to one group");
            case PreparePart part when Table.HasSeen(part.Id):
                return Table.Find(part.Id) is { Id.IsAttempt: false } prepared
                    ? VoteFor(prepared.Effects, at.Slot) with { ValueLayout = prepared.Layout }
                    : StoredResult.Aborted(at.Slot, "it is over");
            case BeginTransaction when waiter?.IsOverdue(at.LogTime) == true:
                return StoredResult.Aborted(at.Slot, "it has waited too long for keys that other transactions hold");
            case PreparePart { Id.IsAttempt: true } when Table.Blocks(message):
                return new BusyVote(applier.Description.Group.Value, IsHot: false).ToResult(at.Slot);
            case BeginTransaction or PreparePart when waiter is null && Table.Blocks(message):
                return Enqueue(entry, at);
            case BeginTransaction { Plan: SingleEntry } begin:
                return SingleEntryCommits.TryRun(begin, entry, context) ?? DispatchWithoutPlan(begin, entry, context);
            case BeginTransaction { Parts.Length: 1 } begin when applier.Type.HasUniqueRules && LocalClaims.AreUsable(applier):
                return SingleEntryCommits.TryRun(begin, entry, context) ?? Begin(begin, entry, at, applied, outputs);
            case BeginTransaction { Parts.Length: > 1 } or PreparePart when Table.IsFull:
                return StoredResult.Aborted(at.Slot, $"group {applier.Description.Group} has as many prepared transactions as it may");
            case BeginTransaction begin:
                return Begin(begin, entry, at, applied, outputs);
            case PreparePart part:
                return Prepare(part, entry, at, applied, outputs);
            default:
                throw new GroupHaltedException(at.Slot, $"a command holds a message of kind {message.Kind}. Start this node with the build that the other members run.");
        }
    }

    /// <summary>What a command comes to that an operator has skipped. A part of a transaction stays refused: each new leader of its coordinator asks for it again, and it would end processes again.</summary>
    public CommandOutcome Skip(in LogEntry entry, Slot slot)
    {
        if (entry.Method == TransactionPart.Tag && SystemCommands.DecodeDecided(entry, slot) is PreparePart part)
        {
            Table.Tombstones.Add(part.Id);
            applier.Skipped.Parts.Add(slot, part);
        }

        return applier.Skipped.Outcome(slot);
    }

    /// <summary>Applies what a leader has proposed by itself, unless that has a command run.</summary>
    /// <returns>Whether it has changed anything.</returns>
    public bool Apply(TransactionMessage message, in SystemContext context)
    {
        (_, ApplyContext at, _, List<AppliedCommand> applied, ApplyOutputs outputs) = context;
        Slot slot = at.Slot;
        switch (message)
        {
            case DecideTransaction decision when Table.Find(decision.Id) is { Local: not null } local:
                Table.Remove(local);
                LocalCommits.Decide(local, decision.Result, context);
                return true;
            case DecideTransaction decision when Table.Find(decision.Id) is { IsCoordinatedHere: true, Effects: { } effects } transaction:
                Table.Remove(transaction);
                if (decision.Result.Status == CallStatus.Done)
                {
                    Commit(effects, applied, outputs);
                    Table.Add(transaction with { Effects = null, LastAgent = null });
                }
                else
                {
                    Abort(effects);
                }

                // A failure keeps the slot at which its handler threw.
                StoredResult result = decision.Result with { Slot = decision.Result.Status == CallStatus.Failed ? decision.Result.Slot : slot.Value };
                result.ValueLayout = result.ValueLayout == LayoutTable.Lost ? LayoutTable.Lost : transaction.Layout;
                if (applier.Sessions.EndWait(transaction.CommandId, result) is { } kept)
                {
                    applied.Add(new AppliedCommand(transaction.CommandId, Admission.Known, kept));
                }

                return true;
            case RestartTransaction restart when Table.Find(restart.Id) is { LastAgent: not null } delegated:
                Table.Remove(delegated);
                Table.Add(delegated with { Id = restart.Id with { Time = applier.LogTime, Slot = slot.Value }, Slot = slot, LastAgent = null });
                return true;
            case ForgetTransaction forget:
                return Forget(forget.Id);
            case ForgetAll all:
                return all.Ids.Sum(id => Forget(id) ? 1 : 0) > 0;
            case FinishPart finish:
                return Finish(finish, applied, outputs);
            default:
                return false;
        }
    }

    /// <summary>Runs a command beside the one of its slot, as a transaction of its own. Its key must not be locked.</summary>
    /// <returns>Whether it has succeeded. Otherwise it has left no trace.</returns>
    public bool TryRunAlone(TransactionStep step, int stepNumber, CommandId id, Holder holder, in SystemContext context)
    {
        var address = new GroupAddress(applier.Description.Ring, applier.Contract.Name, step.Key);
        var alone = new BeginTransaction([new TransactionPart(address, [step])]);
        if (!_parts.TryRun(alone, context.At, id, applier.Holds(holder), out PreparedWrites? effects, out _, context.Outputs, stepNumber))
        {
            return false;
        }

        Commit(effects, context.Applied, context.Outputs);
        return true;
    }

    /// <summary>Prepares a command whose run in place was rolled back, because it gains a unique value.</summary>
    public StoredResult PrepareSingle(in LogEntry entry, HeldCommand? held, in SystemContext context)
    {
        (StoredResult result, PreparedWrites? effects) = _parts.RunSingle(entry, held, context.At, context.Outputs);
        return effects is null ? result : LocalCommits.Prepare(entry, result, effects, context.At, applier);
    }

    /// <summary>Nothing here can fail: the group has promised it with its vote.</summary>
    public void Commit(PreparedWrites effects, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        applier.NoteLost(applier.Tables.UniqueChangesOf(effects).Lost);
        foreach (KeyChange change in effects.Changes)
        {
            Invariant.Require(!Table.IsLocked(change.Key), $"key '{change.Key}' is another transaction's");
            applier.States.Replace(change.Key, change.Machine);
            if (change.Machine is not null)
            {
                runner.Erasure.NoteCreated(change.Key);
            }

            // Only now, because Replace lets a running snapshot copy the old state first.
            change.Pending?.Log.Redo();
        }

        effects.Output.Commit(applier.Tables, applied);
        outputs.Replies.AddRange(effects.Replies.AsSpan());
        outputs.Logs.AddRange(effects.Logs.AsSpan());
    }

    /// <summary>Some of the values that a dropped part would have gained may be claimed.</summary>
    public void Abort(PreparedWrites effects) => applier.NoteLost(applier.Tables.UniqueChangesOf(effects).Gained);

    private bool Gains(PreparedWrites effects) => !applier.Tables.UniqueChangesOf(effects).Gained.IsEmpty;

    private StoredResult VoteFor(PreparedWrites? effects, Slot slot)
    {
        ReadOnlyMemory<byte> values = effects?.Values ?? default;
        return effects is not null && Gains(effects) ? VoteCodec.YesIfClaimed(slot, values) : StoredResult.Done(slot, values);
    }

    private StoredResult Begin(BeginTransaction begin, in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        if (!_parts.TryRun(begin, at, entry.CommandId, applier.Holds(entry.Holder), out PreparedWrites? effects,
            out StoredResult? refusal, outputs))
        {
            return refusal;
        }

        bool gains = Gains(effects);
        if (begin.Parts.Length == 1 && gains)
        {
            return LocalCommits.Prepare(entry, StoredResult.Done(at.Slot, effects.Values), effects with { Values = default }, at, applier);
        }

        if (gains && applier.Tables.Level < FeatureLevels.UniqueRules)
        {
            return UniqueResults.TooEarly(at.Slot);
        }

        if (begin.Parts.Length == 1)
        {
            Commit(effects, applied, outputs);
            return StoredResult.Done(at.Slot, effects.Values);
        }

        // Values are claimed between the last vote and the decision, and only the ordered path has a moment there.
        if (begin.Plan is GatheredVotes { Result: var others } votes && (!gains || others.Status != CallStatus.Done))
        {
            if (others.Status != CallStatus.Done)
            {
                return others with { Slot = at.Slot.Value };
            }

            Commit(effects, applied, outputs);
            Table.Add(new PreparedTransaction(votes.Attempt, at.Slot, entry.CommandId, begin.Parts[0].Address, begin.Parts[1..], Effects: null));
            return StoredResult.Done(at.Slot, begin.WantsValues ? (byte[])[.. effects.Values.Span, .. others.Value.Span] : []);
        }

        var id = new TransactionId(applier.Description.Group.Value, at.LogTime, at.Slot.Value);
        Table.Add(new PreparedTransaction(id, at.Slot, entry.CommandId, begin.Parts[0].Address, begin.Parts[1..], effects)
        {
            Layout = applier.Tables.Layouts.Add(entry),
            LastAgent = gains ? null : begin.Plan as Delegation,
        });
        return StoredResult.Waiting(at.Slot);
    }

    private StoredResult Prepare(PreparePart part, in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        Table.Tombstones.Learn(part.DecidedBelow);
        if (!_parts.TryRun(part, at, part.CommandId, applier.Holds(entry.Holder), out PreparedWrites? effects,
            out StoredResult? refusal, outputs))
        {
            // Asked again, it must not reject, and run the delegates of that, once more.
            if (!refusal.AwaitsLevel)
            {
                Table.Tombstones.Add(part.Id);
            }

            return refusal;
        }

        if (Gains(effects) && applier.Tables.Level < FeatureLevels.UniqueRules)
        {
            return UniqueResults.TooEarly(at.Slot);
        }

        if (Gains(effects) && (part.RunsLast || part.Id.IsAttempt))
        {
            // It leaves no tombstone, so that the coordinator hears that it never ran, and restarts in order.
            return VoteCodec.StartAgain(at.Slot);
        }

        if (part.RunsLast)
        {
            // What stays until Finish holds no lock. It only tells a coordinator that asks again of the commit and its values.
            Commit(effects, applied, outputs);
            effects = new PreparedWrites([], CommandOutput.None) { Values = effects.Values };
        }

        Table.Add(new PreparedTransaction(part.Id, at.Slot, part.CommandId, part.Coordinator, [], effects));
        return VoteFor(effects, at.Slot);
    }

    /// <summary>Makes sure that this group never commits a transaction, unless it has.</summary>
    private Fate Abandon(TransactionId id, Holder holder, ApplyOutputs outputs)
    {
        // A caller may have named one group twice, and the coordinator's undecided record is no commit.
        if (Table.Find(id) is { Effects: null or { Changes.IsEmpty: true } })
        {
            return Fate.Committed;
        }

        if (!id.IsAttempt)
        {
            bool wasOver = Table.Tombstones.Contains(id);
            Table.Tombstones.Add(id);
            return wasOver ? Fate.Aborted : Fate.NeverRan;
        }

        if (Table.Waiters.FirstOrDefault(waiter => waiter.Attempt == id) is { } was)
        {
            Table.Remove(was);
            bool fits = Table.TryAdd(new(was.Slot, was.Since, was.CommandId, was.Key, was.Method, CommitPlan.Strip(was.Arguments.Span).ToArray()));
            Invariant.Require(fits, $"the waiter of slot {was.Slot} has lost its place with its votes");
            outputs.UnusedVotes.AddRange(applier.Holds(holder) ? [(BeginTransaction)was.Message!] : []);
        }
        else
        {
            // Older attempts start over too, which is always safe, and leaves nothing to clean up.
            Table.Tombstones.Learn(id with { Slot = id.Slot + 1 });
        }

        return Fate.Aborted;
    }

    private bool Forget(TransactionId id)
    {
        if (Table.Find(id) is not { Effects: null } committed)
        {
            return false;
        }

        Table.Remove(committed);
        return true;
    }

    private bool Finish(FinishPart finish, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        // The tombstone also where nothing is prepared: an abort may overtake the request to prepare.
        Table.Tombstones.Learn(finish.DecidedBelow);
        Table.Tombstones.Add(finish.Id);
        if (Table.Find(finish.Id) is not { IsDecidedHere: false, Effects: { } effects } transaction)
        {
            return false;
        }

        Table.Remove(transaction);
        if (finish.IsCommitted)
        {
            Commit(effects, applied, outputs);
        }
        else
        {
            Abort(effects);
        }

        return true;
    }
}
