using System.Collections.Immutable;
using System.ComponentModel;
using Dike.Wire;

namespace Dike.Workflows;

/// <summary>The bodies of the commands and queries that the generator gives a machine with a workflow.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
/// <param name="catalog">Its generated state.</param>
/// <param name="calls">Its generated commands.</param>
/// <param name="methods">The current method, then the retired ones.</param>
/// <param name="keepFor">See <see cref="WorkflowAttribute.KeepFor"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class WorkflowEngine<T>(WorkflowCatalog catalog, WorkflowCalls<T> calls, WorkflowMethod<T>[] methods, TimeSpan? keepFor)
    where T : class, IStateMachine<T>
{
    private const string OncePerKey = "This key has a workflow already. Each key runs one.";

    internal WorkflowCatalog Catalog { get; } = catalog.NamedBy(static () => T.Contract.Name);

    internal WorkflowCalls<T> Calls => calls;

    internal WorkflowCode<T> Code { get; } = new(catalog, methods);

    internal TimeSpan? KeepFor => keepFor;

    /// <summary>Starts the key's instance.</summary>
    public Reply Start(T machine, CommandContext context, object?[] input)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        if (!MayStart(instance.History.Phase))
        {
            return Reply.Reject(WorkflowCodes.AlreadyStarted, WhyNoStart(instance.History.Phase));
        }

        // The parent of the instance before must not be able to cancel this one.
        instance.History.Parent = null;
        instance.Begin(input);
        return instance.Advance();
    }

    /// <summary>Starts it as a step of another workflow. A retry of that step waits for the same instance again.</summary>
    public Reply StartChild(T machine, CommandContext context, string parent, Guid step, object?[] input)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        var caller = new WorkflowParent(parent, context.Sender!, step, IsWaiting: true);
        if (context.WasErased)
        {
            calls.AnswerParent(context, caller, new AskResult(step, AskOutcome.Rejected, WorkflowCodes.Forgotten, "Its key was erased."), null);
            context.Forget(dropWork: true);
            return Reply.Done;
        }

        // A parent that starts over, or is retried from its start, uses its children's keys again.
        bool isNew = (MayStart(instance.History.Phase) && instance.History.Parent?.Step != step)
            || (instance.History is { HasEnded: true, Parent: { } earlier } && earlier.Address == caller.Address && earlier.Step != step);
        if (!isNew && instance.History.Parent?.Step != step)
        {
            string reason = WhyNoStart(instance.History.Phase);
            calls.AnswerParent(context, caller, new AskResult(step, AskOutcome.Rejected, WorkflowCodes.AlreadyStarted, reason), null);
            return Reply.Done;
        }

        instance.History.Parent = caller;
        if (isNew)
        {
            instance.Begin(input);
        }
        else if (instance is { HasScopes: true, History.Phase: WorkflowPhase.Failed }
            && RecoveryOf(machine, context).FindResumption(out _) is var (method, history))
        {
            // The parent's retry would only get the same failure again.
            history.Parent = caller;
            return new WorkflowInstance<T>(this, machine, context, history).Resume(method);
        }

        return instance.Advance();
    }

    /// <summary>Takes a parent's cancel, or its word that it waits no longer.</summary>
    public Reply FollowParent(T machine, CommandContext context, Guid step, WorkflowCancelMode? cancel, bool isWaiting)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        if (instance.History.Parent is { } parent && parent.Step == step && !instance.History.HasEnded)
        {
            instance.History.Parent = parent with { IsWaiting = parent.IsWaiting && isWaiting };
            if (cancel is not { } mode)
            {
                return instance.Save();
            }

            // In 0.4, not even Terminate passes here after compensation has failed.
            WorkflowRecovery<T> recovery = RecoveryOf(machine, context);
            if ((instance.HasScopes || recovery.FindOpenWork() == OpenWork.None) && TryCancel(instance, recovery, mode))
            {
                return Reply.Done;
            }

            // The retry that finishes its compensation must not go on from there.
            if (instance.HasScopes)
            {
                instance.History.Cancel ??= WorkflowCancelMode.Wait;
            }

            return instance.Save();
        }

        return WorkflowLifetime<T>.LeaveNoKey(this, instance, machine, context);
    }

    /// <summary>Takes the outcome of a command or a child workflow.</summary>
    public Reply Receive(T machine, CommandContext context, Guid id, string? code, string? error, object? value) =>
        Receive(machine, context, new CallOutcome(id, code, error, value, HadNoEffect: false));

    /// <summary>Takes the outcome of an effect, with its <see cref="EffectResult.StoredError"/>.</summary>
    public Reply ReceiveEffect(T machine, CommandContext context, Guid id, string? storedError, object? value)
    {
        var result = new EffectResult(id, storedError);
        var outcome = new CallOutcome(id, result.Code, result.Error, value, context.HasScopes && !result.MayHaveHappened);
        return Receive(machine, context, outcome);
    }

    /// <summary>Fails a step whose call or outcome an operator has discarded, if it is still under way.</summary>
    public Reply FailDiscarded(T machine, CommandContext context, Guid id)
    {
        if (context.WasErased)
        {
            context.Forget(dropWork: true);
            return Reply.Done;
        }

        string cause = context.Level >= FeatureLevels.WithdrawnCalls
            ? "An operator has discarded the call or its outcome, or its target is gone."
            : "An operator has discarded the call or its outcome.";
        return Code.Read(machine) is { HasEnded: false } history && history.Steps.Exists(step => step.Id == id && step.IsUnderWay)
            ? Receive(machine, context, id, null, $"{cause} The call may have taken effect.", null)
            : Reply.Done;
    }

    /// <summary>Takes a timer: that of a step, of the next round, or of the expiry.</summary>
    public Reply Wake(T machine, CommandContext context, int step)
    {
        WorkflowInstance<T> instance = OpenSuspended(machine, context);
        if (step < WorkflowInstance<T>.NextRound && instance.HasScopes)
        {
            return WorkflowLifetime<T>.Tidy(this, instance, machine, context, step);
        }

        if (step == WorkflowCatalog.RetentionStep)
        {
            return Reply.Reject("level", "This order needs feature level 7. 'dike status' shows which node holds it back.");
        }

        if (step == WorkflowInstance<T>.Expiry && instance.History.HasEnded)
        {
            context.Forget();
            return Reply.Done;
        }

        if (instance.History.Steps.ElementAtOrDefault(step) is { IsWait: true, IsUnderWay: true } wait)
        {
            WorkflowStepOutcome outcome = wait.Kind == StepKind.Delay ? WorkflowStepOutcome.Succeeded : WorkflowStepOutcome.TimedOut;
            instance.History.End(step, outcome, context.Time.UtcTicks);
        }

        return instance.Advance();
    }

    /// <summary>Throws for a failed instance. As a timer, that leaves a dead letter, which the log, the status and the metrics show.</summary>
    public void RaiseAlarm(T machine, CommandContext context)
    {
        if (StatusOf(machine, context.Key) is { Phase: WorkflowPhase.Failed } status)
        {
            throw new WorkflowFailedException(status);
        }
    }

    /// <summary>Cancels the instance.</summary>
    public Reply Cancel(T machine, CommandContext context, WorkflowCancelMode mode)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        return instance.History.Phase switch
        {
            _ when !Enum.IsDefined(mode) => Reply.Reject("invalid-mode", "The mode is Wait, Abandon or Terminate."),
            WorkflowPhase.NotStarted => Reply.Reject("not-started", "This key has no workflow."),
            WorkflowPhase.Completed => Reply.Reject("ended", "The workflow has completed, so it is too late to cancel it."),
            _ => TryCancel(instance, RecoveryOf(machine, context), mode) ? Reply.Done : RecoveryOf(machine, context).NotCompensated(),
        };
    }

    /// <summary>Runs a failed instance again, on the current code if its steps match that.</summary>
    public Reply Retry(T machine, CommandContext context, bool fromStart)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        if (instance.History.Phase != WorkflowPhase.Failed)
        {
            return Reply.Reject("not-failed", $"Only a failed workflow can be retried, and this one is {instance.History.Phase}.");
        }

        WorkflowRecovery<T> recovery = RecoveryOf(machine, context);
        if (fromStart)
        {
            if (recovery.FindOpenWork() is OpenWork.Compensation or OpenWork.Helpers)
            {
                return recovery.NotCompensated();
            }

            if (instance.HasScopes && instance.History.Steps.Find(step => step is { IsWait: false, IsUnderWay: true }) is { } call)
            {
                return Reply.Reject("not-compensated", $"The step {call} is under way, and would run twice. Wait for it, or cancel the workflow.");
            }

            calls.Alarm(context.Cancel(machine));
            instance.Begin(input: null);
            return instance.Advance();
        }

        if (recovery.FindResumption(out string? obstacle) is not var (method, history))
        {
            return recovery.CannotResume(obstacle);
        }

        // A parent that has yet to act on this child's failure must hear of its new outcome.
        if (instance.HasScopes && history is { Cancel: null, Parent: { } parent })
        {
            history.Parent = parent with { IsWaiting = true };
        }

        return new WorkflowInstance<T>(this, machine, context, history).Resume(method);
    }

    /// <summary>The status. The message of an exception is not stored, so a replay finds it.</summary>
    public WorkflowStatus StatusOf(T machine, string key)
    {
        WorkflowStatus status = HistoryCodec.ReadStatus(Catalog.HistoryOf(machine));
        if (status.Phase != WorkflowPhase.Failed)
        {
            return status;
        }

        WorkflowHistory history = Code.Read(machine);
        string? error = status.Error;
        WorkflowMethod<T> own = Code.Owning(history).FirstOrDefault() ?? Code.Claiming(history).LastOrDefault(Code.Current);
        WorkflowReplay replay = Code.Replay(own, machine, key, history);
        if (replay.Runner.Methods.Select(method => method.Failure).FirstOrDefault(one => one?.GetType().Name == error) is { } failure)
        {
            error = $"{error}: {failure.Message}";
        }

        if (history.Steps.Exists(step => step is { IsCause: true, Kind: StepKind.Effect, MayHaveHappened: true }))
        {
            error = $"{error?.TrimEnd('.')}. It may have taken effect.";
        }

        var recovery = new WorkflowRecovery<T>(this, machine, key, hasScopes: true);
        if (replay.HasHitLimit && recovery.FindResumption(out _)?.History.ExtraSteps > history.ExtraSteps)
        {
            error = $"{error?.TrimEnd('.')}. {WorkflowAdvice.RetryForMoreSteps}";
        }

        if (history.Open != OpenWork.Unknown && recovery.AdviseOnOpenWork() is { } advice)
        {
            error = $"{error?.TrimEnd('.')}. {WorkflowAdvice.IsOpen} {advice}";
        }

        return status with { Error = error };
    }

    /// <summary>The steps of the current round.</summary>
    public ImmutableArray<WorkflowStep> StepsOf(T machine) => [.. Code.Read(machine).ToSteps()];

    /// <summary>What the method has returned, or null.</summary>
    public object? ResultOf(T machine) => Catalog.Result is { } result && result.TryGet(machine, 0, out object? value) ? value : null;

    /// <summary>Why this build would strand the instance, or null.</summary>
    public string? FindRefusal(T machine, string key) => new WorkflowRefusal<T>(this, machine, key).Find();

    private Reply Receive(T machine, CommandContext context, CallOutcome outcome)
    {
        if (context.Refusals?.Lost is { } lost && outcome.Error is null)
        {
            outcome = new(outcome.Id, null, $"The call has succeeded, but Dike has refused its outcome: {lost}", null, HadNoEffect: false);
        }

        WorkflowInstance<T> instance = OpenSuspended(machine, context);
        WorkflowHistory history = instance.History;
        int index = history.Steps.FindLastIndex(step => step.Id == outcome.Id && step.IsUnderWay);
        if (index < 0 && instance.HasScopes && outcome.Error is null && history.Phase != WorkflowPhase.Failed)
        {
            index = history.Steps.FindLastIndex(step =>
                step.Id == outcome.Id && step is { Kind: StepKind.Workflow, Outcome: WorkflowStepOutcome.Failed });
            if (index >= 0 && (history.Steps[index].IsDismissed || history.HasEnded))
            {
                return Reply.Reject("not-awaited", $"The child {history.Steps[index]} has completed after this workflow had handled its failure.");
            }

            if (index >= 0)
            {
                history.Reopen(index);
                instance.Suspended = null;
            }
        }

        if (index >= 0 && !history.HasEnded)
        {
            instance.Record(index, outcome);
            return instance.Advance();
        }

        // No code can catch this failure any more, so it becomes a dead letter.
        if (outcome.Error is not null && !history.Steps.Exists(step => step.Id == outcome.Id && step.Kind == StepKind.Workflow))
        {
            return Reply.Reject("not-awaited", $"A call that the workflow no longer waits for has failed: {outcome.Error}");
        }

        if (index < 0)
        {
            return WorkflowLifetime<T>.LeaveNoKey(this, instance, machine, context);
        }

        history.End(index, outcome.Error is null ? WorkflowStepOutcome.Succeeded : WorkflowStepOutcome.Failed, context.Time.UtcTicks);
        return instance.Save();
    }

    /// <returns>False if the instance has failed, and its compensation cannot run.</returns>
    private static bool TryCancel(WorkflowInstance<T> instance, WorkflowRecovery<T> recovery, WorkflowCancelMode mode)
    {
        OpenWork open = instance.History.Phase == WorkflowPhase.Failed ? recovery.FindOpenWork() : OpenWork.None;
        if (open == OpenWork.None || mode == WorkflowCancelMode.Terminate)
        {
            instance.Cancel(mode);
            return true;
        }

        if (open == OpenWork.Compensation || recovery.FindUnwinding() is not var (method, _))
        {
            return false;
        }

        instance.Cancel(mode, method);
        return true;
    }

    private WorkflowRecovery<T> RecoveryOf(T machine, CommandContext context) =>
        new(this, machine, context.Key, context.HasScopes)
        {
            MayRaiseLimit = context.HasScopes && context.Level >= FeatureLevels.HeardRefusals,
            KeepsOwedWork = context.Level >= FeatureLevels.OwedWork,
        };

    private WorkflowInstance<T> Open(T machine, CommandContext context) => new(this, machine, context, Code.Read(machine));

    /// <summary>For a command that brings an event. It continues the run that the last command has left, if this replica has that.</summary>
    private WorkflowInstance<T> OpenSuspended(T machine, CommandContext context)
    {
        if (context.HasScopes && context.Refusals is null && context.Handover?.Take(Catalog.HistoryOf(machine)) is { } run)
        {
            return new(this, machine, context, run.Replay.History) { Suspended = run };
        }

        return Open(machine, context);
    }
}
