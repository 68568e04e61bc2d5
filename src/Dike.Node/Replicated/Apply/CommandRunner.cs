using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Dike.Paxos;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>What a command came to on this replica: the replicated part, and the delegates that only the holder of the request may run.</summary>
/// <param name="Result">The replicated part.</param>
/// <param name="Tail">The reply's tail, or null.</param>
/// <param name="Computation">Computes the value of a <c>From</c>, or null.</param>
internal readonly record struct CommandOutcome(StoredResult Result, ReplyTail? Tail, ReplyComputation? Computation)
{
    /// <summary>None of a command that was rejected or failed: it leaves no trace.</summary>
    public CommandOutput Output { get; init; } = CommandOutput.None;
}

/// <summary>
/// Runs one handler against one key so that it either takes effect whole or leaves no trace, alike on every replica. Called by the <see cref="Applier"/>
/// for each command that is to be executed, and for queries, which must not change anything.
/// </summary>
/// <remarks>
/// A handler may throw or reject after it has changed its fields. That is undone in the cheapest way that the types of the state or a proof allow, see <see cref="UndoKind"/>;
/// a guarded command rejects before that. A key without a state has none to restore: its new machine is dropped. A command fails as well if the state that it leaves cannot be
/// exported: that state could be neither undone nor saved, so every later command on the key would fail, and the group would never have a snapshot again.
/// So does one that leaves in two places what can change, see <see cref="SharedObjects"/>.
/// </remarks>
#pragma warning disable CA1001 // The scratch lives as long as the group; disposing it would only give two small objects back to a pool.
internal sealed class CommandRunner
#pragma warning restore CA1001
{
    private readonly GroupDescription _description;
    private readonly MachineType _type;
    private readonly StateTable _states;
    private readonly TimerTable _timers;
    private readonly IHandlerNotes? _notes;
    private readonly MachineCallScratch _scratch;
    private readonly ResultValues _values = new();
    private readonly UndoPoints _undo;
    private readonly TrackedState? _tracked;
    private readonly UniqueGuard? _unique;
    private readonly IndexLimit _indexLimit;

    // Keys too large to rehearse. With state collections, only the rehearsal would export them, again and again.
    private readonly HashSet<string> _unrehearsed = [];

    // The first slot of each level at which a command has asked for its context. A rollback must run that command under the same rules.
    private readonly List<(Slot First, int Level)> _levels = [];

    // What the context of the command being run is made from; one delegate for all commands, because few handlers ask for it.
    private readonly Func<CommandContext> _makeContext;
    private string _key = "";
    private CommandId _commandId;
    private Occasion _at;
    private HeldCommand? _held;
    private RunHandover? _handover;

    // Those of the handler's last run. A rehearsal comes before the run that counts, and a rollback does not set them.
    private List<HandlerLine>? _lines;

    // A slot runs one command in place. The expiry of its key may have run on a copy before it.
    private Slot _lastRun;

    // The last slot that ran in a SubclassScope.
    private Slot _refusedThrough;

    public CommandRunner(GroupDescription description, MachineType type, StateTable states, SessionTable sessions, TimerTable timers, IHandlerNotes? notes)
    {
        _notes = notes;
        _description = description;
        _type = type;
        _states = states;
        _timers = timers;
        _makeContext = MakeContext;
        _scratch = new MachineCallScratch(type.Contract.HasPackables) { RefusesErasure = RefusesErasure, OwnSettings = () => OwnSettings() };
        _undo = states.Points = new UndoPoints(type, notes);
        _tracked = type.HasStateCollections ? new TrackedState(type) : null;
        _unique = type.HasUniqueRules ? new UniqueGuard(type) : null;
        _indexLimit = new IndexLimit(type, states);
        Tickets = new GroupTickets(sessions, type.Contract, () => _undo.NoteFinding(_at.Slot));
    }

    public GroupTickets Tickets { get; }

    public MachineType Type => _type;

    public required ErasureGuard Erasure { get; init; }

    /// <summary>The unique values that the last <see cref="Run"/> has taken from its key, if it has kept its changes.</summary>
    public ImmutableArray<UniqueValue> LostValues => _unique?.Changes.Lost ?? [];

    /// <summary>The group's logged level.</summary>
    public Func<int> Level { get; init; } = static () => 0;

    /// <summary>The group's logged revision, or null.</summary>
    public Func<Revision?> Revision { get; init; } = static () => null;

    /// <inheritdoc cref="CommandContext.HasPendingWork"/>
    public Func<string, bool>? HasPendingWork { get; init; }

    /// <inheritdoc cref="QueryContext.FindHeldOutcomes"/>
    public Func<string, HeldOutcome[]>? FindHeldOutcomes { init => _scratch.FindHeldOutcomes = value; }

    /// <inheritdoc cref="Applier.OwnSettings"/>
    public Func<string?> OwnSettings { get; init; } = static () => null;

    /// <summary>Takes what the command or query that has just run has logged, or null.</summary>
    public HandlerLog? TakeLog(uint method, string key, Slot slot)
    {
        if (_lines is not { } lines)
        {
            return null;
        }

        _lines = null;
        return new HandlerLog(_type.Contract, method, key, slot, lines);
    }

    /// <summary>The next commands are of this stretch.</summary>
    public void Enter(in BatchStretch stretch) => _undo.Enter(stretch, _timers.BytesEverSet);

    /// <inheritdoc cref="UndoPoints.Leave"/>
    public void Leave() => _undo.Leave();

    /// <summary>Applies one command: of its own entry, or one that was <paramref name="held"/>.</summary>
    /// <exception cref="GroupHaltedException">What happened is not a result of the command but of this process or build: other replicas may have applied it.</exception>
    public CommandOutcome Run(in LogEntry entry, HeldCommand? held, in Occasion at)
    {
        Invariant.Require(at.Slot > _lastRun && at.Slot >= _at.Slot, $"slot {at.Slot} after {_at.Slot}");
        _lastRun = at.Slot;
        UndoKind way = Begin(entry, at, held);
        try
        {
            RunCache? runs = _states.Live.Runs;
            _handover = runs is null ? null : HandOver(runs.Remove(entry.Key), entry.Method);
            ref KeptMachine existing = ref _states.At(entry.Key);
            _unique?.Begin(entry.Key, Unsafe.IsNullRef(ref existing) ? null : existing.Machine);
            CommandOutcome outcome = Unsafe.IsNullRef(ref existing) ? RunOnNew(entry)
                : _tracked is not null ? RunTracked(ref existing, entry, _tracked)
                : RunOnExisting(ref existing, entry, held, way);
            if (outcome.Result.KeepsChanges && !Unsafe.IsNullRef(ref existing) && !IsForgotten())
            {
                _states.NoteChange(ref existing, entry.Arguments.Length);
            }

            if (_handover?.Left is { } run && outcome.Result.KeepsChanges && !IsForgotten())
            {
                runs!.Offer(entry.Key, run, at.LogTime);
            }

            if (VoteCodec.Read(outcome.Result) == Vote.StartAgain)
            {
                // It runs again at once, and that run logs.
                _lines = null;
            }

            return outcome.Result.KeepsChanges && _scratch.ContextIfUsed is not null ? outcome with { Output = TakeOutput() } : outcome;
        }
        catch (Exception exception) when (HandlerFailure.IsOfTheProcess(exception) && exception is not GroupHaltedException)
        {
            throw OfTheProcess(exception, entry);
        }
        finally
        {
            _handover = null;
            _unique?.End();
            _tracked?.Log.Clear();
            End();
        }
    }

    /// <summary>Makes the machine that a transaction runs on. It shares the original's state collections, so its log must be undone.</summary>
    public bool TryCopy(object? original, [NotNullWhen(true)] out object? copy, [NotNullWhen(false)] out Exception? failure) =>
        original is null || _tracked is null ? _states.TryCopy(original, out copy, out failure) : _tracked.TryFork(original, out copy, out failure);

    /// <summary>Runs a command of a transaction on a machine that no key has. Nothing is undone, and what it wants done besides is left in its context.</summary>
    /// <remarks>A failure of the process is left to the caller, which may meet the same while it copies the machine.</remarks>
    public CommandOutcome RunOnCopy(
        ref object machine, in LogEntry entry, HeldCommand? held, in Occasion at, ChangeLog? log, out CommandContext? context)
    {
        Invariant.Require(at.Slot >= _at.Slot, $"slot {at.Slot} after {_at.Slot}");
        Begin(entry, at, held);
        try
        {
            var kept = new KeptMachine(machine);
            CommandOutcome outcome = RunRehearsed(ref kept, entry, _type.Contract.Undo, out _, log);
            (machine, context) = (kept.Machine, _scratch.ContextIfUsed);
            return outcome;
        }
        finally
        {
            End();
        }
    }

    /// <summary>Runs one query against the key's machine, or against a fresh one that is not kept.</summary>
    /// <remarks>
    /// A failure of the process halts a replica only because what it stored could differ from the others. A query stores nothing, so nothing can differ,
    /// and the caller gets the failure as its answer. Halting here would let one caller's argument (the length of an array to allocate, say) take down one
    /// replica after another, as the client asks them in turn.
    /// </remarks>
    public StoredResult Query(Call call, string key, Slot applied, long utcTicks, bool isExpired = false)
    {
        _scratch.Prepare(null);
        _scratch.Query = (key, _description.Partition, utcTicks);
        _notes?.Enter(new HandlerCall(_description, _type.Contract, call.Method, key, applied));
        try
        {
            object? machine = isExpired ? null : _states.Find(key, caches: call.Scan is null or { Keys: not null });
            if (machine is null && _type.Contract.NeedsKey(call.Method))
            {
                return StoredResult.NotFound(applied);
            }

            return machine is null && !_states.TryCreate(out machine, out Exception? failure)
                ? StoredResult.Failed(applied, failure)
                : AnswerOfQuery(Invoke(machine, call.Method, call.Arguments.Span, applied, default), applied);
        }
        catch (Exception exception) when (HandlerFailure.IsOfTheProcess(exception))
        {
            return StoredResult.Failed(applied, exception is GroupHaltedException { InnerException: { } cause } ? cause : exception);
        }
        finally
        {
            _notes?.Leave();
        }
    }

    /// <inheritdoc cref="UndoPoints.Pass"/>
    public void Pass(Slot slot) => _undo.Pass(slot);

    /// <inheritdoc cref="UndoPoints.ReleaseLog"/>
    public void ReleaseLog() => _undo.ReleaseLog();

    private static StoredResult AnswerOfQuery(CommandOutcome outcome, Slot applied) =>
        outcome.Tail is { IsDeferred: true } or { From: not null } or { Then.Length: > 0 }
            ? StoredResult.Failed(applied, new NotSupportedException("A query returns a value or a rejection. Defer, From and Then need a command."))
            : outcome.Result;

    /// <summary>Whether the group has refused what the handler itself has accepted and written.</summary>
    private static bool IsOverruled(StoredResult result) => VoteCodec.Read(result) == Vote.StartAgain || IndexLimit.IsRefusal(result);

    /// <returns>How the command is undone.</returns>
    private UndoKind Begin(in LogEntry entry, in Occasion at, HeldCommand? held)
    {
        if (!_type.TryFindCommand(entry.Method, out UndoKind way))
        {
            throw new GroupHaltedException(
                at.Slot,
                $"this build of {_type.Contract.Name} has no command with the number {entry.Method:x8}. "
                + "Start this node with the build that the other members run.");
        }

        if (_type.MaxLevel is { } most && Level() > most)
        {
            throw new GroupHaltedException(
                at.Slot, $"An earlier Dike has compiled the workflow {_type.Contract.Name}, for feature levels up to {most}. Recompile its project.");
        }

        string? indexes = at.Header.Indexes is not null && Level() >= FeatureLevels.LimitedIndexes ? at.Header.Indexes : null;
        _indexLimit.Follow(indexes, indexes is null ? null : Revision(), at.Slot);
        Invariant.Require(_lines is null, $"lines of an earlier handler at slot {at.Slot}");
        (_key, _commandId, _at, _held) = (entry.Key, entry.CommandId, at, held);
        _scratch.Prepare(_makeContext);
        _notes?.Enter(new HandlerCall(_description, _type.Contract, entry.Method, entry.Key, at.Slot));
        if (!_states.KeepsRecords)
        {
            EnterSubclassRule();
        }

        return way;
    }

    private void EnterSubclassRule()
    {
        if (_type.Subclasses == SubclassRule.Open)
        {
            _type.Subclasses = SubclassRule.Succeed;
        }
        else if (_type.Subclasses is SubclassRule.Fail or SubclassRule.Unknown)
        {
            _refusedThrough = _at.Slot;
            SubclassScope.Enter();
        }
    }

    private void End()
    {
        _notes?.Leave();
        if (_refusedThrough == _at.Slot && SubclassScope.Leave() && _type.Subclasses == SubclassRule.Unknown)
        {
            throw new GroupHaltedException(
                _at.Slot,
                "the command stores or returns a subclass, which failed in Dike 0.1 and succeeds since 0.2, and this node has lost its record of "
                + $"the release that logged it. Set Dike:StateMachines:{_type.Contract.Name}:LoggedBy to 0.1 or 0.2, and restart the node.");
        }
    }

    private GroupHaltedException OfTheProcess(Exception exception, in LogEntry entry) => new(
        _at.Slot,
        $"{exception.GetType()} in {_type.Contract.Name}.{_type.Contract.Find(entry.Method)!.Name} on key '{PlainText.Escape(entry.Key)}' is a failure of this process, "
        + $"not a result of the command: {exception.Message}",
        exception);

    private CommandContext MakeContext() => new(
        _type.Contract.Name,
        _description.Partition,
        _key,
        _at.Slot.Value + _states.IndexOffset,
        _at.Version,
        new DateTimeOffset(_at.LogTime, TimeSpan.Zero),
        _at.Header.Seed,
        _commandId,
        Tickets,
        TimersLeft())
    {
        Ring = _description.Ring,
        Group = _description.Group.Value,
        Contract = _type.Contract,
        DueAt = _held?.DueAt,
        Sender = (_held as OutboxItem)?.Sender,
        Refusals = (_held as OutboxItem)?.Refusals,
        Level = NoteLevel(),
        Secret = _at.Header.Secret,
        Settings = _at.Header.Settings,
        HeldOrigin = _held?.OriginOfRun(),
        Handover = _handover,
        WasErased = _type.HasWorkflow && Erasure.WasErased(_key),
        HasPendingWork = HasPendingWork,
    };

    /// <summary>A workflow that hears of a refusal needs timers to compensate and to fail, also if the limit was the cause.</summary>
    private int TimersLeft() => _held is OutboxItem { Refusals: not null } ? int.MaxValue : Math.Max(0, _at.Header.MaxTimers - _timers.Count);

    private int NoteLevel()
    {
        int level = Level();
        if (_levels.Count == 0 || _levels[^1].Level != level)
        {
            _levels.Add((_at.Slot, level));
        }

        return level;
    }

    private int LevelAt(Slot slot) => _levels.FindLast(one => one.First <= slot).Level;

    private bool RefusesErasure() => Erasure.Refuses(_key, _at.Header);

    /// <summary>Only the handler's own rejection has a tail. The group refuses a command after its handler has written.</summary>
    private bool HasRejectedBeforeWriting(in CommandOutcome outcome, uint method) => outcome.Tail?.Code is not null && _type.IsGuarded(method);

    private RunHandover? HandOver(SuspendedRun? run, uint method) =>
        _type.AdvancesWorkflow(method) ? new RunHandover(run, _type.Cache.LeastRunSteps) : null;

    private CommandOutcome RunOnNew(in LogEntry entry)
    {
        bool needsKey = _type.Contract.NeedsKey(entry.Method);
        if (needsKey && !Erasure.TriesMissing(_key))
        {
            return new CommandOutcome(StoredResult.NotFound(_at.Slot), null, null);
        }

        if (!_states.TryCreate(out object? machine, out Exception? failure))
        {
            return new CommandOutcome(needsKey ? StoredResult.NotFound(_at.Slot) : StoredResult.Failed(_at.Slot, failure), null, null);
        }

        // A proof starts from a state that has been checked, and what a constructor makes has not.
        var kept = new KeptMachine(machine);
        CommandOutcome outcome = RunOn(ref kept, entry, _type.Contract.Undo, out _, _tracked?.Log);
        if (needsKey && !Erasure.KeepOnlyErasure(_scratch.ContextIfUsed, outcome.Result, entry.Method))
        {
            _lines = null;
            return new CommandOutcome(StoredResult.NotFound(_at.Slot), null, null);
        }

        bool createsKey = outcome.Result.KeepsChanges && !IsForgotten();
        if ((createsKey || VoteCodec.Read(outcome.Result) == Vote.StartAgain) && _held is OutboxItem && Erasure.WasErased(_key))
        {
            return new CommandOutcome(ErasureGuard.LateMessage(_at.Slot), null, null);
        }

        if (createsKey)
        {
            _states.Put(_key, kept);
            Erasure.NoteCreated(_key);
        }

        return outcome;
    }

    private CommandOutcome RunOnExisting(ref KeptMachine kept, in LogEntry entry, HeldCommand? held, UndoKind way)
    {
        // In this order, because what a snapshot exports serves as an undo point.
        _states.BeforeChange(_key, ref kept);
        if (way != UndoKind.Fields && !_undo.TryPrepare(ref kept))
        {
            // Something else than a command has changed it, or another build has made it. It could not be restored, so the command is not run.
            return kept.Last == 0 ? new CommandOutcome(StoredResult.Failed(_at.Slot, _undo.Failure!), null, null) : throw FoundTooLate();
        }

        object? original = (_unique is not null || _indexLimit.IsOn) && way == UndoKind.Fields ? UniqueGuard.Copy(kept.Machine) : null;
        CommandOutcome outcome = RunRehearsed(ref kept, entry, way, out Settlement settlement);
        if (original is not null && IsOverruled(outcome.Result))
        {
            kept.Machine = original;
        }

        if (settlement == Settlement.Shared || (settlement == Settlement.NotExported && _states.KeepsRecords))
        {
            // An earlier command may have stored the same static or transient object, of which a restored replica has a copy by now. So what counts is how the command fares on an import.
            Undo(ref kept);
            _scratch.Prepare(_makeContext);
            outcome = RunOn(ref kept, entry, way, out _);
        }

        if (!outcome.Result.KeepsChanges)
        {
            // Nothing was written, or the dispatch table has put the fields back.
            if (way == UndoKind.Fields || HasRejectedBeforeWriting(outcome, entry.Method))
            {
                _undo.Pass(_at.Slot);
            }
            else
            {
                Undo(ref kept);
            }
        }
        else if (IsForgotten())
        {
            _states.Drop(_key);
        }
        else if (way == UndoKind.Replay)
        {
            _undo.Add(ref kept, entry, held, _at.Slot);
        }
        else if (way == UndoKind.Export)
        {
            _notes?.Checked(kept.Point!.Export.WrittenCount);
        }

        return outcome;
    }

    private CommandOutcome RunTracked(ref KeptMachine kept, in LogEntry entry, TrackedState tracked)
    {
        _states.BeforeChange(_key, ref kept);
        if (tracked.Save(kept.Machine) is { } failure)
        {
            return new CommandOutcome(StoredResult.Failed(_at.Slot, failure), null, null);
        }

        CommandOutcome outcome = RunRehearsed(ref kept, entry, UndoKind.Export, out Settlement settlement, tracked.Log);
        if (settlement == Settlement.Shared)
        {
            // As in RunOnExisting: only the result on a restored machine is the same on every replica.
            RollBack(ref kept, tracked, hasWritten: true);
            _scratch.Prepare(_makeContext);
            outcome = RunOn(ref kept, entry, UndoKind.Export, out _, tracked.Log);
        }

        if (!outcome.Result.KeepsChanges)
        {
            RollBack(ref kept, tracked, hasWritten: !HasRejectedBeforeWriting(outcome, entry.Method));
        }
        else if (IsForgotten())
        {
            _states.Drop(_key);
        }
        else
        {
            _notes?.Checked(tracked.CheckedBytes);
        }

        return outcome;
    }

    private void RollBack(ref KeptMachine kept, TrackedState tracked, bool hasWritten)
    {
        try
        {
            tracked.Log.Undo();
            tracked.Log.Clear();
            kept.Machine = hasWritten ? tracked.Restore(kept.Machine) : kept.Machine;
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure))
        {
            throw NotRestored(failure);
        }
    }

    private GroupHaltedException NotRestored(Exception failure) => new(
        _at.Slot,
        $"the command failed and the state of key '{PlainText.Escape(_key)}' before it cannot be imported again: "
        + $"{failure.GetType()}: {failure.Message}",
        failure);

    /// <summary>Only states that each command checks are rehearsed, because a restore of the others loses nothing.</summary>
    private CommandOutcome RunRehearsed(ref KeptMachine kept, in LogEntry entry, UndoKind way, out Settlement settlement, ChangeLog? log = null)
    {
        Rehearsal? rehearsal = (way == UndoKind.Export || log is not null) && _notes?.WantsRehearsal() == true ? Rehearse(kept.Machine, entry) : null;
        CommandOutcome outcome = RunOn(ref kept, entry, way, out settlement, log);
        if (settlement == Settlement.Done && !IsOverruled(outcome.Result)
            && rehearsal?.FindDifference(outcome.Result, _scratch.ContextIfUsed, _at, kept.Machine) is { } difference)
        {
            _notes!.Differs(difference);
        }

        return outcome;
    }

    private Rehearsal? Rehearse(object machine, LogEntry entry)
    {
        string place = _type.Contract.Scope == StateScope.Key ? _key : "";
        Rehearsal? rehearsal = _unrehearsed.Contains(place) ? null : Rehearsal.Of(_type, machine, copy =>
        {
            var kept = new KeptMachine(copy);
            CommandOutcome outcome = _tracked is null
                ? Invoke(copy, entry.Method, entry.Arguments.Span, _at.Slot, entry.Holder)
                : RunOn(ref kept, entry, UndoKind.Export, out _, new ChangeLog());
            return (outcome.Result, _scratch.ContextIfUsed);
        });
        if (rehearsal is null && _tracked is not null && _unrehearsed.Count < Rehearsal.MostLargeKeys)
        {
            _unrehearsed.Add(place);
        }

        return rehearsal;
    }

    /// <summary>Replicas export at different slots. To fail the command at which this one has noticed would let them differ.</summary>
    private GroupHaltedException FoundTooLate() => new(
        _at.Slot,
        $"commands that were not checked have left a state of key '{PlainText.Escape(_key)}' that cannot be restored: {_undo.Failure!.Message} Neither its types nor the proofs of the build allow that: "
        + "look for an heir that a generator writes, for reflection, or for a query or reply delegate that changes the state. "
        + "Before you restart, read 'When a proof was wrong' in docs/reference/rollback.md.",
        _undo.Failure);

    private CommandOutcome RunOn(ref KeptMachine kept, in LogEntry entry, UndoKind way, out Settlement settlement, ChangeLog? log = null)
    {
        IndexLimit.Excess? before = _indexLimit.FindExcess(_key, kept.Machine);
        CommandOutcome outcome = log is null
            ? Invoke(kept.Machine, entry.Method, entry.Arguments.Span, _at.Slot, entry.Holder)
            : InvokeLogged(kept.Machine, entry, log);
        if (outcome.Result.Status == CallStatus.ContractMismatch && _type.Contract.Check(entry.Method, entry.Arguments.Span) == Fit.No)
        {
            // No leader proposes what its own build cannot read, so others have applied it.
            throw new GroupHaltedException(
                _at.Slot,
                $"this build cannot read the arguments of {_type.Contract.Name}.{_type.Contract.Find(entry.Method)!.Name}: one with another contract has taken the command. Start this node with that build.");
        }

        if (outcome.Result.KeepsChanges && !IsForgotten() && _indexLimit.Refuse(_key, before, kept.Machine, _at.Slot) is { } refusal)
        {
            outcome = new CommandOutcome(refusal, null, null);
        }

        if (outcome.Result.KeepsChanges && _unique?.Gains(IsForgotten() ? null : kept.Machine) == true)
        {
            outcome = new CommandOutcome(VoteCodec.StartAgain(_at.Slot), null, null);
        }

        if (log is not null)
        {
            Exception? failure = outcome.Result.KeepsChanges && !IsForgotten() ? _tracked!.Settle(ref kept, log) : null;
            settlement = failure is null ? Settlement.Done : Settlement.Shared;
            return failure is null ? outcome : new CommandOutcome(StoredResult.Failed(_at.Slot, failure), null, null);
        }

        bool mustExport = way == UndoKind.Export && outcome.Result.KeepsChanges && !IsForgotten();
        settlement = mustExport ? _undo.Settle(ref kept) : Settlement.Done;
        return settlement == Settlement.Done ? outcome : new CommandOutcome(StoredResult.Failed(_at.Slot, _undo.Failure!), null, null);
    }

    /// <summary>Puts the machine as it was before the command in the place of the key's.</summary>
    private void Undo(ref KeptMachine kept)
    {
        IEnumerable<PastCommand> commands = _undo.CommandsOf(kept, _key, _at.Slot, _description.Group);
        try
        {
            object machine = _type.Import(kept.Point!.Export.WrittenSpan);

            // The commands since the point were quick because they continued a workflow's run, so they must do that again.
            RunHandover? handover = null;
            foreach (PastCommand command in commands)
            {
                handover = HandOver(handover?.Left, command.Entry.Method);
                RunAgain(machine, command, handover);
            }

            if (!_undo.Undone(ref kept, machine))
            {
                throw FoundTooLate();
            }
        }
        catch (Exception failure) when (!HandlerFailure.IsOfTheProcess(failure) && failure is not InvariantViolatedException)
        {
            throw NotRestored(failure);
        }
        finally
        {
            DeferralScope.Leave();
        }
    }

    /// <summary>Only what it does to the machine counts: its reply, timers and answers to tickets were taken the first time.</summary>
    private void RunAgain(object machine, PastCommand command, RunHandover? handover)
    {
        using var culture = CultureScope.Enter(isInvariant: command.Slot > _states.InvariantAfter);
        _scratch.Prepare(() => MakeContextAgain(command, handover));
        var call = new MachineCall(command.Entry.Method, command.Entry.Arguments.Span, _scratch);
        DeferralScope.Enter(command.Slot.Value, command.Entry.CommandId);
        InvokeAgain(machine, ref call, command.Slot);
        if (!call.IsKept)
        {
            throw new InvalidOperationException($"The command of slot {command.Slot} is rejected when it runs again: its handler is not deterministic.");
        }
    }

    /// <summary>A handler from before the group's level entry may have caught the refusal of a subclass, and must get it again.</summary>
    private void InvokeAgain(object machine, ref MachineCall call, Slot slot)
    {
        if (slot > _refusedThrough || _refusedThrough == _at.Slot)
        {
            _type.Invoke(machine, ref call);
            return;
        }

        SubclassScope.Enter();
        try
        {
            _type.Invoke(machine, ref call);
        }
        finally
        {
            SubclassScope.Leave();
        }
    }

    private CommandContext MakeContextAgain(PastCommand command, RunHandover? handover) => new(
        _type.Contract.Name,
        _description.Partition,
        command.Entry.Key,
        command.Slot.Value + _states.IndexOffset,
        command.Stretch.Version,
        new DateTimeOffset(command.Stretch.LogTime, TimeSpan.Zero),
        command.Stretch.Seed,
        command.Entry.CommandId,
        new PastTickets(command.Findings, Tickets),
        command.Findings?.TimersLeft ?? int.MaxValue)
    {
        Ring = _description.Ring,
        Group = _description.Group.Value,
        Contract = _type.Contract,
        DueAt = command.Held?.DueAt,
        Sender = (command.Held as OutboxItem)?.Sender,
        Refusals = (command.Held as OutboxItem)?.Refusals,
        Level = LevelAt(command.Slot),
        Secret = command.Stretch.Secret,
        Settings = command.Stretch.Settings,
        HeldOrigin = command.Held?.OriginOfRun(),
        Handover = handover,
    };

    private CommandOutput TakeOutput() => CommandOutput.Of(_scratch.ContextIfUsed, _type.Contract.Scope, _at);

    private bool IsForgotten() => _scratch.ContextIfUsed is { IsForgotten: true };

    private CommandOutcome InvokeLogged(object machine, in LogEntry entry, ChangeLog log)
    {
        Invariant.Require(log.IsSettled, $"unchecked entries before slot {_at.Slot}");
        log.IsLegacy = !_states.KeepsRecords;
        ChangeLog.Current = log;
        try
        {
            return Invoke(machine, entry.Method, entry.Arguments.Span, _at.Slot, entry.Holder);
        }
        finally
        {
            ChangeLog.Current = null;
        }
    }

    private CommandOutcome Invoke(object machine, uint method, ReadOnlySpan<byte> arguments, Slot slot, Holder holder)
    {
        try
        {
            var call = new MachineCall(method, arguments, _scratch);
            DeferralScope.Enter(slot.Value, _commandId);
            _scratch.IsAsked = _held is OutboxItem { Ask: not null } && _held.Method == method;
            _type.Invoke(machine, ref call);
        }
        catch (OutboxNotActiveException)
        {
            return new CommandOutcome(StoredResult.TooEarly(slot), null, null);
        }
        catch (ErasureRefusedException)
        {
            return new CommandOutcome(ErasureGuard.Unsettled(slot), null, null);
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            // The handler's exception is a result like any other: decided, equal on all replicas, its changes undone by the caller of this method.
            // What is thrown before the arguments are decoded is the sender's mistake.
            _scratch.ContextIfUsed?.Freeze();
            return new CommandOutcome(
                _scratch.ArgumentsDecoded ? StoredResult.Failed(slot, exception) : StoredResult.ContractMismatch(slot, exception), null, null);
        }
        finally
        {
            _scratch.IsAsked = false;
            _lines = _scratch.Lines;
            DeferralScope.Leave();
        }

        _scratch.ContextIfUsed?.Freeze();
        Invariant.Require(!_scratch.IsUnknownMethod, $"method {method}");
        Invariant.Require(_scratch.IsCompleted, $"method {method}");
        ReplyTail? tail = _scratch.Tail;
        if (tail?.Code is { } code)
        {
            return new CommandOutcome(StoredResult.Rejected(slot, code, tail.Message), tail, null);
        }

        StoredResult result = tail is { IsDeferred: true } ? StoredResult.Deferred(slot)
            : _scratch.Computation is not null ? StoredResult.Computed(slot, holder)
            : StoredResult.Done(slot, _values.Copy(_scratch.Result));
        return new CommandOutcome(result, tail, _scratch.Computation);
    }
}
