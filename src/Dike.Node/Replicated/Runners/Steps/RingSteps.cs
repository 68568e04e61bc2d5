using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Runs several commands of one ring within an entry, each on what the earlier ones have left. Those of a <see cref="StepRunner"/> run in place,
/// so that queries, look-ups and claims see their changes, and it keeps what each key was before. Empty between entries.
/// </summary>
/// <param name="applier">The ring.</param>
/// <param name="runner">Runs each command under the ring's rules.</param>
/// <param name="part">Takes the writes of a transaction's part, which a later entry commits. Null for steps in place.</param>
internal sealed class RingSteps(AppliedRing applier, CommandRunner runner, PartWrites? part = null)
{
    /// <summary>One large procedure must not hold memory for good, or make each later one clear a large table.</summary>
    private const int KeptKeys = 256;
    private const int KeptBytes = 64 << 10;

    private readonly MachineType _type = applier.Type;
    private readonly StateTable _states = applier.States;
    private readonly ArrayBufferWriter<byte> _saved = new();
    private ChangeLog? _log = applier.Type.HasStateCollections ? new() : null;
    private Dictionary<string, int> _places = new(StringComparer.Ordinal);
    private List<KeyUndo> _undos = [];
    private Dictionary<string, List<string>>? _gainers;
    private ApplyContext _at;
    private int _timersSet;
    private int _warnings;

    public AppliedRing AppliedRing => applier;

    public ref readonly ApplyContext At => ref _at;

    public KeyCosts Costs { get; } = new(applier.States);

    /// <summary>Whether it takes part in an entry that is being applied.</summary>
    public bool IsWriting
    {
        get;
        private set
        {
            field = value;

            // A part may begin and end between two steps in place, and reads no expiry itself.
            if (part is null)
            {
                applier.Expiry?.IsWriting = value;
            }
        }
    }

    /// <summary>Whether the ring had no key before the steps.</summary>
    public bool WasEmpty { get; private set; }

    public ReadOnlySpan<KeyUndo> Changed => CollectionsMarshal.AsSpan(_undos);

    public void Begin(in ApplyContext at, bool isWriting)
    {
        Invariant.Require(!IsWriting && _undos.Count == 0, $"steps of slot {at.Slot} follow {_undos.Count} changes of slot {_at.Slot}");
        _at = at;
        _timersSet = 0;
        _warnings = applier.Tables.ErasureWarnings.Count;
        IsWriting = isWriting;
        WasEmpty = _states.Count == 0;
    }

    public bool HasChanged(string key) => _places.ContainsKey(applier.Transactions.PlaceOf(key));

    /// <summary>The keys that a step has given a value, and that may have lost it again.</summary>
    public IEnumerable<string> GainersOf(string hash) => _gainers?.GetValueOrDefault(hash) ?? [];

    /// <summary>Forgets a key that has expired, as before any command. That stays even if the steps are undone.</summary>
    public void Expire(string key, int number, Holder holder, in SystemContext context)
    {
        if (applier.Expiry?.HasDueTimer(key, _at.LogTime) == true && !HasChanged(key))
        {
            CommandId[] promised = [.. runner.Handler.Tickets.Promised];
            ExpiryRunner.Expire(key, holder, context with { AppliedRing = applier, At = _at, Waiter = null }, number);
            runner.Handler.Tickets.Promised.UnionWith(promised);
        }
    }

    /// <summary>Runs a command. Unless it succeeds, its key is in any state until <see cref="Undo"/>.</summary>
    /// <param name="entry">The command.</param>
    /// <param name="held">What it runs from, or null.</param>
    /// <param name="number">Its place among the commands of the slot, from which its random numbers follow.</param>
    public CommandOutcome Run(in LogEntry entry, HeldCommand? held, int number)
    {
        // The timers that a part has cancelled again do not count against the limit. Those of steps in place do.
        ApplyContext at = _at.OfStep(number, part?.Output.Timers.Length ?? _timersSet);
        CommandOutcome outcome = part is null ? RunInPlace(entry, held, at) : RunForPart(part, entry, held, at);
        return outcome.Result.KeepsChanges ? Follow(entry, outcome, runner.Handler.Context) : outcome;
    }

    /// <summary>Makes a command that has run alone the first step, without its handler.</summary>
    public CommandOutcome Redo(in LogEntry entry, UnclaimedRun run)
    {
        Invariant.Require(part is null && _undos.Count == 0, $"the command of slot {_at.Slot} follows {_undos.Count} changes");
        ref KeyUndo undo = ref UndoOf(entry.Key, out _);
        ref KeptMachine kept = ref _states.At(entry.Key);
        if (Unsafe.IsNullRef(ref kept))
        {
            _states.Put(entry.Key, run.Kept);
            return Follow(entry, run.Outcome, run.Context);
        }

        BeforeChange(entry.Key, ref kept);
        Remember(ref undo, kept);
        run.Changes?.Redo();
        _log = run.Changes;
        kept = run.Kept;
        _states.NoteChange(ref kept, entry.Arguments.Length);
        return Follow(entry, run.Outcome, run.Context);
    }

    public StoredResult Query(uint method, string key, ReadOnlySpan<byte> arguments) =>
        runner.Handler.QueryStep(method, key, arguments, _at, applier.IsGone(key, _at.LogTime));

    /// <inheritdoc cref="HandlerInvoker.TakeLog"/>
    public HandlerLog? TakeLog(uint method, string key) => runner.Handler.TakeLog(method, key, _at.Slot);

    /// <summary>The changes stay. Their outputs are committed next.</summary>
    public void Keep()
    {
        foreach (ref readonly KeyUndo undo in Changed)
        {
            applier.NoteLost(undo.Unique?.Lost ?? []);
            if (applier.Tables.ErasedKeys.Count > 0 && _states.Contains(undo.Key))
            {
                runner.Erasure.NoteCreated(undo.Key);
            }
        }
    }

    /// <exception cref="GroupHaltedException">A state cannot be imported again.</exception>
    public void Undo()
    {
        Invariant.Require(part is null, $"the part of slot {_at.Slot} has changed no key");
        _log?.Undo();
        foreach (ref KeyUndo undo in CollectionsMarshal.AsSpan(_undos))
        {
            if (undo.Existed)
            {
                _states.Replace(undo.Key, undo.Machine ?? Import(undo));
                _states.At(undo.Key).Changed = undo.Changed;
            }
            else if (_states.Contains(undo.Key))
            {
                _states.Replace(undo.Key, machine: null);
            }

            if (Costs.IsWeighed(undo.Place))
            {
                // The table has the state again, and a full heap has no room for it twice.
                (undo.Machine, undo.Export) = (null, default);
                applier.Trim();
            }
        }

        List<string> warnings = applier.Tables.ErasureWarnings;
        warnings.RemoveRange(_warnings, warnings.Count - _warnings);
    }

    public void End()
    {
        // The log trims the caches after an entry.
        if (!IsWriting)
        {
            applier.Trim();
        }

        if (part is null)
        {
            _states.Indexes?.Followed.End();
        }

        IsWriting = false;
        part?.RollBack();
        _log?.Clear();
        _gainers = null;
        foreach (ref readonly KeyUndo undo in Changed)
        {
            runner.Handler.Owed.DropUncommitted(applier.Transactions.PlaceOf(undo.Key));
        }

        _places.Clear();
        _undos.Clear();
        Costs.Clear();
        _saved.ResetWrittenCount();
        runner.Handler.DropLog();
        runner.Handler.Tickets.Promised.Clear();
        if (_undos.Capacity > KeptKeys)
        {
            _places = new(StringComparer.Ordinal);
            _undos = [];
        }
    }

    private CommandOutcome RunInPlace(in LogEntry entry, HeldCommand? held, in ApplyContext at)
    {
        ref KeptMachine kept = ref _states.At(entry.Key);
        if (Unsafe.IsNullRef(ref kept))
        {
            return RunOnNew(entry, held, at);
        }

        BeforeChange(entry.Key, ref kept);
        ref KeyUndo undo = ref UndoOf(entry.Key, out bool isNew);
        if (((isNew ? Save(ref undo, ref kept) : null) ?? Prepare(ref undo, ref kept, entry.Method)) is { } failure)
        {
            return new CommandOutcome(StoredResult.Failed(at.Slot, failure));
        }

        ChangeLog? log = LogOf(undo);
        FollowedKeys? followed = log is null ? null : _states.Indexes?.Followed;
        log?.Written = followed?.BeforeCommand(entry.Key);
        CommandOutcome outcome = runner.RunStep(ref kept, entry, held, at, RunKind.Step, log);
        log?.Written = null;
        if (!outcome.Result.KeepsChanges)
        {
            return outcome;
        }

        if (runner.Handler.IsForgotten)
        {
            _states.Drop(entry.Key);
        }
        else
        {
            _states.NoteChange(ref kept, entry.Arguments.Length);
        }

        followed?.AfterCommand(entry.Key, runner.Handler.IsForgotten);
        Costs.NoteCommand(undo.Place, entry.Key);
        return outcome;
    }

    private CommandOutcome RunOnNew(in LogEntry entry, HeldCommand? held, in ApplyContext at)
    {
        KeptMachine kept = default;
        CommandOutcome outcome = runner.RunStep(ref kept, entry, held, at, RunKind.Step, _log);
        if (!outcome.Result.KeepsChanges)
        {
            return outcome;
        }

        ref KeyUndo undo = ref UndoOf(entry.Key, out _);
        undo.IsRestored = true;
        if (!runner.Handler.IsForgotten)
        {
            _states.Put(entry.Key, kept);
        }

        Costs.NoteCommand(undo.Place, entry.Key);
        return outcome;
    }

    private CommandOutcome RunForPart(PartWrites writes, in LogEntry entry, HeldCommand? held, in ApplyContext at)
    {
        if (writes.Open(entry.Key, out object? machine, out ChangeLog? log) is { } failure)
        {
            return new CommandOutcome(StoredResult.Failed(at.Slot, failure));
        }

        KeptMachine kept = machine is null ? default : new KeptMachine(machine);
        CommandOutcome outcome = runner.RunStep(ref kept, entry, held, at, RunKind.Part, log);
        if (outcome.Result.KeepsChanges)
        {
            UndoOf(entry.Key, out _);
            writes.Put(runner.Handler.IsForgotten ? null : kept.Machine);
        }

        return outcome;
    }

    /// <summary>Lets the later steps see what one that has succeeded leaves besides its state.</summary>
    private CommandOutcome Follow(in LogEntry entry, in CommandOutcome outcome, CommandContext? context)
    {
        if (_type.HasUniqueRules && part is null)
        {
            FollowUniqueValues(entry);
        }

        var output = CommandOutput.Of(context, _type.Contract.Scope, _at, _timersSet);
        part?.Add(output);
        runner.Handler.Owed.NoteUncommitted(applier.Transactions.PlaceOf(entry.Key), output);
        _timersSet += context?.Timers.Count ?? 0;
        foreach ((CommandId answered, _) in output.Answers)
        {
            runner.Handler.Tickets.Promised.Add(answered);
        }

        return outcome with { Output = output };
    }

    private void BeforeChange(string key, ref KeptMachine kept)
    {
        _states.BeforeChange(key, ref kept);
        _states.Live.Runs?.Remove(key);
        UndoPoints.Detach(ref kept);
    }

    /// <summary>A key whose undo is an export needs no log of its collections, which would keep them in memory after an eviction.</summary>
    private ChangeLog? LogOf(in KeyUndo undo) => _log is not null && undo is { Existed: true, Machine: null } ? new ChangeLog() : _log;

    /// <returns>Why the command must not run, or null.</returns>
    private Exception? Prepare(ref KeyUndo undo, ref KeptMachine kept, uint method)
    {
        if (undo.IsRestored || !runner.ChecksState(method))
        {
            return null;
        }

        // An earlier command may have stored a static object, of which a restored replica has a copy. The check must not depend on that.
        if (!_states.TryCopy(kept.Machine, out object? copy, out Exception? failure))
        {
            return failure;
        }

        kept.Machine = copy;
        undo.IsRestored = true;
        return null;
    }

    private void Remember(ref KeyUndo undo, in KeptMachine kept)
    {
        undo.Existed = true;
        undo.Changed = kept.Changed;
        undo.Machine = kept.Machine;
        undo.UniqueMembers = _type.HasUniqueRules ? _type.ReadUniqueMembers(kept.Machine) : null;
    }

    /// <summary>Takes the cheapest copy that the types of the state allow. A key that is weighed keeps its export, which is smallest.</summary>
    /// <returns>Why the command must not run, or null.</returns>
    private Exception? Save(ref KeyUndo undo, ref KeptMachine kept)
    {
        Remember(ref undo, kept);
        bool isWeighed = Costs.IsWeighed(undo.Place);
        bool hasFields = !_type.HasStateCollections && _type.Contract.Undo == UndoKind.Fields;
        Exception? failure = null;
        if ((isWeighed || !(hasFields || _type.HasStateCollections)) && _states.TryExport(kept.Machine, out ReadOnlySpan<byte> state, out failure))
        {
            undo.Machine = null;
            undo.Export = CopyOf(state);
        }

        if (isWeighed)
        {
            Costs.NoteSize(undo.Place, undo.Export.Length);
        }

        if (hasFields)
        {
            undo.Machine = FieldRollback.Copy(kept.Machine);
            return null;
        }

        if (_type.HasStateCollections)
        {
            kept.Machine = runner.TryCopy(kept.Machine, out object? fork, out failure) ? fork : kept.Machine;
            undo.IsRestored = true;
        }

        return failure;
    }

    /// <summary>Only the first bytes share a buffer, because its growth would double them.</summary>
    private ReadOnlyMemory<byte> CopyOf(ReadOnlySpan<byte> state)
    {
        if (_saved.WrittenCount + state.Length > KeptBytes)
        {
            return state.ToArray();
        }

        _saved.Write(state);
        return _saved.WrittenMemory[^state.Length..];
    }

    private ref KeyUndo UndoOf(string key, out bool isNew)
    {
        ref int index = ref CollectionsMarshal.GetValueRefOrAddDefault(_places, applier.Transactions.PlaceOf(key), out bool exists);
        isNew = !exists;
        if (isNew)
        {
            index = _undos.Count;
            _undos.Add(new KeyUndo { Key = key, Place = index });
            Costs.Add();
        }

        return ref CollectionsMarshal.AsSpan(_undos)[index];
    }

    private void FollowUniqueValues(in LogEntry entry)
    {
        ref KeyUndo undo = ref UndoOf(entry.Key, out _);
        ImmutableArray<UniqueValue> earlier = undo.Unique?.Gained ?? [];
        object?[]? members = _type.ReadUniqueMembers(_states.Find(entry.Key));
        undo.Unique = UniqueChanges.Between(_type.Contract.UniqueRules, AppliedRing.Tables.Level, entry.Key, undo.UniqueMembers, members);
        foreach (UniqueValue gain in undo.Unique.Gained)
        {
            if (!earlier.Contains(gain))
            {
                undo.UniqueMethod = entry.Method;
                (CollectionsMarshal.GetValueRefOrAddDefault(_gainers ??= [], gain.Hash, out _) ??= []).Add(entry.Key);
            }
        }
    }

    private object Import(in KeyUndo undo)
    {
        if (_type.TryImport(undo.Export.Span, out object? machine, out Exception? failure))
        {
            return machine;
        }

        throw new GroupHaltedException(
            _at.Slot,
            $"a step has failed, and the earlier state of key '{PlainText.Escape(undo.Key)}' of {_type.Contract.Name} cannot be imported again: "
            + $"{failure.GetType()}: {failure.Message}",
            failure);
    }
}
