using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>Takes an instance from phase to phase, during one command.</summary>
internal sealed class WorkflowInstance<T>(WorkflowEngine<T> engine, T machine, CommandContext context, WorkflowHistory history)
    where T : class, IStateMachine<T>
{
    /// <summary>The arguments of the timers that belong to no step.</summary>
    public const int NextRound = -1, Expiry = WorkflowCatalog.ExpiryStep;

    private readonly int _storedEvents = history.Events.Count;

    /// <summary>The replay after which the instance waits for a step, and its method.</summary>
    private (WorkflowReplay Replay, WorkflowMethod<T> Method)? _waiting;

    /// <summary>The signals that start the next instance, once the end of this one is saved.</summary>
    private List<CarriedSignal>? _carried;

    public WorkflowHistory History => history;

    /// <summary>The run whose history this is, as long as that has only gained events. Otherwise null.</summary>
    public SuspendedRun? Suspended { get; set; }

    /// <summary>False while the command must do what release 0.4 does.</summary>
    public bool HasScopes => context.HasScopes;

    public UpdateCallers Updates => field ??= new(engine.Catalog, machine, context, history);

    private bool UsesCheckedBlocks => context.Level >= FeatureLevels.CheckedBlocks;

    private bool KeepsOwedWork => context.Level >= FeatureLevels.OwedWork;

    private long Now => context.Time.UtcTicks;

    private StepActions<T> Actions => field ??= new(engine.Calls, machine, context, history, HasScopes);

    private StoredInputs Inputs => field ??= new(engine.Catalog, machine, history);

    /// <summary>Begins a round. It keeps the unread signals, and the input unless there is a new one.</summary>
    public void Begin(object?[]? input)
    {
        // A command that starts a later step has no caller who could wait for the level.
        context.RequireLevel(FeatureLevels.Background);
        Updates.EndRound(WorkflowPhase.Running);
        engine.Catalog.State?.Begin(machine, history.Phase);
        engine.Catalog.Instances?.Begin(machine, history, engine.Catalog.Result, Now);
        if (engine.Catalog.Instances is not null)
        {
            // Below that level, the ids of an instance's steps do not follow from a secret of its own.
            context.RequireLevel(FeatureLevels.WorkflowScopes);
        }

        if (history.HasEnded)
        {
            engine.Calls.Timer(context.Cancel(machine), Expiry);
            engine.Catalog.Result?.Clear(machine);
            history.IsCancelPending = false;
        }

        if (HasScopes && history is { Phase: WorkflowPhase.NotStarted, Events.Count: > 0 })
        {
            new EarlySignals<T>(engine, machine, context, history).FollowStart();
        }

        Actions.LetGo();
        StoredEvent[] unread = engine.Catalog.KeepOnly(machine, history.Events.Where(one => one.IsUnread));
        history.Steps.Clear();
        history.Events.Clear();
        history.Events.AddRange(unread);
        bool isNextRound = history.Phase is WorkflowPhase.Running or WorkflowPhase.Failed;
        history.Phase = WorkflowPhase.Running;
        history.Pin = "";
        history.Stamp = null;
        history.Error = null;
        history.FailureCode = null;
        history.Open = OpenWork.Unknown;
        history.IsFailureDismissed = false;
        history.ExtraSteps = 0;
        history.StartedAt = Now;
        DrawSecret(isNextRound);
        if (!history.IsCancelPending)
        {
            history.Cancel = null;
        }

        Inputs.Replace(input ?? Inputs.Read(0));
    }

    /// <summary>Stores an unread signal. With an input, it can start the next instance.</summary>
    public void AddSignal(string name, object? signal, long time, object?[]? input)
    {
        int place = input is null ? 0 : Inputs.Add(input);
        int value = engine.Catalog.Steps[name].Values!.Add(machine, signal);
        history.Events.Add(new StoredEvent(time, -1, name, value, IsUnread: true) { Input = place });
    }

    /// <summary>Notes the outcome of a call.</summary>
    public void Record(int index, CallOutcome outcome)
    {
        (_, string? code, string? error, object? value, bool hadNoEffect) = outcome;
        StoredStep step = history.Steps[index];
        step.HadNoEffect = hadNoEffect;
        step.Code = code;
        step.Error = error;
        if (error is null)
        {
            int place = engine.Catalog.Steps.GetValueOrDefault(step.Name)?.Values?.Add(machine, value) ?? -1;
            history.End(index, WorkflowStepOutcome.Succeeded, Now, place);
        }
        else if (HasScopes)
        {
            // The driver ends it, because a cancel may be thrown in place of the failure.
            if (history.Phase != WorkflowPhase.Running && step.StoppedBy == StopCause.None)
            {
                history.End(index, WorkflowStepOutcome.Failed, Now);
            }
        }
        else if (step.Kind == StepKind.Workflow && code == WorkflowCodes.Cancelled && history.IsCancelPending)
        {
            history.IsCancelPending = !step.IsAwaited || history.Steps.Exists(other => other.IsAwaited && other != step);
            history.End(index, WorkflowStepOutcome.Cancelled, Now);
        }
        else
        {
            history.End(index, WorkflowStepOutcome.Failed, Now);
        }
    }

    /// <param name="mode">The mode.</param>
    /// <param name="unwinding">Of a failed instance, the method that must still run compensation; otherwise null.</param>
    public Reply Cancel(WorkflowCancelMode mode, WorkflowMethod<T>? unwinding = null)
    {
        // A second click must not interrupt the compensation of the first.
        if (history.Cancel is null || mode > history.Cancel)
        {
            history.Cancel = mode;
            history.IsCancelPending = true;
        }

        Actions.StopCallsAgain();
        if (unwinding is not null)
        {
            history.IsFailureDismissed = true;
            return Resume(unwinding);
        }

        if (history.Phase == WorkflowPhase.Failed || (history.Phase == WorkflowPhase.Running && mode == WorkflowCancelMode.Terminate))
        {
            engine.Calls.Alarm(context.Cancel(machine));
            Actions.InterruptAll();
            Finish(WorkflowPhase.Cancelled);
        }

        return Advance();
    }

    public Reply Resume(WorkflowMethod<T> method)
    {
        engine.Calls.Alarm(context.Cancel(machine));
        history.Phase = WorkflowPhase.Running;
        history.Error = null;
        history.FailureCode = null;
        history.Open = OpenWork.Unknown;
        history.Steps.ForEach(step => step.IsCause = false);
        Run(method);
        return Save();
    }

    /// <summary>Runs the method as far as it gets. A failed instance only collects its events, for a retry.</summary>
    public Reply Advance()
    {
        if (history.Phase != WorkflowPhase.Running)
        {
            return Save();
        }

        if (engine.Code.Choose(machine, context.Key, history, HasScopes) is { } method)
        {
            Run(method);
        }
        else
        {
            FailUnreplayed($"The workflow was edited, and {engine.Code.FindMismatch(engine.Code.Current, machine, context.Key)}");
        }

        return Save();
    }

    public Reply Save()
    {
        if (history is { Parent: { IsWaiting: true } parent, Phase: not WorkflowPhase.Running })
        {
            AskResult outcome = history.Phase switch
            {
                WorkflowPhase.Completed => default,
                WorkflowPhase.Cancelled => new(default, AskOutcome.Rejected, WorkflowCodes.Cancelled, "The workflow was cancelled."),
                _ => new(default, AskOutcome.Failed, history.FailureCode, history.Error),
            };
            engine.Calls.AnswerParent(context, parent, outcome, engine.ResultOf(machine));
            history.Parent = parent with { IsWaiting = false };
        }

        history.ChangedAt = Now;
        if (_carried is { Count: > 0 } carried)
        {
            BeginNextInstance(carried);
        }

        // A suspended run keeps this object, and must count as a replay of the stored bytes does.
        history.KnownEvents = history.Events.Count;
        engine.Catalog.HistoryOf(machine) = Suspend() ?? HistoryCodec.Write(history);
        return Reply.Done;
    }

    /// <summary>The first signal starts one instance only, so a workflow that never reads it does not run for ever.</summary>
    private void BeginNextInstance(List<CarriedSignal> carried)
    {
        WorkflowInvariant.Require(history is { HasEnded: true, Events.Count: 0 }, "a signal starts an instance beside another");
        _carried = null;
        history.Parent = null;
        history.Progress = null;
        BeginLater(carried[0].Input);
        foreach ((int index, CarriedSignal signal) in carried.Index())
        {
            AddSignal(signal.Event.Signal, signal.Value, signal.Event.Time, index == 0 ? null : signal.Input);
        }
    }

    /// <summary>The round runs in a command of its own, so a workflow that only starts over cannot hang its node.</summary>
    private void BeginLater(object?[] input)
    {
        Begin(input);
        engine.Calls.Timer(context.After(machine, TimeSpan.Zero), NextRound);
    }

    /// <summary>Leaves the replay to the replica, for the next command.</summary>
    /// <returns>The bytes of the history, or null if the replay is dropped.</returns>
    private ImmutableArray<byte>? Suspend()
    {
        if (context.Handover is not { } handover || history.Steps.Count < handover.LeastSteps
            || _waiting is not var (replay, method) || !SuspendedRun.CanSuspend(replay))
        {
            return null;
        }

        handover.Left = Suspended?.Replay == replay ? Suspended : new SuspendedRun(replay, method);
        return handover.Left.Suspend();
    }

    /// <summary>A round's secret follows from the round before, so a restored instance repeats its later rounds under the same ids too.</summary>
    private void DrawSecret(bool isNextRound)
    {
        if (isNextRound && history.Secret is { } previous)
        {
            history.Secret = previous.DrawSecret(0, 0, ordinal: 0);
        }
        else
        {
            history.Secret = HasScopes ? context.NewSecret() : null;
        }

        if (history.Secret is null)
        {
            history.Seed = BinaryPrimitives.ReadUInt128BigEndian(context.UniqueId().ToByteArray(bigEndian: true));
            history.Rules = WorkflowRules.Initial;
        }
        else
        {
            history.Seed = history.Secret.DrawSecret(0, 0, ordinal: 1).Value;
            history.Rules = context.KeepsSignals ? WorkflowRules.YieldingLosers : WorkflowRules.Scopes;
        }
    }

    private void Run(WorkflowMethod<T> method)
    {
        history.CanRecordPatches = HasScopes;
        if (context.Refusals is not null && KeepsOwedWork)
        {
            history.AdoptOwnRefusals();
        }

        var live = new LiveCommand(context, _storedEvents, IsFirstRun: history.Pin.Length == 0, Updates);
        RefusedRun<T>? refused = context.Refusals is { } refusals ? new(engine, machine, history, live, refusals) : null;
        refused?.RefuseAssignments(method);
        history.Live = live;
        Updates.BeginRun();
        WorkflowReplay replay = Suspended?.Method == method
            ? WorkflowCode<T>.Continue(Suspended.Replay, machine)
            : engine.Code.Replay(method, machine, context.Key, history);
        if (replay.Runner.HasCancelled && !HasScopes)
        {
            replay.Fault = "Within and Cancel need feature level 7. Retry it once 'dike status' shows that level";
        }

        if (replay.HasControlledStep && !HasScopes)
        {
            replay.Fault = "Fail and the options of a call need feature level 7. Retry it once 'dike status' shows that level";
        }

        IStopPolicy policy = HasScopes ? new ScopedStopPolicy<T>(Actions, history, UsesCheckedBlocks) : new NamedStopPolicy<T>(Actions, history);
        bool breaksDeadlocks = HasScopes && context.Level >= FeatureLevels.BrokenDeadlocks;
        new StepDriver<T>(Actions, policy, history, refused) { BreaksDeadlocks = breaksDeadlocks }.Drive(replay);
        history.Live = null;
        if (replay.Fault is { } fault)
        {
            Updates.DropAnswersOfRun();
            FailUnreplayed($"The workflow cannot continue, because {fault}");
            return;
        }

        Updates.Refuse(replay.RefusedUpdates);
        engine.Catalog.State?.Publish(machine, replay);
        history.Pin = method.Pin;
        history.Stamp = HasScopes ? method.StampWith(replay.ReachedPatches) : null;
        history.Progress = replay.Context.Progress;
        if (refused?.Final is { } last && (!replay.HasReturned || replay.Open.Exists(step => step.IsAwaited)))
        {
            FailUnreplayed(last.ToException().Message, last.Code);
            if (history is { Cancel: not null, Open: OpenWork.Method })
            {
                // This was the run of its compensation, so another cancel would end alike.
                history.Open = OpenWork.Compensation;
            }
        }
        else if (HasScopes)
        {
            Judge(replay, method);
        }
        else
        {
            JudgeByNames(replay);
        }
    }

    private void Judge(WorkflowReplay replay, WorkflowMethod<T> method)
    {
        history.IsCancelPending = history.Cancel is not null && replay.Root.Scope.ThrownCancel is null;
        Actions.DismissHandledChildren(replay);
        bool isBusy = replay.Open.Exists(step => step.IsAwaited || step.Stored is { IsUnderWay: true, StoppedBy: not StopCause.None });
        if (isBusy && !replay.HasFailed)
        {
            _waiting = (replay, method);
            return;
        }

        if (WorkflowFailure.Of(replay, KeepsOwedWork, UsesCheckedBlocks) is { } failure)
        {
            failure.Causes.ForEach(step => step.IsCause = true);
            history.Open = failure.Open;
            Fail(failure.Error, failure.Code);
        }
        else
        {
            Conclude(replay);
        }
    }

    /// <summary>Frozen, like the <see cref="NamedStopPolicy{T}"/>.</summary>
    private void JudgeByNames(WorkflowReplay replay)
    {
        if (replay.Root.Failure is { } failure and not WorkflowCancelledException)
        {
            (failure.GetBaseException() as WorkflowStepException)?.Steps.ForEach(step => step.IsCause = true);
            Fail(failure is WorkflowStepException ? failure.Message : failure.GetType().Name);
        }
        else if (replay.Steps.Exists(step => step.IsAwaited))
        {
            return;
        }
        else if (replay.FindLostCompensation() is [var first, ..] lost)
        {
            lost.ForEach(step => step.Stored.IsCause = true);
            Fail(first.Task.Failure!.Message);
        }
        else
        {
            Conclude(replay);
        }
    }

    private void Conclude(WorkflowReplay replay)
    {
        if (replay.Root.Failure is not null)
        {
            Finish(WorkflowPhase.Cancelled);
        }
        else if (replay is { HasReturned: true, Refusals.Unheard: { } refusal })
        {
            WorkflowInvariant.Require(history.Cancel is not null, "an instance completes on a state that was rolled back");
            history.Error = refusal.ToException().Message;
            Finish(WorkflowPhase.Cancelled);
        }
        else if (replay.NextInput is { } input)
        {
            BeginLater(input);
        }
        else if (replay.Root.HasEnded)
        {
            // From level 9, only a class without a state gets here.
            if (replay.Refusals.Standing is { } caught)
            {
                history.Error = $"Dike has refused and rolled back its state ({caught.Code}). The workflow has caught that, and has continued.";
            }

            engine.Catalog.Result?.Add(machine, replay.Root.Value);
            Finish(WorkflowPhase.Completed);
        }
        else
        {
            if (HasScopes && context.Level >= FeatureLevels.BrokenDeadlocks)
            {
                // They have caught every exception, so a cancel could not unwind them either.
                history.Open = OpenWork.Compensation;
            }

            Fail("The workflow's helpers wait for each other, and for no step");
        }
    }

    /// <summary>The method has not ended, so its compensation is open unless it has done nothing yet.</summary>
    private void FailUnreplayed(string error, string? code = null)
    {
        if (HasScopes)
        {
            history.Open = history.Steps.Exists(step => step.MayHaveHappened) ? OpenWork.Method : OpenWork.None;
        }

        Fail(error, code);
    }

    private void Fail(string error, string? code = null)
    {
        Updates.EndRound(WorkflowPhase.Failed);
        history.Phase = WorkflowPhase.Failed;
        history.Error = error;
        history.FailureCode = code;
        engine.Calls.Alarm(context.After(machine, TimeSpan.Zero));
    }

    /// <summary>Drops all values but the result, so that an instance which has ended holds up no deploy.</summary>
    private void Finish(WorkflowPhase phase)
    {
        Updates.EndRound(phase);
        engine.Catalog.State?.End(machine);
        Actions.LetGo();
        history.Phase = phase;
        if (context.KeepsSignals)
        {
            // Terminate must stop a workflow that hangs, however many signals would start it again.
            bool mayStart = engine.MayStart(phase) && history.Cancel != WorkflowCancelMode.Terminate;
            _carried = new UnreadSignals<T>(engine, machine, context).FollowEnd(history, mayStart);
        }

        if (HasScopes)
        {
            history.NoteLooseEnds(Now);
        }

        WorkflowInvariant.Require(
            !history.Steps.Exists(step => step is { IsWait: true, Outcome: WorkflowStepOutcome.Pending }), "an instance that has ended still waits");
        history.Events.Clear();
        history.ExtraSteps = 0;
        history.Stamp = history.Stamp?.WithOnlyCode();
        history.Steps.ForEach(step => step.Digest = []);
        engine.Catalog.KeepOnly(machine, []);
        Inputs.Replace([]);
        if (engine.KeepFor is { } time)
        {
            engine.Calls.Timer(context.After(machine, time), Expiry);
        }
    }
}
