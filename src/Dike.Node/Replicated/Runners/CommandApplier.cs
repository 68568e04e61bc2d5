using System.Collections.Immutable;
using Dike.Inspection;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Takes a command from its entry to its recorded result. It runs at most once for its session and its idempotency key, and only if its group is
/// open and its key is free. Made by the <see cref="AppliedRing"/> for its current tables.
/// </summary>
internal sealed class CommandApplier(AppliedRing applier, CommandRunner runner, IHandlerNotes? notes)
{
    private readonly RecordTable _tables = applier.Tables;

    public CommandRules Rules => runner.Rules;

    /// <summary>Runs the steps of this ring's entries, in whatever ring.</summary>
    public StepRunner Steps => field ??= new(applier);

    /// <summary>Runs the steps on this ring's keys, of whatever ring's entry.</summary>
    public RingSteps RingSteps => field ??= new(applier, runner);

    public ProcedureRunner Procedures => field ??= new(applier, Steps, notes);

    /// <summary>Of this ring's procedures.</summary>
    public ProcedureWaits Waits { get; } = new();

    /// <summary>Of this ring's keys.</summary>
    public Reservations Reservations => field ??= new(Transactions);

    private MachineContract Contract => applier.Contract;

    private string RingName => applier.Description.Ring;

    private SessionTable Sessions => _tables.Sessions;

    private TransactionTable Transactions => _tables.Transactions;

    /// <summary>Applies a <see cref="LogEntryKind.Command"/> entry.</summary>
    public void Apply(in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        if (Sessionless.Is(entry.CommandId) && entry.Stamp is { IsClaim: true } claim && !applier.IsClosed)
        {
            ApplyOnce(entry, claim, at, applied, outputs);
            return;
        }

        if (Sessionless.Is(entry.CommandId))
        {
            StoredResult answer = Execute(entry, held: null, at, applied, outputs);
            Invariant.Require(!answer.IsDeferred, $"the command of slot {at.Slot} waits without a session");
            return;
        }

        Admission admission = Sessions.Admit(entry.CommandId, entry.AnsweredUpTo, at.LogTime, out StoredResult? result);
        if (admission != Admission.Execute)
        {
            runner.Points.Pass(at.Slot);
            applier.Chain.Advance(at.Slot, admission, null, CommandOutput.None);
            applied.Add(new AppliedCommand(entry.CommandId, admission, result));
            return;
        }

        if (entry.Stamp is { } stamp && !applier.IsClosed)
        {
            ApplyOnce(entry, stamp, at, applied, outputs);
            return;
        }

        if (Execute(entry, held: null, at, applied, outputs) is { AwaitsLevel: false } executed)
        {
            Sessions.Store(entry.CommandId, executed);
        }
    }

    /// <summary>Applies a leader's entry. A command that leaves the lock queue runs in that entry's slot.</summary>
    public void ApplyOwn(in LogEntry entry, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        var command = SystemCommands.DecodeDecided(entry, at.Slot);
        if (command is ResumeWaiter resume && Transactions.FindWaiter(new Slot(resume.Slot)) is { } waiter && Transactions.CanRun(waiter, at.LogTime))
        {
            Transactions.Remove(waiter);
            LogEntry resumed = waiter.ToCommand(applier.Description.Group, at.Slot, entry.Holder);
            Sessions.EndWait(waiter.CommandId, Execute(resumed, waiter, at, applied, outputs));
        }
        else
        {
            var context = new SystemContext(applier, at, null, applied, outputs) { IsHolder = applier.Holds(entry.Holder) };
            bool hasChanged = command is TransactionMessage message
                ? applier.TransactionRunner.Apply(message, context)
                : SystemRules.Apply(command, _tables, applier.Configuration.Id, at, applied);
            applier.Chain.Advance(at.Slot, entry.Kind, hasChanged ? (long)command.Kind : 0);
        }
    }

    /// <summary>Runs a timer or a message in the slot of the entry that names it.</summary>
    public StoredResult Execute(HeldCommand held, Holder holder, in SystemContext context)
    {
        LogEntry command = held.ToCommand(applier.Description.Group, context.At.Slot, holder, context.At.Header.TimerSalt);
        return Execute(command, held, context.At, context.Applied, context.Outputs);
    }

    private StoredResult ExecuteSystem(SystemCommand command, in LogEntry entry, in SystemContext context)
    {
        if (command is not TransactionMessage message)
        {
            return SystemRules.Execute(command, _tables, RingName, context.At);
        }

        if (SealRules.RefuseForeignKeys(message, _tables.Lineage, RingName, context.At.Slot) is { } refusal)
        {
            return refusal;
        }

        ExpiryRunner.ExpireKeysOf(message, entry.Holder, context);
        return applier.TransactionRunner.Run(message, entry, context);
    }

    /// <summary>A command with an idempotency key runs only if the key is new.</summary>
    private void ApplyOnce(in LogEntry entry, IdempotencyStamp stamp, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        StoredResult? first = Sessions.Idempotency.Find(stamp.Id)?.Result;
        StoredResult? result;
        if (first is null && !stamp.IsClaim)
        {
            result = Execute(entry, held: null, at, applied, outputs);
            if (result.AwaitsLevel)
            {
                return;
            }
        }
        else
        {
            result = first switch
            {
                null => _tables.Layouts.Sign(StoredResult.Done(at.Slot, default), entry),
                _ when !CallFingerprint.MayRepeat(entry, first) => _tables.Layouts.Sign(IdempotencyTable.Reused(at.Slot), entry),
                _ => first.IsDeferred ? null : first,
            };
            Admission admission = result is null ? Admission.InProgress : Admission.Known;
            runner.Points.Pass(at.Slot);
            applier.Chain.Advance(at.Slot, admission, result, CommandOutput.None);
            applied.Add(new AppliedCommand(entry.CommandId, admission, result));
        }

        if (result is not null && !Sessionless.Is(entry.CommandId))
        {
            Sessions.Store(entry.CommandId, result);
        }

        if (first is null)
        {
            Sessions.Idempotency.Put(new IdempotencyRecord(stamp.Id, at.LogTime + stamp.Retention, entry.CommandId, result!));
            Sessions.Idempotency.KeySeconds += stamp.Retention / TimeSpan.TicksPerSecond;
        }
    }

    private StoredResult Execute(in LogEntry entry, HeldCommand? held, in ApplyContext at, List<AppliedCommand> applied, ApplyOutputs outputs)
    {
        var context = new SystemContext(applier, at, held as Waiter, applied, outputs);
        bool hasRun = false;
        SystemCommand? command = null;
        CommandOutcome outcome;
        if (applier.IsClosed)
        {
            // It was proposed before the leader had applied the entry that closed the group.
            runner.Points.Pass(at.Slot);
            outcome = new(StoredResult.Aborted(at.Slot, RestoreTable.ClosedReason));
        }
        else if (Delivery.IsLocalIn(entry))
        {
            return Deliver(entry, context);
        }
        else if (applier.Skipped.Contains(at.Slot))
        {
            runner.Points.Pass(at.Slot);
            runner.Handler.DropLog();
            JoinAllRings(entry, at);
            outcome = applier.TransactionRunner.Skip(entry, at.Slot);
        }
        else if (entry.Method == TransactionPart.Tag)
        {
            runner.Points.Pass(at.Slot);
            command = context.Waiter?.Message ?? SystemCommands.DecodeDecided(entry, at.Slot);
            outcome = new(ExecuteSystem(command, entry, context));
        }
        else if (Transactions.IsLocked(entry.Key) || (held is null && MustKeepOrder(entry.Key)))
        {
            runner.Points.Pass(at.Slot);
            outcome = new(applier.TransactionRunner.Enqueue(entry, at));
        }
        else if (Contract.FindProcedure(entry.Method) is not null)
        {
            runner.Points.Pass(at.Slot);
            WatchAllocations(held);
            outcome = new(Procedures.Run(entry, held, context));
            applier.Log.Allocation.EndWatch(outcome.Result, Contract, entry, at.Slot);
            hasRun = outcome.Result.Status != CallStatus.Waiting;
        }
        else
        {
            Rules.BeforeCommand(entry, held, context);
            WatchAllocations(held);
            outcome = runner.Run(entry, held, at, out UnclaimedRun? unclaimed);
            applier.Log.Allocation.EndWatch(outcome.Result, Contract, entry, at.Slot);
            hasRun = Rules.AfterCommand(entry, held, unclaimed, context, ref outcome);
        }

        ErasureRules.Tag(outcome.Result, entry, command, _tables, RingName);
        StoredResult result = Commit(entry, outcome, hasRun, context);
        if (applier.Type.HasWorkflow && result.KeepsChanges)
        {
            WorkflowRefusals.FollowCancel(entry, held as OutboxItem, _tables);
        }

        return result;
    }

    /// <summary>A timer, message or waiter has left its table before it runs, so its entry cannot be taken back.</summary>
    private void WatchAllocations(HeldCommand? held)
    {
        if (held is null && _tables.Level >= FeatureLevels.UnfinishedCommands)
        {
            applier.Log.Allocation.Watch();
        }
    }

    /// <summary>Some replicas may have begun a skipped procedure, and a rollback leaves the rings that it has reached in its batch.</summary>
    private void JoinAllRings(in LogEntry entry, in ApplyContext at)
    {
        if (_tables.Level < FeatureLevels.UnfinishedCommands || Contract.FindProcedure(entry.Method) is null)
        {
            return;
        }

        foreach (AppliedRing ring in applier.Rings.Hosted.Where(ring => ring != applier && !ring.IsClosed))
        {
            ring.Join(at);
        }
    }

    /// <summary>A skip of a local delivery's slot is for the message that it runs.</summary>
    private StoredResult Deliver(in LogEntry entry, in SystemContext context)
    {
        var delivery = (Delivery)SystemCommands.DecodeDecided(entry, context.At.Slot);
        var outcome = new CommandOutcome(ExecuteSystem(delivery, entry, context));
        ErasureRules.Tag(outcome.Result, entry, delivery, _tables, RingName);
        StoredResult result = Commit(entry, outcome, hasRun: false, context);
        if (result.Status == CallStatus.Done)
        {
            LocalDeliveries.Complete(delivery, entry.Holder, context);
        }

        return result;
    }

    /// <summary>A claim makes plain commands wait, and their callers expect them to run in the order in which they were logged.</summary>
    private bool MustKeepOrder(string key) => applier.Type.HasUniqueRules && Transactions.IsContended(key);

    /// <summary>Records a command's result, and makes what it leaves part of the state.</summary>
    private StoredResult Commit(in LogEntry entry, in CommandOutcome outcome, bool hasRun, in SystemContext context)
    {
        (_, ApplyContext at, Waiter? waiter, List<AppliedCommand> applied, ApplyOutputs outputs) = context;

        // Delegates run on the process that held the request when the entry was proposed, and there only because it applies the entry now: the log
        // read again after a restart names an older boot, so nobody runs them a second time.
        bool isHolder = applier.Holds(entry.Holder);

        // A waiter's session keeps its result, so a retry under its id could never succeed.
        StoredResult result = outcome.Result.AwaitsLevel && waiter is not null ? outcome.Result with { Code = "" } : outcome.Result;
        if (result.TakeError() is { } thrown && isHolder)
        {
            var failed = new FailedHandler(Contract, entry.Method, entry.Key, at.Slot, thrown);
            outputs.FailedHandlers.Add(failed with { Trace = applier.TraceOf(entry.CommandId) });
        }

        // The command of an aborted result runs again, and logs then.
        if (runner.Handler.TakeLog(entry.Method, entry.Key, at.Slot) is { } log && isHolder && result.Status != CallStatus.Aborted)
        {
            outputs.Logs.Add(log with { Trace = applier.TraceOf(entry.CommandId) });
        }

        if (hasRun && isHolder && !outcome.Result.AwaitsLevel)
        {
            applier.Activity?.Count(Contract.Find(entry.Method)!, HandlerKind.Command, entry.Key, result.Status);
            outcome.Output.ReportDeadLetters(Contract, outputs.FailedWork);
        }

        _tables.Layouts.Sign(result, entry);
        result.Reply = isHolder && outcome.Computation is not null ? new RunningReply() : null;
        ImmutableArray<Func<ReplyContext, ValueTask>> then = outcome.Tail?.Then ?? [];
        if (isHolder && (outcome.Computation is not null || then.Length > 0))
        {
            outputs.Replies.Add(new ReplyWork(entry.CommandId, entry.Key, Contract.Name, outcome.Computation, outcome.Tail ?? ReplyTail.Empty));
        }

        applier.Chain.Advance(at.Slot, Admission.Execute, result, outcome.Output);
        applied.Add(new AppliedCommand(entry.CommandId, Admission.Execute, result));
        outcome.Output.Commit(_tables, applied);
        applier.Producers.Note(entry.Method, outcome.Output);
        applier.Keepers.Note(entry.Method, result, outcome.Output);
        return result;
    }
}
