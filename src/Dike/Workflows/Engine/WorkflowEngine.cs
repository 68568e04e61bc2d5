using System.Collections.Immutable;
using System.ComponentModel;

namespace Dike.Workflows;

/// <summary>The bodies of the commands and queries that the generator gives a machine with a workflow.</summary>
/// <typeparam name="T">The machine's class.</typeparam>
/// <param name="catalog">Its generated state.</param>
/// <param name="calls">Its generated commands.</param>
/// <param name="methods">The current method, then the retired ones.</param>
/// <param name="keepFor">See <see cref="WorkflowAttribute.KeepFor"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkflowEngine<T>(WorkflowCatalog catalog, WorkflowCalls<T> calls, WorkflowMethod<T>[] methods, TimeSpan? keepFor)
    where T : class, IStateMachine<T>
{
    private const string AlreadyStarted = "already-started";
    private const string OncePerKey = "This key has a workflow already. Each key runs one.";

    internal WorkflowCatalog Catalog { get; } = catalog;

    internal WorkflowCalls<T> Calls => calls;

    internal WorkflowCode<T> Code { get; } = new(catalog, methods);

    internal TimeSpan? KeepFor => keepFor;

    /// <summary>Starts the key's instance.</summary>
    public Reply Start(T machine, CommandContext context, object?[] input)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        if (instance.History.Phase != WorkflowPhase.NotStarted)
        {
            return Reply.Reject(AlreadyStarted, OncePerKey);
        }

        instance.Begin(input);
        return instance.Advance();
    }

    /// <summary>Starts it as a step of another workflow. A retry of that step waits for the same instance again.</summary>
    public Reply StartChild(T machine, CommandContext context, string parent, Guid step, object?[] input)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        var caller = new WorkflowParent(parent, context.Sender!, step, IsWaiting: true);

        // A parent that starts over, or is retried from its start, uses its children's keys again.
        bool isNew = instance.History.Phase == WorkflowPhase.NotStarted
            || (instance.History is { HasEnded: true, Parent: { } earlier } && earlier.Address == caller.Address && earlier.Step != step);
        if (!isNew && instance.History.Parent?.Step != step)
        {
            calls.AnswerParent(context, caller, new AskResult(step, AskOutcome.Rejected, AlreadyStarted, OncePerKey), null);
            return Reply.Done;
        }

        instance.History.Parent = caller;
        if (isNew)
        {
            instance.Begin(input);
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
            return cancel is { } mode && instance.FailedCompensation is null ? instance.Cancel(mode) : instance.Save();
        }

        return Reply.Done;
    }

    /// <summary>Stores a signal, also before the start.</summary>
    public Reply Signal(T machine, CommandContext context, string name, object signal)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        if (instance.History.HasEnded)
        {
            return Reply.Reject("ended", "The workflow has ended, and takes no more signals.");
        }

        if (instance.History.Events.Count(one => one.IsUnread && one.Signal == name) >= WorkflowReplay.MaxSteps)
        {
            return Reply.Reject("too-many-signals", "The workflow has 1,000 unread signals of this type. Wait until it has read some.");
        }

        int value = Catalog.Steps[name].Values!.Add(machine, signal);
        instance.History.Events.Add(new StoredEvent(context.Time.UtcTicks, -1, name, value, IsUnread: true));
        return instance.Advance();
    }

    /// <summary>Takes the outcome of an effect, a command or a child workflow.</summary>
    public Reply Receive(T machine, CommandContext context, Guid id, string? code, string? error, object? value)
    {
        WorkflowInstance<T> instance = Open(machine, context);
        int index = instance.History.Steps.FindLastIndex(step => step.Id == id && step.IsUnderWay);
        if (index >= 0 && !instance.History.HasEnded)
        {
            instance.Record(index, code, error, value);
            return instance.Advance();
        }

        // No code can catch this failure any more, so it becomes a dead letter.
        if (error is not null && !instance.History.Steps.Exists(step => step.Id == id && step.Kind == StepKind.Workflow))
        {
            return Reply.Reject("not-awaited", $"A call that the workflow no longer waits for has failed: {error}");
        }

        if (index < 0)
        {
            return Reply.Done;
        }

        instance.History.End(index, error is null ? WorkflowStepOutcome.Succeeded : WorkflowStepOutcome.Failed, context.Time.UtcTicks);
        return instance.Save();
    }

    /// <summary>Fails a step whose call or outcome an operator has discarded, if it is still under way.</summary>
    public Reply FailDiscarded(T machine, CommandContext context, Guid id) =>
        Code.Read(machine) is { HasEnded: false } history && history.Steps.Exists(step => step.Id == id && step.IsUnderWay)
            ? Receive(machine, context, id, null, "An operator has discarded the call or its outcome. The call may have taken effect.", null)
            : Reply.Done;

    /// <summary>Takes a timer: that of a step, of the next round, or of the expiry.</summary>
    public Reply Wake(T machine, CommandContext context, int step)
    {
        WorkflowInstance<T> instance = Open(machine, context);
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
            WorkflowPhase.Failed when mode != WorkflowCancelMode.Terminate && instance.FailedCompensation is { } step => NotCompensated(step),
            _ => instance.Cancel(mode),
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

        if (fromStart && instance.FailedCompensation is { } owed)
        {
            return NotCompensated(owed);
        }

        calls.Alarm(context.Cancel(machine));
        if (fromStart)
        {
            instance.Begin(input: null);
            return instance.Advance();
        }

        string? obstacle = null;
        foreach (WorkflowMethod<T> method in Code.Claiming(instance.History.Pin).Prepend(Code.Current).Distinct())
        {
            // A failed step runs again only if nothing has followed from its failure, such as compensation.
            foreach (Func<WorkflowHistory> read in new[] { () => Code.Read(machine).ReopenCauses(), () => Code.Read(machine) })
            {
                WorkflowReplay trial = Code.Replay(method, machine, context.Key, read(), comparesArguments: true);
                if (trial is { Fault: null, Root.Failure: null or WorkflowCancelledException })
                {
                    return new WorkflowInstance<T>(this, machine, context, read()).Resume(method);
                }

                obstacle ??= trial.Fault is { } fault ? $"it has compensated, or its steps do not match the code ({fault})" : "it would fail again";
            }
        }

        return Reply.Reject("cannot-resume", $"The workflow cannot resume: {obstacle}. Deploy a fix, retry it from its start, or cancel it.");
    }

    /// <summary>The status. The message of an exception is not stored, so a replay finds it.</summary>
    public WorkflowStatus StatusOf(T machine, string key)
    {
        WorkflowHistory history = Code.Read(machine);
        WorkflowStatus status = history.ToStatus();
        if (status.Phase == WorkflowPhase.Failed
            && Code.Replay(Code.Claiming(history.Pin).LastOrDefault(Code.Current), machine, key, history).Root.Failure is { } failure
            && failure.GetType().Name == status.Error)
        {
            return status with { Error = $"{status.Error}: {failure.Message}" };
        }

        return status;
    }

    /// <summary>The steps of the current round.</summary>
    public ImmutableArray<WorkflowStep> StepsOf(T machine) => [.. Code.Read(machine).ToSteps()];

    /// <summary>What the method has returned, or null.</summary>
    public object? ResultOf(T machine) => Catalog.Result is { } result && result.TryGet(machine, 0, out object? value) ? value : null;

    /// <summary>Why this build would strand the instance, or null.</summary>
    public string? FindRefusal(T machine, string key) => Code.FindRefusal(machine, key);

    private static Rejection NotCompensated(StoredStep step) => Reply.Reject(
        "not-compensated",
        $"The workflow has failed at {step}, so its compensation may be unfinished. Retry it from there, or cancel it with the mode Terminate.");

    private WorkflowInstance<T> Open(T machine, CommandContext context) => new(this, machine, context, Code.Read(machine));
}
