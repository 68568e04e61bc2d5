using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Runs one command on one key, alike on every replica. The <see cref="HandlerInvoker"/> calls the handler, and the <see cref="CommandRules"/> may
/// refuse what it has done. A <see cref="KeyRollback"/> then rolls back a command that has come alone, and the <see cref="RingSteps"/> a step.
/// </summary>
internal sealed class CommandRunner
{
    private readonly MachineType _type;
    private readonly StateTable _states;
    private readonly IHandlerNotes? _notes;
    private readonly HandlerInvoker _handler;
    private readonly CommandRules _rules;
    private readonly Rollbacks _rollbacks;

    // Keys too large to rehearse. With state collections, only the rehearsal would export them, again and again.
    private readonly HashSet<string> _unrehearsed = [];

    // A slot runs one command alone. The expiry of its key may have run as a step before it.
    private Slot _lastRun;

    /// <summary>Serves the applier's current tables. A reset or a restore needs a new runner.</summary>
    public CommandRunner(AppliedRing applier, IHandlerNotes? notes)
    {
        _type = applier.Type;
        _states = applier.States;
        _notes = notes;
        Points = _states.Points = new UndoPoints(_type, notes);
        Erasure = new ErasureGuard(applier.Tables, applier.Description.Ring);
        _handler = new HandlerInvoker(applier.Tables, applier.Description, applier.Log, Erasure, Points, notes);
        _rules = new CommandRules(applier, _handler, Erasure);
        _rollbacks = new Rollbacks(_type, _handler, Points, notes);
    }

    public UndoPoints Points { get; }

    public ErasureGuard Erasure { get; }

    public HandlerInvoker Handler => _handler;

    public CommandRules Rules => _rules;

    /// <summary>Runs a command alone. It takes effect whole, or leaves no trace.</summary>
    /// <param name="entry">The command.</param>
    /// <param name="held">What it runs from, or null for a command of its own entry.</param>
    /// <param name="at">Where in the log.</param>
    /// <param name="unclaimed">What it has done, if that only lacks claims which this log can make; or null.</param>
    /// <exception cref="GroupHaltedException">This process or build has failed, and not the command. Other replicas may have applied it.</exception>
    public CommandOutcome Run(in LogEntry entry, HeldCommand? held, in ApplyContext at, out UnclaimedRun? unclaimed)
    {
        Invariant.Require(at.Slot > _lastRun, $"slot {at.Slot} after {_lastRun}");
        _lastRun = at.Slot;
        KeyRollback rollback = _rollbacks.Of(_handler.Begin(entry, held, at));
        try
        {
            RunCache? runs = _states.Live.Runs;
            _handler.Handover = runs is null ? null : _handler.HandOver(runs.Remove(entry.Key), entry.Method);
            ref KeptMachine existing = ref _states.At(entry.Key);
            CommandOutcome outcome = Unsafe.IsNullRef(ref existing)
                ? RunOnNew(entry, out unclaimed)
                : RunOnExisting(ref existing, entry, rollback, out unclaimed);
            if (_handler.Handover?.Left is { } run && outcome.Result.KeepsChanges && !_handler.IsForgotten)
            {
                runs!.Offer(entry.Key, run, at.LogTime);
            }

            return outcome.Result.KeepsChanges && _handler.Context is { } context
                ? outcome with { Output = CommandOutput.Of(context, _type.Contract.Scope, at) }
                : outcome;
        }
        catch (Exception exception) when (HandlerFailure.IsOfTheProcess(exception) && exception is not GroupHaltedException)
        {
            throw OfTheProcess(exception, entry, at.Slot);
        }
        finally
        {
            rollback.End();
            _handler.End();
        }
    }

    /// <summary>Makes a machine for steps. It shares the original's state collections, so its log must be undone.</summary>
    public bool TryCopy(object original, [NotNullWhen(true)] out object? copy, [NotNullWhen(false)] out Exception? failure) =>
        _rollbacks.Tracked is { } tracked ? tracked.TryFork(original, out copy, out failure) : _states.TryCopy(original, out copy, out failure);

    /// <summary>Whether a command on an existing key has the state that it leaves checked.</summary>
    public bool ChecksState(uint method) => _type.TryFindCommand(method, out UndoKind way) && _rollbacks.Of(way).ChecksState;

    /// <summary>Runs a command for the <see cref="RingSteps"/>, which roll it back if need be. Its output stays in the handler's context.</summary>
    /// <remarks>
    /// <paramref name="kept"/> has no machine if the key is missing. A failure of the process is left to the caller, which may meet the same
    /// while it copies the machine.
    /// </remarks>
    public CommandOutcome RunStep(ref KeptMachine kept, in LogEntry entry, HeldCommand? held, in ApplyContext at, RunKind kind, ChangeLog? log)
    {
        Invariant.Require(kind != RunKind.Alone, $"a step of slot {at.Slot} runs alone");
        UndoKind way = _handler.Begin(entry, held, at, isStep: kind == RunKind.Step);
        try
        {
            bool isNewKey = kept.Machine is null;
            KeyRollback rollback = isNewKey || kind == RunKind.Part ? _rollbacks.WithoutProof : _rollbacks.Of(way);
            CommandOutcome outcome = RunRehearsed(ref kept, entry, new HandlerRun(kind, rollback, log, isNewKey), out _);
            NoteProof(ref kept, rollback);
            return outcome;
        }
        finally
        {
            _handler.End();
        }
    }

    /// <summary>If a proof has spared a step its check, the next export looks for what the proof has ruled out.</summary>
    private void NoteProof(ref KeptMachine kept, KeyRollback rollback)
    {
        if (_rollbacks.WithoutProof.ChecksState && !rollback.ChecksState)
        {
            kept.Last = -1;
        }
    }

    private CommandOutcome RunOnNew(in LogEntry entry, out UnclaimedRun? unclaimed)
    {
        unclaimed = null;
        KeptMachine kept = default;
        KeyRollback rollback = _rollbacks.WithoutProof;
        CommandOutcome outcome = RunHandler(ref kept, entry, new HandlerRun(RunKind.Alone, rollback, rollback.Log, IsNewKey: true), out _);
        if (outcome.Result.KeepsChanges && !_handler.IsForgotten)
        {
            Erasure.NoteCreated(entry.Key);
            _states.Put(entry.Key, kept);
        }
        else if (_rules.ClaimsInThisLog(outcome.Result) && rollback.Settle(ref kept, rollback.Log, out _) == Settlement.Done)
        {
            unclaimed = new UnclaimedRun(kept, Changes: null, _rules.BeforeClaims(outcome), _handler.Context);
        }

        return outcome;
    }

    private CommandOutcome RunOnExisting(ref KeptMachine kept, in LogEntry entry, KeyRollback rollback, out UnclaimedRun? unclaimed)
    {
        unclaimed = null;

        // In this order, because what a snapshot exports serves as an undo point.
        _states.BeforeChange(entry.Key, ref kept);
        if (rollback.Prepare(ref kept) is { } failure)
        {
            return new CommandOutcome(StoredResult.Failed(_handler.At.Slot, failure));
        }

        var run = new HandlerRun(RunKind.Alone, rollback, rollback.Log, IsNewKey: false);
        CommandOutcome outcome = RunRehearsed(ref kept, entry, run, out Settlement settlement);
        if (settlement == Settlement.Shared || (settlement == Settlement.NotExported && _states.KeepsRecords))
        {
            // An earlier command may have stored the same static or transient object, of which a restored replica has a copy by now.
            // So only the result on a restored machine is the same on every replica.
            rollback.Undo(ref kept, entry.Method, outcome);
            _handler.Restart();
            outcome = RunHandler(ref kept, entry, run, out _);
        }

        if (!outcome.Result.KeepsChanges)
        {
            unclaimed = RollBack(ref kept, entry.Method, rollback, outcome);
        }
        else if (_handler.IsForgotten)
        {
            _states.Drop(entry.Key);
        }
        else
        {
            rollback.Keep(ref kept, entry);
            _states.NoteChange(ref kept, entry.Arguments.Length);
        }

        return outcome;
    }

    /// <returns>What the command has done, if it only lacks its claims; or null.</returns>
    private UnclaimedRun? RollBack(ref KeptMachine kept, uint method, KeyRollback rollback, in CommandOutcome outcome)
    {
        if (!_rules.ClaimsInThisLog(outcome.Result))
        {
            rollback.Undo(ref kept, method, outcome);
            return null;
        }

        // The rollback may run earlier commands, with their own contexts.
        CommandContext? context = _handler.Context;
        if (!rollback.TrySetAside(ref kept, method, outcome, out KeptMachine changed, out ChangeLog? changes))
        {
            return null;
        }

        NoteProof(ref changed, rollback);
        return new UnclaimedRun(changed, changes, _rules.BeforeClaims(outcome), context);
    }

    private CommandOutcome RunHandler(ref KeptMachine kept, in LogEntry entry, in HandlerRun run, out Settlement settlement)
    {
        if (_rules.BeforeHandler(ref kept, entry, run) is { } refusal)
        {
            settlement = Settlement.Done;
            return new CommandOutcome(refusal);
        }

        CommandOutcome outcome = _handler.Invoke(kept.Machine, entry, run.Log);
        settlement = _rules.AfterHandler(ref kept, entry, run, ref outcome);
        return outcome;
    }

    /// <summary>Only states that each command checks are rehearsed, because a restore of the others loses nothing.</summary>
    private CommandOutcome RunRehearsed(ref KeptMachine kept, in LogEntry entry, in HandlerRun run, out Settlement settlement)
    {
        bool rehearses = !run.IsNewKey && run.Rollback.ChecksState && _notes?.WantsRehearsal() == true;
        Rehearsal? rehearsal = rehearses ? Rehearse(kept.Machine, entry, run) : null;
        CommandOutcome outcome = RunHandler(ref kept, entry, run, out settlement);
        if (rehearsal is null || settlement != Settlement.Done)
        {
            return outcome;
        }

        StoredResult result = _rules.BeforeClaims(outcome).Result;
        if (!KeyRollback.IsOverruled(result) && rehearsal.FindDifference(result, _handler.Context, _handler.At, kept.Machine) is { } difference)
        {
            _notes!.Differs(difference);
        }

        return outcome;
    }

    private Rehearsal? Rehearse(object machine, LogEntry entry, HandlerRun run)
    {
        string place = _type.Contract.Scope == StateScope.Key ? entry.Key : "";

        // The margin covers what a small entry counts for beyond its bytes.
        bool isLarge = _unrehearsed.Contains(place) || _states.Images.Exceeds(machine, 8 * Rehearsal.MostBytes);
        Rehearsal? rehearsal = isLarge ? null : Rehearsal.Of(_type, machine, copy =>
        {
            var kept = new KeptMachine(copy);
            CommandOutcome outcome = _type.HasStateCollections
                ? RunHandler(ref kept, entry, run with { Log = new ChangeLog() }, out _)
                : _handler.Invoke(copy, entry, log: null);
            return (_rules.BeforeClaims(outcome).Result, _handler.Context);
        });
        if (rehearsal is null && _type.HasStateCollections && _unrehearsed.Count < Rehearsal.MostLargeKeys)
        {
            _unrehearsed.Add(place);
        }

        return rehearsal;
    }

    private GroupHaltedException OfTheProcess(Exception exception, in LogEntry entry, Slot slot) => new(
        slot,
        $"{exception.GetType()} in {_type.Contract.Name}.{_type.Contract.Find(entry.Method)!.Name} on key '{PlainText.Escape(entry.Key)}' "
        + $"is a failure of this process, not a result of the command: {exception.Message}",
        exception);
}
