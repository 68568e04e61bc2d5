using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Dike.Inspection;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Runs the commands of one part of a transaction on copies of their keys, each on what the one before has left, and gathers all that they do.
/// Nothing of the group changes. Owned by the <see cref="TransactionRunner"/>; empty between parts.
/// </summary>
/// <param name="applier">The group's state.</param>
/// <param name="runner">Runs handlers.</param>
internal sealed class PartRunner(AppliedRing applier, CommandRunner runner)
{
    private readonly SortedList<string, KeyChange> _changes = new(StringComparer.Ordinal);
    private readonly List<ReplyWork> _replies = [];
    private readonly List<HandlerLog> _logs = [];
    private readonly List<PendingChanges> _pending = [];
    private ArrayBufferWriter<byte>? _values;
    private CommandOutput _output = CommandOutput.None;
    private int _timersSet;
    private int _valueRoom;
    private Occasion _at;
    private CommandId _commandId;
    private bool _isHolder;
    private bool _isAttempt;

    // Set while a command runs that has come by itself.
    private (Holder Holder, HeldCommand? Held)? _single;
    private StoredResult? _singleResult;

    /// <summary>Runs a command that is no part of a transaction, and may therefore defer or compute its reply.</summary>
    /// <returns>Its result, and what it does unless that is a refusal.</returns>
    public (StoredResult Result, TransactionEffects? Effects) RunSingle(in LogEntry entry, HeldCommand? held, in Occasion at, ApplyOutputs outputs)
    {
        var address = new GroupAddress(applier.Description.Ring, applier.Contract.Name, entry.Key);
        var begin = new BeginTransaction([new TransactionPart(address, [new TransactionStep(entry.Method, entry.Key, entry.Arguments)])]);
        _single = (entry.Holder, held);
        bool isHolder = applier.Holds(entry.Holder);
        bool succeeds = TryRun(begin, at, entry.CommandId, isHolder, out TransactionEffects? effects, out StoredResult? refusal, outputs);
        StoredResult result = succeeds ? _singleResult! : refusal! with { Value = default };
        _single = null;
        _singleResult = null;
        return (result, effects);
    }

    /// <summary>Runs them, once.</summary>
    /// <param name="message">Has the commands.</param>
    /// <param name="at">Where in the log.</param>
    /// <param name="commandId">The id under which the caller has sent the transaction.</param>
    /// <param name="isHolder">Whether this process runs the delegates of their replies.</param>
    /// <param name="effects">What they do if all succeed.</param>
    /// <param name="refusal">Otherwise what the first came to that did not, with its name as the value.</param>
    /// <param name="outputs">Takes the delegates of a rejection.</param>
    /// <param name="firstStep">The number of the first command among those of its slot, from which its random numbers follow.</param>
    /// <exception cref="GroupHaltedException">As for any command.</exception>
    public bool TryRun(TransactionMessage message, in Occasion at, CommandId commandId, bool isHolder,
        [NotNullWhen(true)] out TransactionEffects? effects, [NotNullWhen(false)] out StoredResult? refusal, ApplyOutputs outputs, int firstStep = 0)
    {
        ImmutableArray<TransactionStep> steps = message.OwnSteps;
        (_at, _commandId, _isHolder, _isAttempt) = (at, commandId, isHolder, message is PreparePart { Id.IsAttempt: true });
        _valueRoom = message is BeginTransaction { Plan: GatheredVotes { Result.Status: CallStatus.Done } votes }
            ? TransactionValues.MostBytes - votes.Result.Value.Length
            : (message as PreparePart)?.ValueRoom ?? TransactionValues.MostBytes;
        _values = message.WantsValues ? new() : null;
        Invariant.Require(_changes.Count == 0 && !steps.IsEmpty, $"{steps.Length} commands behind {_changes.Count} changes");
        (effects, refusal) = (null, null);
        for (int index = 0; index < steps.Length && refusal is null; index++)
        {
            try
            {
                refusal = Run(steps[index], firstStep + index, outputs) is { } result
                    ? result with { Value = Encoding.UTF8.GetBytes(NameOf(steps[index])) }
                    : null;
                Count(steps[index], refusal?.Status ?? CallStatus.Done);
                if (refusal?.TakeError() is { } thrown && isHolder && !_isAttempt)
                {
                    var failed = new FailedHandler(applier.Contract, steps[index].Method, steps[index].Key, at.Slot, thrown);
                    outputs.FailedHandlers.Add(failed with { Trace = applier.TraceOf(commandId) });
                }
            }
            catch (Exception error) when (HandlerFailure.IsOfTheProcess(error) && error is not GroupHaltedException)
            {
                throw new GroupHaltedException(at.Slot, $"{error.GetType()} in {NameOf(steps[index])}, as part of a transaction, is a failure of this process, not a result: {error.Message}", error);
            }
        }

        _pending.ForEach(static pending => pending.Log.Undo());
        runner.Handler.Tickets.Promised.Clear();
        foreach (TransactionStep step in steps)
        {
            runner.Handler.Owed.DropUncommitted(step.Key);
        }

        if (refusal is null)
        {
            effects = new TransactionEffects([.. _changes.Values], _output)
            {
                Replies = [.. _replies],
                Logs = [.. _logs],
                Values = _values?.WrittenMemory ?? default,
            };
        }

        _changes.Clear();
        _replies.Clear();
        _logs.Clear();
        _pending.Clear();
        (_values, _output, _timersSet) = (null, CommandOutput.None, 0);
        return refusal is null;
    }

    /// <returns>Why the command refuses the transaction, or null.</returns>
    private StoredResult? Run(TransactionStep step, int index, ApplyOutputs outputs)
    {
        if (applier.Contract.FindProcedure(step.Method) is not null)
        {
            return ProcedureResults.InTransaction(_at.Slot);
        }

        string place = applier.Transactions.PlaceOf(step.Key);
        KeyChange? before = _changes.GetValueOrDefault(place);
        object? machine = before?.Machine;
        bool lacksKey = machine is null && applier.Contract.NeedsKey(step.Method) && (before is not null || !applier.States.Contains(place));
        if (lacksKey && !runner.Erasure.TriesMissing(step.Key))
        {
            return StoredResult.NotFound(_at.Slot);
        }

        if (machine is null && !runner.TryCopy(before is null ? applier.States.Find(place) : null, out machine, out Exception? failure))
        {
            return StoredResult.Failed(_at.Slot, failure);
        }

        PendingChanges? pending = before?.Pending ?? BeginChanges();
        Occasion at = _at.OfStep(index, _output.Timers.Length);
        var entry = new LogEntry(LogEntryKind.Command, 0, _commandId, 0, _single?.Holder ?? default, step.Method, step.Key, step.Arguments);
        CommandOutcome outcome = runner.RunOnCopy(ref machine, entry, _single?.Held, at, pending?.Log, out CommandContext? context);
        HandlerLog? log = runner.Handler.TakeLog(step.Method, step.Key, _at.Slot);
        if (lacksKey && !runner.Erasure.KeepOnlyErasure(context, outcome.Result, step.Method))
        {
            return StoredResult.NotFound(_at.Slot);
        }

        StoredResult? refusal = TakeReply(step, outcome, outputs) ?? Keep(step.Key, machine, pending, context);
        return log is null ? refusal : TakeLog(log, refusal, outputs);
    }

    /// <summary>A command that succeeds logs with the commit, and one that refuses the transaction logs at once.</summary>
    /// <returns>Why the command refuses the transaction, or null.</returns>
    private StoredResult? TakeLog(HandlerLog log, StoredResult? refusal, ApplyOutputs outputs)
    {
        if (refusal is not null && _isAttempt)
        {
            // An attempt may be repeated. Its other refusals take the ordered path anyway, and log there.
            return refusal.Status == CallStatus.Rejected ? StoredResult.Aborted(_at.Slot, "its rejection has log lines") : refusal;
        }

        if (_isHolder && refusal?.Status != CallStatus.Aborted)
        {
            (refusal is null ? _logs : outputs.Logs).Add(log with { Trace = applier.TraceOf(_commandId) });
        }

        return refusal;
    }

    /// <returns>Why the command's reply refuses the transaction, or null.</returns>
    private StoredResult? TakeReply(TransactionStep step, in CommandOutcome outcome, ApplyOutputs outputs)
    {
        ReplyWork[] replies = _isHolder && outcome.Tail is { Then.Length: > 0 } tail
            ? [new ReplyWork(_commandId, step.Key, applier.Contract.Name, null, tail)]
            : [];
        if (!outcome.Result.KeepsChanges && _isAttempt && outcome.Tail is { Then.Length: > 0 })
        {
            // An attempt may be repeated, and the delegates of a rejection must run once.
            return StoredResult.Aborted(_at.Slot, "its rejection has delegates");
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
                ? [new ReplyWork(_commandId, step.Key, applier.Contract.Name, outcome.Computation, outcome.Tail ?? ReplyTail.Empty)]
                : replies);
            return null;
        }

        if (outcome.Result.IsDeferred || outcome.Result.IsComputedElsewhere)
        {
            return StoredResult.Failed(_at.Slot, new NotSupportedException(
                "Its reply is deferred or computed by a delegate, and in a transaction nobody waits for one. Send it by itself."));
        }

        _replies.AddRange(replies);
        if (_values is not null)
        {
            new WireWriter(_values).Bytes(outcome.Result.Value.Span);
        }

        return _values?.WrittenCount > _valueRoom ? TransactionValues.TooLarge(_at.Slot) : null;
    }

    /// <summary>An attempt that fails is repeated with locks, and counts then.</summary>
    private void Count(TransactionStep step, CallStatus status)
    {
        if (_isHolder && (!_isAttempt || status is CallStatus.Done or CallStatus.Rejected) && applier.Contract.Find(step.Method) is { } command)
        {
            applier.Activity?.Count(command, HandlerKind.Command, step.Key, status);
        }
    }

    private PendingChanges? BeginChanges()
    {
        if (!applier.Type.HasStateCollections)
        {
            return null;
        }

        _pending.Add(new PendingChanges(applier.Type));
        return _pending[^1];
    }

    private StoredResult? Keep(string key, object machine, PendingChanges? pending, CommandContext? context)
    {
        bool isForgotten = context is { IsForgotten: true };
        ReadOnlySpan<byte> state = [];
        if (!isForgotten && pending is null && !applier.States.TryExport(machine, out state, out Exception? failure))
        {
            return StoredResult.Failed(_at.Slot, failure);
        }

        string place = applier.Transactions.PlaceOf(key);
        _changes[place] = new KeyChange(place, isForgotten ? null : machine, state.ToArray()) { Pending = isForgotten ? null : pending };
        var output = CommandOutput.Of(context, applier.Contract.Scope, _at, _timersSet);
        _output = _output.Then(output, applier.Timers.Calls);
        runner.Handler.Owed.NoteUncommitted(key, output);
        _timersSet += context?.Timers.Count ?? 0;
        foreach ((CommandId answered, _) in output.Answers)
        {
            runner.Handler.Tickets.Promised.Add(answered);
        }

        return null;
    }

    private string NameOf(TransactionStep step) => ErrorText.StepName(applier.Contract.Name, applier.Contract.Find(step.Method)?.Name, step.Key);
}
