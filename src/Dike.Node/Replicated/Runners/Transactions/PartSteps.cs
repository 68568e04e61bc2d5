using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Dike.Inspection;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Gives the commands of a transaction's part to the <see cref="RingSteps"/>, and gathers their replies, values and log lines for the commit.
/// Nothing of the ring changes. Owned by the <see cref="TransactionRunner"/>; empty between parts.
/// </summary>
internal sealed class PartSteps
{
    private readonly AppliedRing _ring;
    private readonly PartWrites _writes;

    // Not those of the ring's procedures, because an expiry is a part that can run between two of their steps.
    private readonly RingSteps _steps;
    private readonly List<ReplyWork> _replies = [];
    private readonly List<HandlerLog> _logs = [];
    private ArrayBufferWriter<byte>? _values;
    private int _valueRoom;
    private CommandId _commandId;
    private bool _isHolder;
    private bool _isAttempt;

    // Set while a command runs that has come by itself.
    private (Holder Holder, HeldCommand? Held)? _single;
    private StoredResult? _singleResult;

    public PartSteps(AppliedRing ring, CommandRunner runner)
    {
        _ring = ring;
        _writes = new PartWrites(ring.Type, ring.Tables, runner);
        _steps = new RingSteps(ring, runner, _writes);
    }

    private Slot Slot => _steps.At.Slot;

    /// <summary>For a failure of the process in a command of a transaction.</summary>
    public static GroupHaltedException Halt(Slot slot, string step, Exception error) =>
        new(slot, $"{error.GetType()} in {step}, as part of a transaction, is a failure of this process, not a result: {error.Message}", error);

    /// <summary>Runs a command that is no part of a transaction, and may therefore defer or compute its reply.</summary>
    /// <returns>Its result, and what it does unless that is a refusal.</returns>
    public (StoredResult Result, PreparedWrites? Writes) RunSingle(in LogEntry entry, HeldCommand? held, in ApplyContext at, ApplyOutputs outputs)
    {
        var address = new GroupAddress(_ring.Description.Ring, _ring.Contract.Name, entry.Key);
        var begin = new BeginTransaction([new TransactionPart(address, [new TransactionStep(entry.Method, entry.Key, entry.Arguments)])]);
        _single = (entry.Holder, held);
        bool isHolder = _ring.Holds(entry.Holder);
        bool succeeds = TryRun(begin, at, entry.CommandId, isHolder, out PreparedWrites? writes, out StoredResult? refusal, outputs);
        StoredResult result = succeeds ? _singleResult! : refusal! with { Value = default };
        _single = null;
        _singleResult = null;
        return (result, writes);
    }

    /// <summary>Runs them, once.</summary>
    /// <param name="message">Has the commands.</param>
    /// <param name="at">Where in the log.</param>
    /// <param name="commandId">The id under which the caller has sent the transaction.</param>
    /// <param name="isHolder">Whether this process runs the delegates of their replies.</param>
    /// <param name="writes">What they do if all succeed.</param>
    /// <param name="refusal">Otherwise what the first came to that did not, with its name as the value.</param>
    /// <param name="outputs">Takes the delegates of a rejection.</param>
    /// <param name="firstStep">The number of the first command among those of its slot, from which its random numbers follow.</param>
    /// <exception cref="GroupHaltedException">As for any command.</exception>
    public bool TryRun(TransactionMessage message, in ApplyContext at, CommandId commandId, bool isHolder,
        [NotNullWhen(true)] out PreparedWrites? writes, [NotNullWhen(false)] out StoredResult? refusal, ApplyOutputs outputs, int firstStep = 0)
    {
        ImmutableArray<TransactionStep> steps = message.OwnSteps;
        Invariant.Require(!steps.IsEmpty, $"the part of slot {at.Slot} has no command");
        _steps.Begin(at, isWriting: true);
        _commandId = commandId;
        _isHolder = isHolder;
        _isAttempt = message is PreparePart { Id.IsAttempt: true };
        _valueRoom = message is BeginTransaction { Plan: GatheredVotes { Result.Status: CallStatus.Done } votes }
            ? TransactionValues.MostBytes - votes.Result.Value.Length
            : (message as PreparePart)?.ValueRoom ?? TransactionValues.MostBytes;
        _values = message.WantsValues ? new() : null;
        refusal = null;
        for (int index = 0; index < steps.Length && refusal is null; index++)
        {
            refusal = Call(steps[index], firstStep + index, outputs);
        }

        writes = refusal is null
            ? new PreparedWrites([.. _writes.Changes], _writes.Output)
            {
                Replies = [.. _replies],
                Logs = [.. _logs],
                Values = _values?.WrittenMemory ?? default,
            }
            : null;
        _steps.End();
        _replies.Clear();
        _logs.Clear();
        _values = null;
        return refusal is null;
    }

    /// <returns>Why the command refuses the transaction, with its name as the value; or null.</returns>
    private StoredResult? Call(TransactionStep step, int number, ApplyOutputs outputs)
    {
        try
        {
            StoredResult? refusal = Run(step, number, outputs) is { } result ? result with { Value = Encoding.UTF8.GetBytes(NameOf(step)) } : null;
            Count(step, refusal?.Status ?? CallStatus.Done);
            if (refusal?.TakeError() is { } thrown && _isHolder && !_isAttempt)
            {
                var failed = new FailedHandler(_ring.Contract, step.Method, step.Key, Slot, thrown);
                outputs.FailedHandlers.Add(failed with { Trace = _ring.TraceOf(_commandId) });
            }

            return refusal;
        }
        catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && error is not GroupHaltedException)
        {
            throw Halt(Slot, NameOf(step), error);
        }
    }

    /// <returns>Why the command refuses the transaction, or null.</returns>
    private StoredResult? Run(TransactionStep step, int number, ApplyOutputs outputs)
    {
        if (_ring.Contract.FindProcedure(step.Method) is not null)
        {
            return ProcedureResults.InTransaction(Slot);
        }

        var entry = new LogEntry(LogEntryKind.Command, 0, _commandId, 0, _single?.Holder ?? default, step.Method, step.Key, step.Arguments);
        CommandOutcome outcome = _steps.Run(entry, _single?.Held, number);
        HandlerLog? log = _steps.TakeLog(step.Method, step.Key);
        StoredResult? refusal = TakeReply(step, outcome, outputs);
        if (refusal is null && _writes.Close() is { } failure)
        {
            refusal = StoredResult.Failed(Slot, failure);
        }

        return log is null ? refusal : TakeLog(log, refusal, outputs);
    }

    /// <summary>A command that succeeds logs with the commit, and one that refuses the transaction logs at once.</summary>
    /// <returns>Why the command refuses the transaction, or null.</returns>
    private StoredResult? TakeLog(HandlerLog log, StoredResult? refusal, ApplyOutputs outputs)
    {
        if (refusal is not null && _isAttempt)
        {
            // An attempt may be repeated. Its other refusals take the ordered path anyway, and log there.
            return refusal.Status == CallStatus.Rejected ? StoredResult.Aborted(Slot, "its rejection has log lines") : refusal;
        }

        if (_isHolder && refusal?.Status != CallStatus.Aborted)
        {
            (refusal is null ? _logs : outputs.Logs).Add(log with { Trace = _ring.TraceOf(_commandId) });
        }

        return refusal;
    }

    /// <returns>Why the command's reply refuses the transaction, or null.</returns>
    private StoredResult? TakeReply(TransactionStep step, in CommandOutcome outcome, ApplyOutputs outputs)
    {
        ReplyWork[] replies = _isHolder && outcome.Tail is { Then.Length: > 0 } tail
            ? [new ReplyWork(_commandId, step.Key, _ring.Contract.Name, null, tail)]
            : [];
        if (!outcome.Result.KeepsChanges && _isAttempt && outcome.Tail is { Then.Length: > 0 })
        {
            // An attempt may be repeated, and the delegates of a rejection must run once.
            return StoredResult.Aborted(Slot, "its rejection has delegates");
        }

        if (!outcome.Result.KeepsChanges)
        {
            outputs.Replies.AddRange(replies);
            return outcome.Result;
        }

        if (_single is not null)
        {
            _singleResult = outcome.Result;
            _replies.AddRange(_isHolder && outcome.Computation is not null
                ? [new ReplyWork(_commandId, step.Key, _ring.Contract.Name, outcome.Computation, outcome.Tail ?? ReplyTail.Empty)]
                : replies);
            return null;
        }

        if (outcome.Result.IsDeferred || outcome.Result.IsComputedElsewhere)
        {
            return StoredResult.Failed(Slot, new NotSupportedException(
                "Its reply is deferred or computed by a delegate, and in a transaction nobody waits for one. Send it by itself."));
        }

        _replies.AddRange(replies);
        if (_values is not null)
        {
            new WireWriter(_values).Bytes(outcome.Result.Value.Span);
        }

        return _values?.WrittenCount > _valueRoom ? TransactionValues.TooLarge(Slot) : null;
    }

    /// <summary>An attempt that fails is repeated with locks, and counts then.</summary>
    private void Count(TransactionStep step, CallStatus status)
    {
        if (_isHolder && (!_isAttempt || status is CallStatus.Done or CallStatus.Rejected) && _ring.Contract.Find(step.Method) is { } command)
        {
            _ring.Activity?.Count(command, HandlerKind.Command, step.Key, status);
        }
    }

    private string NameOf(TransactionStep step) => ErrorText.StepName(_ring.Contract.Name, _ring.Contract.Find(step.Method)?.Name, step.Key);
}
