using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>
/// Replays another build's log on a copy of the state, to see whether it reaches changed code. The log alone does not tell: the commands of
/// timers, messages and lock queues are in the state. Pure, and used once.
/// </summary>
/// <param name="copy">The copy.</param>
/// <param name="start">The slot after which the replay would begin.</param>
/// <param name="scope">How far it may go.</param>
internal sealed class ReplayTrial(AppliedLog copy, Slot start, TrialScope scope)
{
    /// <summary>How much later than a command that crashed its leader another one can have got a slot.</summary>
    private const long InFlightTicks = TimeSpan.TicksPerSecond;

    private readonly RevisionGate _gate = new(copy);
    private readonly List<Revision> _logged = [];
    private readonly Dictionary<MachineType, ChangedCode> _changes = [];

    // One for each ring, from the first changed slot on.
    private Dictionary<AppliedRing, TransactionAudit>? _audits;
    private string? _firstChange;
    private Slot _soleChange;
    private long _changedAt;

    /// <param name="log">All decided batches after the copy's slot.</param>
    public ReplayVerdict Run(IReadOnlyList<EntryBatch> log)
    {
        Invariant.Require(copy.Applied <= start && start < log[^1].Last, $"a trial from slot {start}, on the state of slot {copy.Applied}");
        LookAhead(log);
        var verdict = new ReplayVerdict(_gate.Own!.Id);
        try
        {
            foreach (EntryBatch batch in _gate.Sets.Shorten(log, through: start))
            {
                Apply(batch);
            }
        }
        catch (OperationCanceledException) when (_firstChange is not null && !scope.IsAccepted)
        {
            return verdict with { FirstChange = _firstChange };
        }
        catch (GroupHaltedException halt)
        {
            return verdict with { FirstChange = _firstChange ?? $"slot {halt.Slot}", Refusal = $"A dry run has failed. {halt.Message.TrimEnd('.')}" };
        }

        return verdict with
        {
            IsComplete = true,
            FirstChange = _firstChange,
            SoleChange = _soleChange,
            Refusal = _audits?.Values.Select(audit => audit.FindTorn()).FirstOrDefault(name => name is not null) is { } torn
                ? $"It could leave {torn} applied in only some of its partitions"
                : null,
        };
    }

    private static SystemCommand? MessageOf(in LogEntry entry) =>
        entry is { Kind: LogEntryKind.Leader } or { Kind: LogEntryKind.Command, Method: TransactionPart.Tag, Stamp: not { IsClaim: true } }
            ? SystemCommands.Decode(entry.Arguments.Span)
            : null;

    private void LookAhead(IReadOnlyList<EntryBatch> log)
    {
        Compare(copy.Own.Tables.Revision.Current);
        foreach (EntryBatch batch in log)
        {
            Compare(_gate.Take(batch)?.To);
            if (BatchCodec.SkippedSlot(batch) is { } skipped)
            {
                copy.Skipped.Learn(skipped, batch, copy.Applied);
            }
        }

        _gate.Assume(log[^1].Last + 1, new RevisionChange(RevisionChangeKind.Replay, start, _gate.Own!));
    }

    private void Compare(Revision? logged) => _logged.AddRange(logged is null ? [] : [logged]);

    private ChangedCode ChangesOf(AppliedRing ring) => _changes.GetValueOrDefault(ring.Type) ?? (_changes[ring.Type] = new(ring.Type, _logged));

    private void Apply(EntryBatch batch)
    {
        EntryBatch replayed = _gate.Admits(batch) ? _gate.Pass(batch) : throw new GroupHaltedException(batch.First, "it needs another build.");
        if (SetPiece.IsWork(batch) && batch.First > start)
        {
            LogBatch before = BatchCodec.DecodeDecided(batch, []);
            LogBatch after = BatchCodec.DecodeDecided(replayed, []);
            if (copy.Rings.Of(batch) is { IsAway: true } away && !_gate.IsVoid(batch.First))
            {
                throw new GroupHaltedException(batch.First, $"it has commands of {away.Contract.Name}, which needs another build.");
            }

            copy.BeforeEntry = slot =>
            {
                int index = (int)(slot.Value - batch.First.Value);
                Inspect(batch, slot, before.Entries[index], after.Entries[index]);
            };
        }

        copy.Apply(replayed, [], new ApplyOutputs());
        _gate.Follow();
        if (copy.StalledReason is not null || copy.Skipped.Overdue is not null)
        {
            throw new GroupHaltedException(copy.Applied + 1, copy.StalledReason ?? "the snapshot holds a command that was skipped.");
        }
    }

    private void Inspect(EntryBatch batch, Slot slot, LogEntry logged, LogEntry replayed)
    {
        if (copy.Skipped.Contains(slot) || _gate.IsVoid(slot))
        {
            return;
        }

        SystemCommand? message = MessageOf(logged);
        AppliedRing ring = copy.Rings.Of(batch);
        bool isChanged = IsChanged(ring, logged, message, replayed);
        if (FindDroppedPart(ring, logged, message) is { } dropped)
        {
            throw new GroupHaltedException(slot, $"it has commands of {dropped.Contract.Name}, which needs another build.");
        }

        if (slot == scope.Quarantined && !isChanged)
        {
            throw new GroupHaltedException(slot, $"{Describe(logged)} crashes the process, and is the same in this build.");
        }

        if (isChanged && !scope.IsAccepted && !(scope.IsHotfix && slot == scope.Quarantined))
        {
            // The verdict is clear, and what follows may crash the process.
            _firstChange ??= $"slot {slot}, {Describe(logged)}";
            throw new OperationCanceledException();
        }

        if (isChanged && _audits is null)
        {
            _firstChange = $"slot {slot}, {Describe(logged)}";
            _soleChange = slot;
            _changedAt = copy.LogTime;
            _audits = copy.Rings.All.ToDictionary(each => each, each => BeginAudit(each, slot));
        }
        else if (isChanged || (SlotText.RunsHandlers(logged) && copy.LogTime - _changedAt > InFlightTicks))
        {
            _soleChange = Slot.None;
        }

        if (message is not null && _audits is not null)
        {
            TransactionAudit audit = _audits.GetValueOrDefault(ring) ?? (_audits[ring] = BeginAudit(ring, slot));
            audit.Note(message, logged.CommandId, slot, Describe(logged));
        }

        string Describe(LogEntry entry) => SlotText.Describe(batch, entry, copy.Own);
    }

    private static TransactionAudit BeginAudit(AppliedRing ring, Slot slot)
    {
        var audit = new TransactionAudit(ring.Transactions, slot);
        foreach (Waiter waiter in ring.Transactions.Waiters)
        {
            LogEntry command = waiter.ToCommand(ring.Description.Group, slot, default);
            audit.Note(waiter.Message, waiter.CommandId, waiter.Slot, SlotText.Describe(command, ring));
        }

        return audit;
    }

    private bool IsChanged(AppliedRing ring, LogEntry logged, SystemCommand? message, LogEntry replayed) => logged.Kind switch
    {
        // Its states are in the layout of the build that logged it.
        LogEntryKind.Restore => true,

        // The replay would leave that switch's migration out.
        LogEntryKind.Revision => RevisionChange.Decode(logged.Arguments.Span).Kind != RevisionChangeKind.Extend
            && copy.Rings.All.Any(each => ChangesOf(each).IsAll),

        // The replay drops what it cannot convert.
        LogEntryKind.Command when replayed.Kind != logged.Kind => true,
        _ when message is Delivery delivery && delivery.OwnSteps.Length != MessageOf(replayed)!.OwnSteps.Length => true,
        _ => SlotText.RunsHandlers(logged) && (ChangesOf(ring).IsAll || !MethodsOf(ring, logged, message).All(ChangesOf(ring).Keeps)
            || ReachesChangedPart(ring, logged, message)),
    };

    /// <summary>One entry runs all parts of a transaction that are in this log.</summary>
    private bool ReachesChangedPart(AppliedRing ring, LogEntry entry, SystemCommand? message) =>
        ((HeldBy(ring, entry, message) as Waiter)?.Message ?? message) is BeginTransaction begin
        && begin.Parts.Skip(1).Any(part => copy.Rings.IsShared && HasChanged(copy.Rings.OfRing(part.Address.Ring)));

    /// <summary>A part that has run in this entry would now wait for a ring that is dormant.</summary>
    private AppliedRing? FindDroppedPart(AppliedRing ring, LogEntry entry, SystemCommand? message) =>
        ((HeldBy(ring, entry, message) as Waiter)?.Message ?? message) is BeginTransaction begin
            ? copy.Rings.Hosted.FirstOrDefault(other => other.IsAway && begin.Parts.Any(part => part.Address.Ring == other.Description.Ring))
            : null;

    private bool HasChanged(AppliedRing? ring) => ring is not null && ChangesOf(ring).IsAny;

    private static HeldCommand? HeldBy(AppliedRing ring, LogEntry entry, SystemCommand? message) => entry.Kind switch
    {
        LogEntryKind.FireTimer => ring.Timers.Find(entry.Timer),
        LogEntryKind.Receive => ring.Outbox.Peek(entry.Key),
        _ => message is ResumeWaiter resume ? ring.Transactions.FindWaiter(new Slot(resume.Slot)) : null,
    };

    private static IEnumerable<uint> MethodsOf(AppliedRing ring, LogEntry entry, SystemCommand? message)
    {
        HeldCommand? held = HeldBy(ring, entry, message);
        IEnumerable<uint> methods = held switch
        {
            Waiter { Message: { } waiting } => waiting.OwnSteps.Select(step => step.Method),
            not null => [held.Method],
            null when entry is { Kind: LogEntryKind.Command, Method: not TransactionPart.Tag } => [entry.Method],
            null when message is Delivery delivery => LocalDeliveries.MethodsOf(delivery, ring),
            null => message?.OwnSteps.Select(step => step.Method) ?? [],
        };

        // A key that has expired runs its last command in the same slot.
        IEnumerable<string> keys = ((held as Waiter)?.Message ?? message)?.OwnSteps.Select(step => step.Key) ?? [];
        bool mayExpire = ring.Expiry is { } expiry && ring.Tables.Level >= FeatureLevels.PromptExpiry
            && keys.Append(held?.Key ?? entry.Key).Any(key => expiry.HasDueTimer(key, ring.LogTime));
        return mayExpire ? methods.Append(ring.Expiry!.Method) : methods;
    }
}

/// <param name="Quarantined">A slot that has crashed the previous build on some member, or none.</param>
/// <param name="IsHotfix">Whether it has done so here, so that changed code may run it.</param>
/// <param name="IsAccepted">Whether an operator lets changed code run every slot.</param>
internal readonly record struct TrialScope(Slot Quarantined, bool IsHotfix, bool IsAccepted);
