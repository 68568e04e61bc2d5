using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Runs a ring's procedures: one that writes in its entry, and a read-only one on the applied state.</summary>
#pragma warning disable CA1001 // As for HandlerInvoker: the scratch lives as long as the group.
internal sealed class ProcedureRunner
#pragma warning restore CA1001
{
    private readonly AppliedRing _applier;
    private readonly StepRunner _steps;
    private readonly ProcedureHost _host;
    private readonly MachineCallScratch _scratch;
    private readonly ResultValues _values = new();
    private readonly Func<CommandContext> _makeContext;
    private LogEntry _entry;
    private ApplyContext _at;
    private ProcedureRefusal? _refusal;

    public ProcedureRunner(AppliedRing applier, StepRunner steps, IHandlerNotes? notes)
    {
        _applier = applier;
        _steps = steps;
        _host = new ProcedureHost(applier, steps, notes?.OfProcedures);
        _scratch = new MachineCallScratch(applier.Contract.HasPackables) { ProcedureHost = _host, OwnSettings = () => applier.OwnSettings?.Invoke() };
        _makeContext = MakeContext;
    }

    /// <inheritdoc cref="ProcedureHost.Calls"/>
    public int LastCalls => _host.Calls;

    private ProcedureWaits Waits => _applier.Commands.Waits;

    /// <summary>Null unless a timer or message has just run a procedure in that slot, and it was refused.</summary>
    public ProcedureRefusal? RefusalAt(long slot) => _refusal?.Slot == slot ? _refusal : null;

    /// <summary>Runs the procedure of an entry, or one that was <paramref name="held"/>.</summary>
    /// <returns>What it comes to. If that is to wait, it is in the lock queue, or its timer or message must stay in the inbox.</returns>
    /// <exception cref="GroupHaltedException">This process or build has failed, and not the procedure.</exception>
    public StoredResult Run(in LogEntry entry, HeldCommand? held, in SystemContext context)
    {
        Slot slot = context.At.Slot;
        if (_applier.Tables.Level < FeatureLevels.Procedures)
        {
            return ProcedureResults.TooEarly(slot);
        }

        WaitId wait = held is null or Waiter ? WaitId.OfWaiter((held as Waiter)?.Slot ?? slot) : WaitId.OfInbox(entry.Key);
        _entry = entry;
        _at = context.At;
        _scratch.Prepare(_makeContext);
        _steps.Begin(entry, held, context);
        StoredResult? result = InvokeDecided(entry, held, slot);
        Obstacle? obstacle = _steps.Obstacle;
        if (held is not (null or Waiter) && result is { KeepsChanges: false })
        {
            _refusal = new ProcedureRefusal(slot.Value, _steps.RefusedCall, _steps.IsRejectedByHandler);
            if (_refusal.Call is { } refused)
            {
                // A dead letter may keep this text. It names no key, because an erasure would not find that there.
                result = result with { LocalMessage = $"{result.LocalMessage ?? result.Message} (in {refused})".TrimStart() };
            }
        }

        if (result is { KeepsChanges: true })
        {
            _applier.Keepers.NoteProcedure(entry.Method, _steps.Growth);
        }

        if (result is { MayHoldData: true } && !Sessionless.Is(entry.CommandId))
        {
            result.Participants = _steps.TagsWith(entry.Key);
        }

        _steps.End();
        _entry = default;
        if (result is null)
        {
            return Postpone(entry, held, context.At, wait, obstacle!);
        }

        Waits.End(wait);
        if (_scratch.Lines is { } lines && _applier.Holds(entry.Holder))
        {
            var log = new HandlerLog(_applier.Contract, entry.Method, entry.Key, slot, lines);
            context.Outputs.Logs.Add(log with { Trace = _applier.TraceOf(entry.CommandId) });
        }

        return result;
    }

    /// <summary>Runs a read-only procedure. As for a query, a failure of the process is its answer.</summary>
    /// <returns>Null if it must wait for a transaction.</returns>
    public StoredResult? Read(Call call, WaitId wait, long utcTicks, TimeSpan timeLeft, ApplyOutputs outputs)
    {
        Slot slot = _applier.Applied;
        long time = Math.Max(_applier.LogTime, utcTicks);
        if (Waits.IsBlocked(wait, time))
        {
            return null;
        }

        using CultureScope culture = _applier.States.EnterCulture();
        _scratch.Prepare(null);
        _scratch.Query = (call.Key, _applier.Description.Partition, time);
        _steps.BeginReading(utcTicks, outputs);
        StoredResult? result;
        try
        {
            result = Invoke(call.Method, call.Key, call.Arguments.Span, slot, held: null, _applier.Now + timeLeft);
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error))
        {
            result = StoredResult.Failed(slot, error is GroupHaltedException { InnerException: { } cause } ? cause : error);
        }

        Obstacle? obstacle = _steps.Obstacle;
        _steps.End();
        if (result is null && obstacle!.IsLock)
        {
            Waits.Add(wait, obstacle, time);
            return null;
        }

        Waits.End(wait);
        if (_scratch.Lines is { } lines)
        {
            outputs.Logs.Add(new HandlerLog(_applier.Contract, call.Method, call.Key, slot, lines) { Trace = call.Extras?.TraceOrNull });
        }

        return result ?? StoredResult.NotYet(slot, obstacle!.Reason);
    }

    private StoredResult? InvokeDecided(in LogEntry entry, HeldCommand? held, Slot slot)
    {
        StoredResult? result;
        try
        {
            result = Invoke(entry.Method, entry.Key, entry.Arguments.Span, slot, held, deadline: null);
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && error is not GroupHaltedException)
        {
            throw new GroupHaltedException(
                slot, $"{error.GetType()} in {NameOf(entry)} is a failure of this process, not a result of the procedure: {error.Message}", error);
        }

        // No leader proposes what its own build cannot read, so others have applied it.
        if (result?.Status == CallStatus.ContractMismatch && _applier.Contract.Check(entry.Method, entry.Arguments.Span) == Fit.No)
        {
            throw new GroupHaltedException(
                slot, $"this build cannot read the arguments of {NameOf(entry)}. Start this node with the build that has taken the call.");
        }

        return result;
    }

    /// <summary>Runs the code, and commits its steps if it succeeds.</summary>
    /// <returns>Null if it has met an obstacle.</returns>
    private StoredResult? Invoke(uint method, string key, ReadOnlySpan<byte> arguments, Slot slot, HeldCommand? held, TimeSpan? deadline)
    {
        StoredResult result;
        _host.Begin(new HandlerCall(_applier.Description, _applier.Contract, method, key, slot), deadline);
        try
        {
            var call = new MachineCall(method, arguments, _scratch);
            _applier.Type.InvokeProcedure(ref call);
            result = ResultOfReply(slot);
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error) || _applier.Log.Allocation.TryNote(error, _applier.Type))
        {
            result = _scratch.ArgumentsDecoded
                ? StoredResult.Thrown(slot, error, _applier.Tables.Level, held)
                : StoredResult.ContractMismatch(slot, error);
        }
        finally
        {
            _scratch.ContextIfUsed?.Freeze();
            _host.End();
        }

        Invariant.Require(!_scratch.IsUnknownMethod, $"procedure {method}");
        if (result.Status != CallStatus.Done)
        {
            _steps.Reject(result);
        }

        return _steps.TryCommit() ? result : NameMissingKey(_steps.Refusal);
    }

    /// <summary>"This key" would be the one that the caller has named. The step's own key may be none of that caller's business.</summary>
    private StoredResult? NameMissingKey(StoredResult? refusal) => refusal is { IsNotFound: true } && _steps.RefusedCall is { } call
        ? refusal with { Message = $"The procedure has called {call} on a key that does not exist." }
        : refusal;

    private StoredResult ResultOfReply(Slot slot) => _scratch.Tail switch
    {
        { IsDeferred: true } or { From: not null } or { Then.Length: > 0 } => StoredResult.Failed(
            slot, new NotSupportedException("A procedure returns a value or a rejection. Defer, From and Then need a command.")),
        { Code: { } code } rejection => StoredResult.Rejected(slot, code, rejection.Message),
        _ => StoredResult.Done(slot, _values.Copy(_scratch.Result)),
    };

    private StoredResult Postpone(in LogEntry entry, HeldCommand? held, in ApplyContext at, WaitId wait, Obstacle obstacle)
    {
        StoredResult result = held switch
        {
            not (null or Waiter) => StoredResult.Waiting(at.Slot),
            _ when obstacle.Kind == ObstacleKind.Unready => UniqueResults.Pending(at.Slot, obstacle.Reason),
            _ when !obstacle.IsLock => StoredResult.Aborted(at.Slot, obstacle.Reason),
            _ => _applier.TransactionRunner.Enqueue(entry, at, held as Waiter),
        };
        if (result.Status == CallStatus.Waiting)
        {
            Waits.Add(wait, obstacle, at.LogTime);
        }
        else
        {
            Waits.End(wait);
        }

        return result;
    }

    private string NameOf(in LogEntry entry) => ErrorText.StepName(_applier.Contract.Name, _applier.Contract.Find(entry.Method)!.Name, entry.Key);

    private CommandContext MakeContext() => new(
        _applier.Contract.Name,
        _applier.Description.Partition,
        _entry.Key,
        _at.Slot.Value + _applier.States.IndexOffset,
        _at.Version,
        new DateTimeOffset(_at.LogTime, TimeSpan.Zero),
        _at.Header.Seed,
        _entry.CommandId)
    {
        Ring = _applier.Description.Ring,
        Group = _applier.Description.Group.Value,
        Level = _applier.Tables.Level,
        Secret = _at.Header.Secret,
        Settings = _at.Header.Settings,
    };
}
