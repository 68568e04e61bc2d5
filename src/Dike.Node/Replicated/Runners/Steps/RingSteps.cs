using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// One ring's share of a <see cref="StepRunner"/>'s work. It runs commands in place, so that queries, look-ups and claims see their changes, and
/// keeps what each key was before. Empty between entries.
/// </summary>
internal sealed class RingSteps(AppliedRing applier, CommandRunner runner)
{
    /// <summary>One large procedure must not hold memory for good, or make each later one clear a large table.</summary>
    private const int KeptKeys = 256;
    private const int KeptBytes = 64 << 10;

    private readonly MachineType _type = applier.Type;
    private readonly StateTable _states = applier.States;
    private readonly ChangeLog? _log = applier.Type.HasStateCollections ? new() : null;
    private Dictionary<string, int> _places = new(StringComparer.Ordinal);
    private List<KeyUndo> _undos = [];
    private ArrayBufferWriter<byte> _saved = new();
    private Dictionary<string, List<string>>? _gainers;
    private Occasion _at;
    private int _timersSet;
    private int _warnings;

    public AppliedRing AppliedRing => applier;

    public ref readonly Occasion At => ref _at;

    /// <summary>Whether it takes part in an entry that is being applied.</summary>
    public bool IsWriting
    {
        get;
        private set
        {
            field = value;
            applier.Expiry?.IsWriting = value;
        }
    }

    /// <summary>Whether the ring had no key before the steps.</summary>
    public bool WasEmpty { get; private set; }

    public ReadOnlySpan<KeyUndo> Changed => CollectionsMarshal.AsSpan(_undos);

    public void Begin(in Occasion at, bool isWriting)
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
        Occasion at = _at.OfStep(number, _timersSet);
        ref KeptMachine kept = ref _states.At(entry.Key);
        CommandContext? context;
        CommandOutcome outcome = Unsafe.IsNullRef(ref kept)
            ? RunOnNew(entry, held, at, out context)
            : RunOnExisting(ref kept, entry, held, at, out context);
        if (!outcome.Result.KeepsChanges)
        {
            return outcome;
        }

        if (_type.HasUniqueRules)
        {
            FollowUniqueValues(entry);
        }

        var output = CommandOutput.Of(context, _type.Contract.Scope, _at, _timersSet);
        runner.Handler.Owed.NoteUncommitted(applier.Transactions.PlaceOf(entry.Key), output);
        _timersSet += context?.Timers.Count ?? 0;
        foreach ((CommandId answered, _) in output.Answers)
        {
            runner.Handler.Tickets.Promised.Add(answered);
        }

        return outcome with { Output = output };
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
        _log?.Undo();
        foreach (ref readonly KeyUndo undo in Changed)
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

        IsWriting = false;
        _log?.Clear();
        _gainers = null;
        foreach (ref readonly KeyUndo undo in Changed)
        {
            runner.Handler.Owed.DropUncommitted(applier.Transactions.PlaceOf(undo.Key));
        }

        _places.Clear();
        _undos.Clear();
        _saved.ResetWrittenCount();
        runner.Handler.DropLog();
        runner.Handler.Tickets.Promised.Clear();
        if (_undos.Capacity > KeptKeys || _saved.Capacity > KeptBytes)
        {
            _places = new(StringComparer.Ordinal);
            _undos = [];
            _saved = new();
        }
    }

    private CommandOutcome RunOnNew(in LogEntry entry, HeldCommand? held, in Occasion at, out CommandContext? context)
    {
        context = null;
        bool needsKey = _type.Contract.NeedsKey(entry.Method);
        if (needsKey && !runner.Erasure.TriesMissing(entry.Key))
        {
            return new CommandOutcome(StoredResult.NotFound(at.Slot));
        }

        if (!_states.TryCreate(out object? machine, out Exception? failure))
        {
            return new CommandOutcome(needsKey ? StoredResult.NotFound(at.Slot) : StoredResult.Failed(at.Slot, failure));
        }

        var kept = new KeptMachine(machine);
        CommandOutcome outcome = runner.RunStep(ref kept, entry, held, at, _log, usesProof: false, out context);
        if (needsKey && !runner.Erasure.KeepOnlyErasure(context, outcome.Result, entry.Method))
        {
            runner.Handler.DropLog();
            return new CommandOutcome(StoredResult.NotFound(at.Slot));
        }

        if (!outcome.Result.KeepsChanges)
        {
            return outcome;
        }

        UndoOf(entry.Key, out _).IsRestored = true;
        if (context is { IsForgotten: true })
        {
            return outcome;
        }

        if (IsLate(held) && runner.Erasure.WasErased(entry.Key))
        {
            return new CommandOutcome(ErasureGuard.LateMessage(at.Slot));
        }

        _states.Put(entry.Key, kept);
        return outcome;
    }

    /// <summary>Whether no client has sent the command now. A timer's own key has a state, but its procedure can reach any key.</summary>
    private bool IsLate(HeldCommand? held) => held is OutboxItem or HeldStep { Procedure: OutboxItem }
        || (held is HeldStep && applier.Tables.Level >= FeatureLevels.ErasureInProcedures);

    private CommandOutcome RunOnExisting(ref KeptMachine kept, in LogEntry entry, HeldCommand? held, in Occasion at, out CommandContext? context)
    {
        context = null;
        _states.BeforeChange(entry.Key, ref kept);
        _states.Live.Runs?.Remove(entry.Key);
        UndoPoints.Detach(ref kept);
        if (Prepare(ref kept, entry) is { } failure)
        {
            return new CommandOutcome(StoredResult.Failed(at.Slot, failure));
        }

        CommandOutcome outcome = runner.RunStep(ref kept, entry, held, at, _log, usesProof: true, out context);
        if (outcome.Result.KeepsChanges && context is { IsForgotten: true })
        {
            _states.Drop(entry.Key);
        }
        else if (outcome.Result.KeepsChanges)
        {
            _states.NoteChange(ref kept, entry.Arguments.Length);
        }

        return outcome;
    }

    /// <returns>Why the command must not run, or null.</returns>
    private Exception? Prepare(ref KeptMachine kept, in LogEntry entry)
    {
        ref KeyUndo undo = ref UndoOf(entry.Key, out bool isNew);
        if (isNew && Save(ref undo, ref kept) is { } failure)
        {
            return failure;
        }

        if (undo.IsRestored || !runner.ChecksState(entry.Method))
        {
            return null;
        }

        // An earlier command may have stored a static object, of which a restored replica has a copy. The check must not depend on that.
        if (!_states.TryCopy(kept.Machine, out object? copy, out failure))
        {
            return failure;
        }

        kept.Machine = copy;
        undo.IsRestored = true;
        return null;
    }

    /// <summary>Takes the cheapest copy that the types of the state allow.</summary>
    private Exception? Save(ref KeyUndo undo, ref KeptMachine kept)
    {
        undo.Existed = true;
        undo.Changed = kept.Changed;
        undo.Machine = kept.Machine;
        undo.UniqueMembers = _type.HasUniqueRules ? _type.ReadUniqueMembers(kept.Machine) : null;
        Exception? failure = null;
        if (_type.HasStateCollections)
        {
            kept.Machine = runner.TryCopy(kept.Machine, out object? fork, out failure) ? fork : kept.Machine;
            undo.IsRestored = true;
        }
        else if (_type.Contract.Undo == UndoKind.Fields)
        {
            undo.Machine = FieldRollback.Copy(kept.Machine);
        }
        else if (_states.TryExport(kept.Machine, out ReadOnlySpan<byte> state, out failure))
        {
            undo.Machine = null;
            undo.Export = _saved.WrittenCount..(_saved.WrittenCount + state.Length);
            _saved.Write(state);
        }

        return failure;
    }

    private ref KeyUndo UndoOf(string key, out bool isNew)
    {
        ref int index = ref CollectionsMarshal.GetValueRefOrAddDefault(_places, applier.Transactions.PlaceOf(key), out bool exists);
        isNew = !exists;
        if (isNew)
        {
            index = _undos.Count;
            _undos.Add(new KeyUndo { Key = key });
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
        if (_type.TryImport(_saved.WrittenSpan[undo.Export], out object? machine, out Exception? failure))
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
