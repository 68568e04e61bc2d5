using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What the group's features do around a command. The numbered order decides which refusal a caller gets, so it is part of the log's meaning.
/// </summary>
/// <remarks>
/// The inner pair of methods encloses each run of a handler. The outer pair encloses a command that has come by itself, with its rollback:
/// those rules run other commands, and only one can be under way at a time.
/// </remarks>
internal sealed class CommandRules(AppliedRing applier, HandlerInvoker handler, ErasureGuard erasure)
{
    private readonly MachineType _type = applier.Type;
    private readonly RecordTable _tables = applier.Tables;
    private readonly UniqueGuard? _unique = applier.Type.HasUniqueRules ? new UniqueGuard(applier.Type) : null;
    private readonly IndexLimit _indexLimit = new(applier.Type, applier.States);
    private IndexLimit.Excess? _excessBefore;

    // What rule 4 has replaced, until the command ends.
    private CommandOutcome _beforeClaims;

    /// <summary>The last slot whose handler has itself rejected its command. The group can refuse a command after its handler, too.</summary>
    public Slot RejectedByHandler { get; private set; }

    /// <summary>Whether only rule 4 has refused the command, and rule 7 can make its claims in the same entry.</summary>
    public bool ClaimsInThisLog(StoredResult result) => LacksClaims(result) && LocalClaims.AreUsable(applier);

    /// <summary>What the handler's last run would have come to without rule 4.</summary>
    public CommandOutcome BeforeClaims(in CommandOutcome outcome) => LacksClaims(outcome.Result) ? _beforeClaims : outcome;

    public void BeforeCommand(in LogEntry entry, HeldCommand? held, in SystemContext context)
    {
        // 1. An expired key is forgotten. The key of a timer or a message was looked at before its command left its table.
        if (applier.Expiry is not null && held is null or Waiter)
        {
            ExpiryRunner.Expire(entry.Key, entry.Holder, context);
        }
    }

    /// <returns>Why the handler must not run, or null.</returns>
    public StoredResult? BeforeHandler(ref KeptMachine kept, in LogEntry entry, in HandlerRun run)
    {
        FollowIndexes(handler.At);

        // 2. A missing key gets a machine, unless the command needs the key and there is nothing to erase.
        if (run.IsNewKey && CreateMachine(ref kept, entry, run.Kind) is { } refusal)
        {
            return refusal;
        }

        // Rules 3 and 4 compare the state that the handler leaves with this one.
        _excessBefore = _indexLimit.FindExcess(entry.Key, kept.Machine);
        if (run.Kind != RunKind.Alone)
        {
            return null;
        }

        _unique?.Begin(run.IsNewKey ? null : kept.Machine);
        if (!run.IsNewKey && (_unique is not null || _indexLimit.IsOn))
        {
            run.Rollback.ExpectOverruling(kept.Machine);
        }

        return null;
    }

    /// <summary>Replaces the outcome if a rule refuses the command.</summary>
    /// <returns>What became of the state that the handler has left.</returns>
    public Settlement AfterHandler(ref KeptMachine kept, in LogEntry entry, in HandlerRun run, ref CommandOutcome outcome)
    {
        Slot slot = handler.At.Slot;
        bool isForgotten = handler.IsForgotten;

        // 3. The key must not go past the limit on index entries.
        if (outcome.Result.KeepsChanges && !isForgotten && _indexLimit.Refuse(entry.Key, _excessBefore, kept.Machine, slot) is { } refusal)
        {
            outcome = new CommandOutcome(refusal);
        }

        // 4. A unique value must be claimed before the key has it, so the command is rolled back until rule 7. Steps claim after the last one.
        if (outcome.Result.KeepsChanges && run.Kind == RunKind.Alone
            && _unique?.Gains(entry.Key, isForgotten ? null : kept.Machine, applier.Tables.Level) == true)
        {
            _beforeClaims = outcome;
            outcome = new CommandOutcome(VoteCodec.StartAgain(slot));
        }

        // 5. The state must survive an export and an import. Otherwise it could be neither rolled back nor saved.
        Settlement settlement = Settlement.Done;
        if (run.Rollback.ChecksState && outcome.Result.KeepsChanges && !isForgotten)
        {
            settlement = run.Rollback.Settle(ref kept, run.Log, out Exception? failure);
            if (settlement != Settlement.Done)
            {
                outcome = new CommandOutcome(StoredResult.Failed(slot, failure!));
            }
        }

        // 6. A command that needs a missing key may only erase it, and only a client's command creates an erased key again.
        if (run.IsNewKey && CheckNewKey(entry, outcome.Result) is { } missing)
        {
            outcome = new CommandOutcome(missing);
        }

        return settlement;
    }

    /// <summary>Follows the rollback, if there was one.</summary>
    /// <returns>Whether the run in place counts as the command's run.</returns>
    public bool AfterCommand(in LogEntry entry, HeldCommand? held, UnclaimedRun? unclaimed, in SystemContext context, ref CommandOutcome outcome)
    {
        if (outcome.Result.KeepsChanges)
        {
            if (_unique is { Changes: var changes })
            {
                Invariant.Require(changes.Gained.IsEmpty, $"the key of slot {context.At.Slot} has gained a unique value without a claim");
                applier.NoteLost(changes.Lost);
            }

            return true;
        }

        if (outcome.IsRejectedByHandler)
        {
            RejectedByHandler = context.At.Slot;
            return true;
        }

        // 7. A workflow's cancel moves into the inbox, whatever the group's reason was.
        // Another command that gains a value claims it in this log, or is prepared.
        bool lacksClaims = LacksClaims(outcome.Result);
        bool isTakenOver = held is null or Waiter && WorkflowRefusals.TakesOverCancel(entry, outcome.Result, _tables, applier.Description.Ring);
        _beforeClaims = default;
        if (lacksClaims && (isTakenOver || unclaimed is null))
        {
            // The next run logs.
            handler.DropLog();
        }

        if (isTakenOver)
        {
            outcome = new CommandOutcome(StoredResult.Done(context.At.Slot, default));
        }
        else if (ClaimsInThisLog(outcome.Result) && LocalClaims.TryRun(entry, held, unclaimed, context) is { } claimed)
        {
            outcome = claimed;
            return true;
        }
        else if (lacksClaims)
        {
            outcome = new CommandOutcome(applier.TransactionRunner.PrepareSingle(entry, held, context));
        }

        return !lacksClaims;
    }

    private static bool LacksClaims(StoredResult result) => VoteCodec.Read(result) == Vote.StartAgain;

    private void FollowIndexes(in ApplyContext at)
    {
        string? indexes = at.Header.Indexes is not null && _tables.Level >= FeatureLevels.LimitedIndexes ? at.Header.Indexes : null;
        _indexLimit.Follow(indexes, indexes is null ? null : _tables.Revision.Current, at.Slot);
    }

    /// <returns>Why the key gets none, or null.</returns>
    private StoredResult? CreateMachine(ref KeptMachine kept, in LogEntry entry, RunKind kind)
    {
        Slot slot = handler.At.Slot;
        bool needsKey = _type.Contract.NeedsKey(entry.Method);
        if (needsKey && !erasure.TriesMissing(entry.Key))
        {
            return StoredResult.NotFound(slot);
        }

        if (!_tables.States.TryCreate(out object? machine, out Exception? failure))
        {
            // Logged parts have failed here, even if the command needs its key.
            return needsKey && kind != RunKind.Part ? StoredResult.NotFound(slot) : StoredResult.Failed(slot, failure);
        }

        kept = new KeptMachine(machine);
        return null;
    }

    /// <returns>What the command comes to in place of its result, or null.</returns>
    private StoredResult? CheckNewKey(in LogEntry entry, StoredResult result)
    {
        if (_type.Contract.NeedsKey(entry.Method) && !erasure.KeepOnlyErasure(handler.Context, result, entry.Method))
        {
            handler.DropLog();
            return StoredResult.NotFound(handler.At.Slot);
        }

        bool createsKey = (result.KeepsChanges && !handler.IsForgotten) || LacksClaims(result);
        return createsKey && IsLate(handler.Held) && erasure.WasErased(entry.Key) ? ErasureGuard.LateMessage(handler.At.Slot) : null;
    }

    /// <summary>Whether no client has sent the command now. A timer's own key has a state, but its procedure can reach any key.</summary>
    private bool IsLate(HeldCommand? held) => held is OutboxItem or HeldStep { Procedure: OutboxItem }
        || (held is HeldStep && _tables.Level >= FeatureLevels.ErasureInProcedures);
}
