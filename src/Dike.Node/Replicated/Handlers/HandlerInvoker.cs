using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;
using Dike.Workflows;

namespace Dike.Node.Replicated;

/// <summary>
/// Calls the machine's handlers: gives each its context, and turns its reply or exception into a result. It rolls nothing back.
/// One command is under way at a time, from <see cref="Begin"/> to <see cref="End"/>, and its handler may run more than once.
/// </summary>
#pragma warning disable CA1001 // The scratch lives as long as the group; disposing it would only give two small objects back to a pool.
internal sealed class HandlerInvoker
#pragma warning restore CA1001
{
    /// <summary>Callers come back to the keys of a short page. Longer pages are of passes that would displace the busy keys.</summary>
    private const int MostLivePageKeys = 100;

    private readonly GroupDescription _description;
    private readonly MachineType _type;
    private readonly RecordTable _tables;
    private readonly StateTable _states;
    private readonly ErasureGuard _erasure;
    private readonly FailedAllocation _allocation;
    private readonly IHandlerNotes? _notes;
    private readonly MachineCallScratch _scratch;
    private readonly SubclassGuard _subclasses;
    private readonly ResultValues _values = new();
    private readonly Func<string, bool> _hasPendingWork;
    private readonly Func<string, bool> _delaysExpiry;

    // The first slot of each level at which a command has asked for its context. A rollback must run that command under the same rules.
    private readonly List<(Slot First, int Level)> _levels = [];

    // What the context of the command being run is made from; one delegate for all commands, because few handlers ask for it.
    private readonly Func<CommandContext> _makeContext;
    private string _key = "";
    private CommandId _commandId;
    private ApplyContext _at;
    private HeldCommand? _held;

    // Set while a handler runs.
    private object? _machine;
    private uint _method;

    // Set while the command or query of a StepRunner runs. No rollback runs it again, and a query is replicated code then.
    private bool _isStep;
    private string? _stepSettings;

    // Those of the handler's last run. A rehearsal comes before the run that counts, and a rollback does not set them.
    private List<HandlerLine>? _lines;

    public HandlerInvoker(
        RecordTable tables, GroupDescription description, LogProgress log, ErasureGuard erasure, UndoPoints points, IHandlerNotes? notes)
    {
        _description = description;
        _type = tables.Type;
        _tables = tables;
        _states = tables.States;
        _erasure = erasure;
        _allocation = log.Allocation;
        _notes = notes;
        _subclasses = new SubclassGuard(_type);
        _makeContext = MakeContext;
        _hasPendingWork = key => _tables.Timers.Of(key).Any() || _tables.Outbox.OwnedBy(key).Length > 0;
        Owed = new OwedWork(tables);
        _delaysExpiry = Owed.DelaysExpiry;
        _scratch = new MachineCallScratch(_type.Contract.HasPackables)
        {
            CheckDeletion = CheckDeletion,
            OwnSettings = () => _isStep ? _stepSettings : OwnSettings?.Invoke(),
            FindHeldOutcomes = key => _isStep ? [] : HeldOutcomes.Of(key, tables, log.LogTime),
        };
        Tickets = new GroupTickets(tables.Sessions, _type.Contract, () => _isStep ? null : points.NoteFinding(_at.Slot));
    }

    public GroupTickets Tickets { get; }

    public OwedWork Owed { get; }

    /// <summary>This node's settings of the machine. Only queries read them; a command has those of its batch.</summary>
    public Func<string?>? OwnSettings { get; set; }

    public GroupId Group => _description.Group;

    /// <summary>The key of the command that is under way.</summary>
    public string Key => _key;

    public ref readonly ApplyContext At => ref _at;

    /// <summary>Null for a command of its own entry.</summary>
    public HeldCommand? Held => _held;

    /// <summary>The suspended run that the command may continue, and the one that it leaves. Null unless it advances a workflow in place.</summary>
    public RunHandover? Handover { get; set; }

    /// <summary>That of the handler's last run, if it has used one.</summary>
    public CommandContext? Context => _scratch.ContextIfUsed;

    /// <summary>Whether the handler's last run has forgotten its key.</summary>
    public bool IsForgotten => _scratch.ContextIfUsed is { IsForgotten: true };

    /// <returns>The cheapest rollback that the types of the state, or a proof, allow for the command.</returns>
    /// <exception cref="GroupHaltedException">This build cannot run it.</exception>
    public UndoKind Begin(in LogEntry entry, HeldCommand? held, in ApplyContext at, bool isStep = false)
    {
        if (!_type.TryFindCommand(entry.Method, out UndoKind way))
        {
            throw new GroupHaltedException(
                at.Slot,
                $"this build of {_type.Contract.Name} has no command with the number {entry.Method:x8}. "
                + "Start this node with the build that the other members run.");
        }

        Invariant.Require(at.Slot >= _at.Slot, $"slot {at.Slot} after {_at.Slot}");
        Invariant.Require(_lines is null, $"lines of an earlier handler at slot {at.Slot}");
        _key = entry.Key;
        _commandId = entry.CommandId;
        _at = at;
        _held = held;
        _isStep = isStep;
        _scratch.Prepare(_makeContext);
        _notes?.Enter(new HandlerCall(_description, _type.Contract, entry.Method, entry.Key, at.Slot));
        if (!_states.KeepsRecords)
        {
            _subclasses.Enter(at.Slot);
        }

        return way;
    }

    /// <summary>Runs the handler of the command that is under way.</summary>
    public CommandOutcome Invoke(object machine, in LogEntry entry, ChangeLog? log)
    {
        CommandOutcome outcome = log is null
            ? Invoke(machine, entry.Method, entry.Arguments.Span, _at.Slot, entry.Holder)
            : InvokeLogged(machine, entry, log);
        if (outcome.Result.Status == CallStatus.ContractMismatch && !_isStep && _type.Contract.Check(entry.Method, entry.Arguments.Span) == Fit.No)
        {
            // No leader proposes what its own build cannot read, so others have applied it.
            throw new GroupHaltedException(
                _at.Slot,
                $"this build cannot read the arguments of {_type.Contract.Name}.{_type.Contract.Find(entry.Method)!.Name}: "
                + "one with another contract has taken the command. Start this node with that build.");
        }

        return outcome;
    }

    /// <summary>Runs an earlier command for a rollback. Only the machine counts: its reply and its output were taken the first time.</summary>
    public void InvokeAgain(object machine, PastCommand command, RunHandover? handover)
    {
        using var culture = CultureScope.Enter(isInvariant: command.Slot > _states.InvariantAfter);
        _scratch.Prepare(() => MakeContextAgain(command, handover));
        var call = new MachineCall(command.Entry.Method, command.Entry.Arguments.Span, _scratch);
        DeferralScope.Enter(command.Slot.Value, command.Entry.CommandId);
        _subclasses.InvokeAgain(machine, ref call, command.Slot, _at.Slot);
        if (!call.IsKept)
        {
            throw new InvalidOperationException(
                $"The command of slot {command.Slot} is rejected when it runs again: its handler is not deterministic.");
        }
    }

    /// <summary>Returns to the command that is under way, after a rollback has run earlier ones.</summary>
    public void Restart() => _scratch.Prepare(_makeContext);

    public void End()
    {
        Handover = null;
        _isStep = false;
        _notes?.Leave();
        _subclasses.Leave(_at.Slot);
    }

    /// <summary>Runs one query against the key's machine, or against a fresh one that is not kept.</summary>
    /// <remarks>
    /// A query stores nothing, so a failure of the process cannot make replicas differ, and the caller gets it as its answer. A halt would let
    /// one caller's argument, such as the length of an array, take down one replica after another as the client asks them in turn.
    /// </remarks>
    public StoredResult Query(Call call, string key, Slot applied, long utcTicks, bool isExpired)
    {
        BeginQuery(call.Method, key, applied, utcTicks);
        try
        {
            object? machine = isExpired ? null : _states.Find(key, caches: KeepsLive(call.Scan));
            return Query(machine, call.Method, call.Arguments.Span, applied);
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

    /// <summary>Runs a query for a procedure. A failure of the process is left to the caller, because the answer may be replicated.</summary>
    public StoredResult QueryStep(uint method, string key, ReadOnlySpan<byte> arguments, in ApplyContext at, bool isExpired)
    {
        BeginQuery(method, key, at.Slot, at.LogTime);
        _isStep = true;
        _stepSettings = at.Header.Settings;
        try
        {
            return Query(isExpired ? null : _states.Find(key), method, arguments, at.Slot);
        }
        finally
        {
            _isStep = false;
            _notes?.Leave();
        }
    }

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

    /// <summary>Drops the lines of a run that does not count.</summary>
    public void DropLog() => _lines = null;

    /// <summary>Null unless the method advances a workflow.</summary>
    public RunHandover? HandOver(SuspendedRun? run, uint method) =>
        _type.AdvancesWorkflow(method) ? new RunHandover(run, _type.Cache.LeastRunSteps) : null;

    /// <summary>Whether the keys that a query reads count as used, and may stay live.</summary>
    private static bool KeepsLive(Scan? scan) => scan is null or { Keys: not null } or { Index: not null, Limit: <= MostLivePageKeys + 1 };

    private static StoredResult AnswerOfQuery(CommandOutcome outcome, Slot applied) =>
        outcome.Tail is { IsDeferred: true } or { From: not null } or { Then.Length: > 0 }
            ? StoredResult.Failed(applied, new NotSupportedException("A query returns a value or a rejection. Defer, From and Then need a command."))
            : outcome.Result;

    private void BeginQuery(uint method, string key, Slot slot, long utcTicks)
    {
        _scratch.Prepare(null);
        _scratch.Query = (key, _description.Partition, utcTicks);
        _notes?.Enter(new HandlerCall(_description, _type.Contract, method, key, slot));
    }

    private StoredResult Query(object? machine, uint method, ReadOnlySpan<byte> arguments, Slot slot)
    {
        if (machine is null && _type.Contract.NeedsKey(method))
        {
            return StoredResult.NotFound(slot);
        }

        return machine is null && !_states.TryCreate(out machine, out Exception? failure)
            ? StoredResult.Failed(slot, failure)
            : AnswerOfQuery(Invoke(machine, method, arguments, slot, default), slot);
    }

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
        Handover = Handover,
        WasErased = _type.HasWorkflow && _erasure.WasErased(_key),
        HasPendingWork = _hasPendingWork,
        DelaysExpiry = _delaysExpiry,
    };

    private void CheckDeletion(CommandContext context)
    {
        if (context is { IsErased: true, DropsWork: false } && _erasure.Refuses(_key, _at.Header))
        {
            throw ErasureGuard.Unsettled();
        }

        Owed.Check(_machine, _method, context, _at);
    }

    /// <summary>A workflow that hears of a refusal needs timers to compensate and to fail, also if the limit was the cause.</summary>
    private int TimersLeft() => _held is OutboxItem { Refusals: not null } ? int.MaxValue : Math.Max(0, _at.Header.MaxTimers - _tables.Timers.Count);

    private int NoteLevel()
    {
        int level = _tables.Level;
        if (_levels.Count == 0 || _levels[^1].Level != level)
        {
            _levels.Add((_at.Slot, level));
        }

        return level;
    }

    private int LevelAt(Slot slot) => _levels.FindLast(one => one.First <= slot).Level;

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
            _machine = machine;
            _method = method;
            _type.Invoke(machine, ref call);
        }
        catch (OutboxNotActiveException)
        {
            return new CommandOutcome(StoredResult.TooEarly(slot));
        }
        catch (DeletionRefusedException refusal)
        {
            return new CommandOutcome(StoredResult.Rejected(slot, refusal.Code, refusal.Message));
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception) || _allocation.TryNote(exception, _type))
        {
            // The handler's exception is a result like any other: decided, equal on all replicas, and rolled back.
            // What is thrown before the arguments are decoded is the sender's mistake.
            _scratch.ContextIfUsed?.Freeze();
            return new CommandOutcome(_scratch.ArgumentsDecoded
                ? StoredResult.Thrown(slot, exception, _tables.Level, _held)
                : StoredResult.ContractMismatch(slot, exception));
        }
        finally
        {
            _scratch.IsAsked = false;
            _machine = null;
            _lines = _scratch.Lines;
            DeferralScope.Leave();
        }

        _scratch.ContextIfUsed?.Freeze();
        Invariant.Require(!_scratch.IsUnknownMethod, $"method {method}");
        Invariant.Require(_scratch.IsCompleted, $"method {method}");
        ReplyTail? tail = _scratch.Tail;
        if (tail?.Code is { } code)
        {
            return new CommandOutcome(StoredResult.Rejected(slot, code, tail.Message), tail);
        }

        StoredResult result = tail is { IsDeferred: true } ? StoredResult.Deferred(slot, method, _tables.Level)
            : _scratch.Computation is not null ? StoredResult.Computed(slot, holder)
            : StoredResult.Done(slot, _values.Copy(_scratch.Result));
        return new CommandOutcome(result, tail, _scratch.Computation);
    }
}
