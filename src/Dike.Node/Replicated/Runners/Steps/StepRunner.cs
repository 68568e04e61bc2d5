using System.Collections.Immutable;
using System.Text;
using Dike.Compatibility;
using Dike.Inspection;
using Dike.Paxos;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Replicated;

/// <summary>
/// Runs commands and queries of any rings of the log within one entry, each on what the earlier ones have left, and commits all or none.
/// Between <see cref="Begin"/> and <see cref="End"/>, the first step that cannot succeed leaves a <see cref="Refusal"/> or an
/// <see cref="Obstacle"/>, and no further one may run. Owned by the <see cref="CommandApplier"/> of the entry's ring.
/// </summary>
internal sealed class StepRunner(AppliedRing applier)
{
    /// <summary>One large procedure must not hold memory for good.</summary>
    private const int KeptSteps = 1_024;

    /// <summary>The lines of all steps wait for the commit. They are not replicated, so too many must not reject it.</summary>
    private const int MostLines = 10_000;

    private static readonly HandlerLine[] Overflow =
        [new(LogLevel.Warning, default, new("These commands have logged more than 10,000 lines, and the rest were dropped.", []), null, [])];

    private readonly List<RingSteps> _rings = [];
    private readonly List<(AppliedRing Ring, string Key, MethodContract? Method)> _visits = [];
    private readonly List<(AppliedRing Ring, uint Method, CommandOutput Output)> _outputs = [];
    private readonly List<ReplyWork> _replies = [];
    private readonly List<(AppliedRing Ring, HandlerLog Log)> _logs = [];
    private SystemContext _context;
    private CommandId _commandId;
    private Holder _holder;
    private HeldCommand? _held;
    private bool _isHolder;
    private bool _isCommitted;
    private int _commands;
    private int _lines;

    /// <summary>What the steps come to, with the name of the step that has caused it as the value.</summary>
    public StoredResult? Refusal { get; private set; }

    /// <summary>The machine and method of that step, without its key, or null.</summary>
    public string? RefusedCall { get; private set; }

    /// <summary>Whether the refusal is a rejection by the user's code, and not by a rule of the group.</summary>
    public bool IsRejectedByHandler { get; private set; }

    public Obstacle? Obstacle { get; private set; }

    /// <summary>Whether the refusal is only for want of a claim that a leader's calls could make, if the command were prepared.</summary>
    public bool NeedsClaimCalls { get; set; }

    public bool HasStopped => Refusal is not null || Obstacle is not null;

    /// <summary>Whether it runs outside the log, and only queries.</summary>
    public bool IsReading { get; private set; }

    public Slot Slot => _context.At.Slot;

    /// <summary>How many keys have had a command.</summary>
    public int ChangedKeys { get; private set; }

    /// <summary>The arguments of all timers, messages, effects and events so far.</summary>
    public long OutputBytes { get; private set; }

    /// <summary>How many of those there are, with the answers to tickets and the delegates of replies.</summary>
    public int OutputItems { get; private set; }

    /// <summary>The values of those answers.</summary>
    public long AnswerBytes { get; private set; }

    public StepGrowth Growth { get; private set; }

    /// <summary>The rings that take part so far. A claim may add one.</summary>
    public IReadOnlyList<RingSteps> Rings => _rings;

    /// <param name="entry">The command that the steps belong to.</param>
    /// <param name="held">What that runs from, or null.</param>
    /// <param name="context">The place in the log.</param>
    public void Begin(in LogEntry entry, HeldCommand? held, in SystemContext context)
    {
        Reset(context);
        _commandId = entry.CommandId;
        _holder = entry.Holder;
        _held = held is Waiter ? null : held;
        _isHolder = applier.Holds(entry.Holder);
    }

    /// <summary>Begins queries on the applied state.</summary>
    public void BeginReading(long utcTicks, ApplyOutputs outputs)
    {
        var at = new ApplyContext(default, applier.Version.Number, applier.Applied, Math.Max(applier.LogTime, utcTicks));
        Reset(new SystemContext(applier, at, null, [], outputs));
        IsReading = true;
        _isHolder = true;
    }

    /// <summary>Has a ring of this log take part.</summary>
    /// <returns>Null if it is closed.</returns>
    public RingSteps? Enter(AppliedRing ring)
    {
        RingSteps steps = ring.Commands.RingSteps;
        if (_rings.Contains(steps))
        {
            return steps;
        }

        if (ring.IsClosed)
        {
            Wait(new Obstacle(ObstacleKind.ClosedRing, ring) { Reason = ProcedureResults.Closed(ring) });
            return null;
        }

        ApplyContext at = _context.At;
        if (IsReading)
        {
            at = at with { Header = at.Header with { Settings = ring.OwnSettings?.Invoke() } };
        }
        else if (ring != applier)
        {
            at = ring.Join(at);
        }

        steps.Begin(at, isWriting: !IsReading);
        _rings.Add(steps);
        return steps;
    }

    /// <summary>Precedes each use of a key. A reader passes a lock whose transaction cannot have committed anywhere, as a query does.</summary>
    /// <returns>False if a transaction has the key.</returns>
    public bool TryVisit(RingSteps ring, string key, MethodContract? method = null)
    {
        Invariant.Require(!HasStopped && !_isCommitted, $"a step of slot {Slot} follows the last one");
        TransactionTable locks = ring.AppliedRing.Transactions;
        if (locks.IsLocked(key) && (!IsReading || locks.HolderOf(key)!.IsInDoubt))
        {
            Wait(new Obstacle(ObstacleKind.LockedKey, ring.AppliedRing) { Key = key });
            return false;
        }

        _visits.Add((ring.AppliedRing, key, method));
        return true;
    }

    /// <inheritdoc cref="RingSteps.Expire"/>
    public void Expire(RingSteps ring, string key)
    {
        if (ring.AppliedRing.Expiry is not null && !IsReading)
        {
            ring.Expire(key, ++_commands, _holder, _context);
        }
    }

    /// <returns>Its value, or null if the steps have stopped.</returns>
    public ReadOnlyMemory<byte>? Call(RingSteps ring, MethodContract method, string key, ReadOnlyMemory<byte> arguments)
    {
        if (!TryVisit(ring, key, method))
        {
            return null;
        }

        StoredResult result = method.IsQuery ? ring.Query(method.Tag, key, arguments.Span) : Command(ring, method, key, arguments);
        TakeLog(ring, method.Tag, key, result);
        if (result.Status == CallStatus.Done)
        {
            return result.Value;
        }

        if (result.Status == CallStatus.ContractMismatch)
        {
            result = StoredResult.Failed(Slot, new ArgumentException($"It cannot take these arguments: {result.LocalMessage}", nameof(arguments)));
        }

        if (result.TakeError() is { } thrown && _isHolder)
        {
            var failed = new FailedHandler(ring.AppliedRing.Contract, method.Tag, key, Slot, thrown);
            OutputsOf(ring.AppliedRing).FailedHandlers.Add(failed with { Trace = applier.TraceOf(_commandId) });
        }

        IsRejectedByHandler |= method.IsQuery && result is { Status: CallStatus.Rejected, IsNotFound: false };
        Count(ring.AppliedRing, key, method, result.Status);
        RefusedCall = $"{ring.AppliedRing.Contract.Name}.{method.Name}";
        Refuse(result, ring.AppliedRing.Contract, method.Tag, key);
        return null;
    }

    /// <summary>Makes the entry's own command the first step. The caller commits its output, and starts its delegates.</summary>
    /// <remarks>It runs again only without <paramref name="unclaimed"/>: its state has failed the check, which a restored machine may pass.</remarks>
    public CommandOutcome RunOwn(RingSteps ring, in LogEntry entry, HeldCommand? held, UnclaimedRun? unclaimed)
    {
        CommandOutcome outcome = unclaimed is null ? ring.Run(entry, held, number: 0) : ring.Redo(entry, unclaimed);
        TakeLog(ring, entry.Method, entry.Key, outcome.Result);
        return outcome;
    }

    /// <summary>Stops the steps, unless they have stopped.</summary>
    public void Refuse(StoredResult result) => Refusal ??= HasStopped ? null : result;

    /// <summary>The same in the name of the procedure's own code.</summary>
    public void Reject(StoredResult result)
    {
        IsRejectedByHandler |= !HasStopped && result.Status == CallStatus.Rejected;
        Refuse(result);
    }

    /// <summary>The same in the name of one step.</summary>
    public void Refuse(StoredResult result, MachineContract machine, uint method, string key) =>
        Refuse(result with { Value = Encoding.UTF8.GetBytes(ErrorText.StepName(machine.Name, machine.Find(method)?.Name, key)) });

    /// <inheritdoc cref="Refuse(StoredResult)"/>
    public void Wait(Obstacle obstacle) => Obstacle ??= HasStopped ? null : obstacle;

    /// <summary>Claims the unique values that keys have gained, and then makes all that the steps have done part of the state.</summary>
    /// <returns>False if the steps have stopped.</returns>
    public bool TryCommit()
    {
        if (HasStopped || !LocalClaims.TryTakeAll(this))
        {
            return false;
        }

        _isCommitted = true;
        _rings.ForEach(static ring => ring.Keep());
        foreach ((AppliedRing ring, uint method, CommandOutput output) in _outputs)
        {
            Commit(ring, method, output);
        }

        _context.Outputs.Replies.AddRange(_replies);
        foreach ((AppliedRing ring, HandlerLog log) in _logs)
        {
            OutputsOf(ring).Logs.Add(log);
        }

        foreach ((AppliedRing ring, string key, MethodContract? method) in _visits)
        {
            Count(ring, key, method, CallStatus.Done);
            if (method is { Name: GeneratedCommands.Cancel } && ring.Type.HasWorkflow)
            {
                WorkflowRefusals.FollowCancel(
                    new LogEntry(LogEntryKind.Command, 0, _commandId, 0, default, method.Tag, key, default), null, ring.Tables);
            }
        }

        return true;
    }

    /// <summary>The <see cref="StoredResult.Participants"/> of a result that may hold data of any key that was used, or of the entry's own.</summary>
    public ImmutableArray<ulong> TagsWith(string key)
    {
        Span<ulong> tags = _visits.Count < 64 ? stackalloc ulong[_visits.Count + _rings.Count + 1] : new ulong[_visits.Count + _rings.Count + 1];
        int count = 0;
        tags[count++] = KeyTag.Of(applier.Description.Ring, key);
        foreach ((AppliedRing ring, string visited, _) in _visits)
        {
            tags[count++] = KeyTag.Of(ring.Description.Ring, visited);
        }

        foreach (RingSteps ring in _rings)
        {
            tags[count++] = ring.AppliedRing == applier ? tags[0] : KeyTag.OfRing(ring.AppliedRing.Description.Ring);
        }

        tags.Sort();
        count = 1;
        foreach (ulong tag in tags[1..])
        {
            tags[count] = tag;
            count += tag == tags[count - 1] ? 0 : 1;
        }

        return [.. tags[..count]];
    }

    /// <summary>Takes back all steps, unless they are committed.</summary>
    public void End()
    {
        foreach (RingSteps ring in _rings)
        {
            if (!_isCommitted)
            {
                ring.Undo();
            }

            ring.End();
        }

        _rings.Clear();
        Empty(_visits);
        Empty(_outputs);
        Empty(_replies);
        Empty(_logs);
        _held = null;
        Refusal = null;
        RefusedCall = null;
        IsRejectedByHandler = false;
        Obstacle = null;
    }

    private static void Empty<T>(List<T> list)
    {
        list.Clear();
        list.Capacity = Math.Min(list.Capacity, KeptSteps);
    }

    private void Reset(in SystemContext context)
    {
        Invariant.Require(_rings.Count == 0 && !HasStopped, $"the steps of slot {Slot} have not ended");
        _context = context;
        _commandId = CommandId.None;
        _commands = 0;
        _isCommitted = false;
        IsReading = false;
        NeedsClaimCalls = false;
        ChangedKeys = 0;
        OutputBytes = 0;
        OutputItems = 0;
        AnswerBytes = 0;
        Growth = default;
        _lines = 0;
    }

    private StoredResult Command(RingSteps ring, MethodContract method, string key, ReadOnlyMemory<byte> arguments)
    {
        Invariant.Require(!IsReading, $"the command {method.Name} runs outside the log");
        Expire(ring, key);
        applier.Log.Trail.NoteStep(key, arguments.Span);
        int number = ++_commands;
        int changed = ring.Changed.Length;
        int keys = ring.AppliedRing.States.Count;
        var entry = new LogEntry(LogEntryKind.Command, 0, _commandId, 0, default, method.Tag, key, arguments);
        CommandOutcome outcome = ring.Run(entry, _held is null ? null : new HeldStep(_held, number), number);
        ChangedKeys += ring.Changed.Length - changed;
        Growth = Growth.With(ring.AppliedRing.States.Count - keys, arguments.Length);
        IsRejectedByHandler = outcome.IsRejectedByHandler;
        if (outcome.Result.IsDeferred || outcome.Result.IsComputedElsewhere)
        {
            return StoredResult.Failed(Slot, new NotSupportedException(
                "Its reply is deferred or computed by a delegate, and neither a procedure nor a transaction waits for one. Send it by itself."));
        }

        OutputItems += outcome.Tail?.Then.Length ?? 0;
        if (_isHolder && outcome.Tail is { Then.Length: > 0 } tail)
        {
            var reply = new ReplyWork(_commandId, key, ring.AppliedRing.Contract.Name, null, tail);
            (outcome.Result.KeepsChanges ? _replies : _context.Outputs.Replies).Add(reply);
        }

        if (!ReferenceEquals(outcome.Output, CommandOutput.None))
        {
            _outputs.Add((ring.AppliedRing, method.Tag, outcome.Output));
            OutputBytes += outcome.Output.Timers.Sum(timer => (long)timer.Arguments.Length);
            OutputBytes += outcome.Output.Drafts.Sum(draft => (long)draft.Item.Arguments.Length);
            OutputItems += outcome.Output.Timers.Length + outcome.Output.Drafts.Length + outcome.Output.Answers.Length;
            AnswerBytes += outcome.Output.Answers.Sum(answer => (long)answer.Result.Value.Length);
        }

        return outcome.Result;
    }

    /// <summary>A step that succeeds logs with the commit, and one that refuses logs at once.</summary>
    private void TakeLog(RingSteps ring, uint method, string key, StoredResult result)
    {
        if (ring.TakeLog(method, key) is not { } lines || !_isHolder || result.Status == CallStatus.Aborted)
        {
            return;
        }

        HandlerLog log = lines with { Trace = applier.TraceOf(_commandId) };
        if (!result.KeepsChanges)
        {
            OutputsOf(ring.AppliedRing).Logs.Add(log);
        }
        else if (_lines <= MostLines)
        {
            _lines += log.Lines.Count;
            _logs.Add((ring.AppliedRing, _lines > MostLines ? log with { Lines = Overflow } : log));
        }
    }

    /// <summary>The node logs what a step has done under the name of that step's ring.</summary>
    private ApplyOutputs OutputsOf(AppliedRing ring) => ring.Ring is { } hosted ? _context.Outputs.Of(hosted.Group) : _context.Outputs;

    private void Commit(AppliedRing ring, uint method, CommandOutput output)
    {
        applier.Chain.Advance(Slot, Admission.Execute, null, output);

        // What a message causes continues its chain, in whatever ring.
        (OutboxItem?, string) cause = ring.Outbox.Cause;
        ring.Outbox.Cause = applier.Outbox.Cause;
        output.Commit(ring.Tables, _context.Applied);
        ring.Outbox.Cause = cause;
        ring.Producers.Note(method, output);
        if (_isHolder)
        {
            output.ReportDeadLetters(ring.Contract, OutputsOf(ring).FailedWork);
        }
    }

    private void Count(AppliedRing ring, string key, MethodContract? method, CallStatus status)
    {
        if (_isHolder && method is not null)
        {
            ring.Activity?.Count(method, method.IsQuery ? HandlerKind.Query : HandlerKind.Command, key, status);
        }
    }
}
