using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Dike.Compatibility;
using static System.FormattableString;

namespace Dike.Workflows;

/// <summary>
/// Runs a workflow's method from its start against a history, and appends the steps that are new. It starts none. In the end it is suspended,
/// or dropped with its pending awaits, so no <c>finally</c> runs early.
/// </summary>
/// <param name="history">The history.</param>
/// <param name="catalog">The machine's steps.</param>
/// <param name="machine">Has the values. The method may change them.</param>
/// <param name="comparesArguments">Whether other code may have recorded the steps.</param>
internal sealed class WorkflowReplay(WorkflowHistory history, WorkflowCatalog catalog, object machine, bool comparesArguments)
{
    /// <summary>A constant, because it decides results. Compensation may take as many steps again.</summary>
    public const int MaxSteps = 1_000;

    /// <summary>Retries can raise the limit of a round by so many steps in all.</summary>
    public const int MaxExtraSteps = 9_000;

    public const string TooLong = "A workflow can have 1,000 steps. Use flow.StartOver, or child workflows";

    /// <summary>How many helpers start inside each other. Rounds from before the limit keep the order of their steps up to the second.</summary>
    private const int MaxNesting = 64, InitialMaxNesting = 1_024;

    private readonly List<LiveStep> _listeners = [];
    private object? _machine = machine;
    private List<LiveStep>? _open;
    private int _delivered;
    private (int First, int End)? _overLimit;
    private int _firstOfEvent;
    private int _stepsAfterFault;
    private bool _hasPutOffSignal;
    private bool _wasInterrupted;
    private PatchDecisions? _patches;

    public WorkflowHistory History => history;

    public WorkflowCatalog Catalog => catalog;

    public object Machine => _machine!;

    /// <summary>That of the method which it runs.</summary>
    public required WorkflowOutline Outline { get; init; }

    public (string Name, bool IsTaken)[] ReachedPatches => _patches?.Reached ?? [];

    /// <summary>The first recorded step whose arguments it was to compare and could not, or null.</summary>
    public StoredStep? Uncompared { get; private set; }

    /// <summary>The memory of the last copy of the machine, whose values the method may hold. 0 if it got the machine itself.</summary>
    public long CopiedBytes { get; set; }

    public TaskRunner Runner { get; } = new(history.Rules >= WorkflowRules.Scopes ? MaxNesting : InitialMaxNesting)
    {
        IgnoresLateAwaiters = history.Rules >= WorkflowRules.Scopes,
        IsInvariant = history.Rules >= WorkflowRules.YieldingLosers,
        ReplaysGuesses = history.Rules < WorkflowRules.YieldingLosers,
    };

    /// <summary>How many steps the history had before this command.</summary>
    public int Recorded { get; private set; } = history.Steps.Count;

    public List<LiveStep> Steps { get; } = new(history.Steps.Count + 1);

    /// <summary>The steps that a command may still change, in their order: all but those that had settled when the replay was suspended.</summary>
    public List<LiveStep> Open => _open ?? Steps;

    /// <summary>The indexes of the events that are unread signals.</summary>
    public List<int> Unread { get; } = [];

    /// <summary>The indexes of all signals, except those that were read before the replay was suspended.</summary>
    public List<int> OpenSignals { get; } = [];

    public long Time { get; private set; } = history.StartedAt;

    /// <summary>The index of the event that the method has seen last; -1 before the first.</summary>
    public int CurrentEvent { get; private set; } = -1;

    public WorkflowContext Context { get; private set; } = null!;

    public WorkflowTask Root { get; private set; } = null!;

    /// <summary>Whether the method has used what needs <see cref="Wire.FeatureLevels.EffectControl"/>.</summary>
    public bool HasControlledStep { get; set; }

    /// <summary>The value of <c>flow.State</c>; null until the method has used that.</summary>
    public StrongBox<object?>? State { get; set; }

    public ReplayRefusals Refusals => field ??= new(this);

    /// <summary>Whether the method has made more steps than its round may have.</summary>
    public bool HasHitLimit => _overLimit is not null;

    /// <summary>The updates that validators have refused. The history must lose them, and this replay then no longer fits it.</summary>
    public List<(StoredEvent Update, Rejection Reason)> RefusedUpdates { get; } = [];

    /// <summary>Set when the method starts over.</summary>
    public object?[]? NextInput { get; set; }

    /// <summary>Why the method does not fit the history, or null. The first reason stays, and nothing else of this replay counts then.</summary>
    public string? Fault
    {
        get;
        set => field ??= value;
    }

    public bool HasReturned => Root.HasEnded || NextInput is not null;

    /// <summary>Whether an exception has left the method, and no cancel makes that the instance's end.</summary>
    public bool HasFailed => Root.Failure is not (null or WorkflowCancelledException) && !history.IsFailureDismissed
        && !(history.Cancel is not null && Context.IsCancellable && Root.Failure is WorkflowStepException or DikeWorkflowRefusedException);

    /// <summary>The rules for the steps that are open now. A method that has returned was too quick for a cancel.</summary>
    public CancelRules RulesWithCancel => new(
        CancelsInstance: history.Cancel is not null && (Root.Failure is not null || (Context.IsCancellable && !Root.HasEnded)),
        HasReturned,
        HasScopes);

    private bool HasScopes => history.Rules >= WorkflowRules.Scopes;

    private StepIds Ids => field ??= new(this);

    /// <summary>The cancels that follow from the code and the events alone. The history does not say when a caller's cancel came.</summary>
    private CancelRules OwnRules => new(CancelsInstance: false, HasScopes && Runner.Methods is [{ Scope.HasEnded: true }, ..], HasScopes);

    /// <summary>Whether a step was made together with one that is over the limit. None of them starts.</summary>
    public bool IsOverLimit(LiveStep step) =>
        step.Index >= _overLimit?.First && step.Index < _overLimit?.End && step.Stored.StartedAt == 0 && !step.Task.Scope.IsCompensation;

    /// <summary>Compensation that has failed unnoticed, because its helper has lost a race, or <c>WhenAll</c> has thrown a cancel instead.</summary>
    public List<LiveStep> FindLostCompensation() => Steps.FindAll(step =>
        _wasInterrupted && step is { Type.IsCompensation: true, Stored: { Outcome: WorkflowStepOutcome.Failed, IsCaught: false } });

    public void Run<T>(Func<WorkflowContext<T>, WorkflowTask> method, string key)
        where T : class
    {
        // The history may come from a suspended run that cannot continue.
        foreach (StoredStep step in history.Steps)
        {
            step.IsCaught = false;
            step.IsSettled = false;
        }

        var context = new WorkflowContext<T>(this, key);
        Context = context;
        Runner.Run(this, replay => replay.Root = method(context));
        TakePutOffSignals();
        Deliver();
        if (Steps.Count < Recorded)
        {
            ReportMissingStep();
        }
    }

    /// <summary>Ends a command after which the instance waits. Later commands skip what has settled, so their cost does not grow.</summary>
    public void Suspend()
    {
        WorkflowInvariant.RequireOfRun(
            Fault is null && Steps.Count == history.Steps.Count && _delivered == history.Events.Count, "stands before the end of its history");
        _open ??= [.. Steps];
        foreach (LiveStep step in _open)
        {
            step.Request = null;
            if (step is { Task.HasEnded: true, Stored: { Outcome: not WorkflowStepOutcome.Pending, NeedsDismissal: false } })
            {
                step.Stored.IsSettled = true;
                Ids.NoteSettled(step.Stored);
            }
        }

        _open.RemoveAll(step => step.Stored.IsSettled);
        _listeners.RemoveAll(step => step.Stored.IsSettled);
        OpenSignals.Clear();
        OpenSignals.AddRange(Unread);
        Recorded = Steps.Count;
        _machine = null;
    }

    /// <summary>Takes a suspended replay through the events of a later command.</summary>
    /// <param name="values">The machine as that command has it.</param>
    public void Continue(object values)
    {
        WorkflowInvariant.RequireOfRun(
            _machine is null && Steps.Count == history.Steps.Count && _delivered <= history.Events.Count, "does not fit its history");
        _machine = values;
        Deliver();
    }

    /// <summary>Hands over the events that the method has not seen.</summary>
    public void Deliver()
    {
        for (; _delivered < history.Events.Count && Fault is null; _delivered++)
        {
            StoredEvent next = history.Events[_delivered];
            Time = Math.Max(Time, next.Time);
            _firstOfEvent = Steps.Count;
            CurrentEvent = _delivered;
            Runner.Run((Replay: this, Event: next), static one => one.Replay.Deliver(one.Event));
            TakePutOffSignals();
        }
    }

    /// <summary>Hands over new events whose values the machine has gained since the replay began.</summary>
    public void DeliverFrom(object values)
    {
        _machine = values;
        Deliver();
    }

    /// <summary>Code that runs on the start or on an event of an earlier command has run before, perhaps without the patch.</summary>
    public bool Patched(string name) =>
        (_patches ??= new(this, Outline)).Decide(name, isNew: history.Pin.Length == 0 || CurrentEvent >= history.KnownEvents);

    public TTask Wait<TTask>(TTask task, WorkflowStepType type, TimeSpan? length, long? from = null)
        where TTask : WorkflowTask
    {
        if (Add(task, type, "", null) is { } step)
        {
            step.Wait = (length, from);
            if (step.Stored.Kind is StepKind.Signal or StepKind.Update)
            {
                _listeners.Add(step);
                task.Poll = () => TakeSignal(step);
            }
        }

        return task;
    }

    public TTask Call<TTask>(TTask task, string name, string key, string? ring, Action<CommandContext, Guid> call)
        where TTask : WorkflowTask
    {
        if (Add(task, catalog.Steps[name], key, ring) is not { Stored: var stored } step)
        {
            return task;
        }

        if (stored is { StartedAt: 0, Outcome: WorkflowStepOutcome.Pending })
        {
            Prepare(step, call);
            return task;
        }

        // Writing arguments can run the method's own code, such as a lazy sequence. A replay must run what a suspended run has run.
        bool isRecorded = comparesArguments && stored.StartedAt > 0;
        bool isSameShape = stored.Arguments.Shape == step.Type.Shape;
        bool compares = isRecorded && (isSameShape || (stored.Digest.Length > 0 && step.Type.Shape != 0));
        CommandRequest? request = compares || (HasScopes && !step.Type.HasPlainArguments) ? Capture(call, stored.Id) : null;
        if (compares && stored.Arguments.Hash != HashOf(request, step.Type)
            && (isSameShape || request is null || ArgumentDigest.Differ(stored.Digest, ArgumentDigest.Of(request))))
        {
            Fault = Invariant($"step {Steps.Count}, {stored}, had other arguments");
        }

        if (isRecorded && !compares)
        {
            Uncompared ??= stored;
        }

        return task;
    }

    private static ulong HashOf(CommandRequest? request, WorkflowStepType type) =>
        type.Shape == 0 ? 0 : XxHash3.HashToUInt64(request?.Arguments ?? []);

    private static CommandRequest? Capture(Action<CommandContext, Guid> call, Guid id)
    {
        try
        {
            return CommandContext.Capture(context => call(context, id));
        }
        catch (Exception exception) when (!ProcessFailure.Is(exception))
        {
            // A replay may not write the arguments again, so the method must learn of this through the history.
            return null;
        }
    }

    private void Deliver(StoredEvent next)
    {
        if (next.Refusal is { } refusal)
        {
            Refusals.Deliver(next, refusal);
        }

        if (next.Step >= Steps.Count)
        {
            ReportMissingStep();
        }
        else if (next.Step >= 0)
        {
            Resume(Steps[next.Step], next);
        }
        else if (next.Refusal is null)
        {
            Unread.Add(_delivered);
            OpenSignals.Add(_delivered);
            FindListener(next.Signal)?.Task.Poll!();
        }
    }

    /// <summary>The wait that gets a signal which has just arrived, or null. No code may ever look at the result of an abandoned helper.</summary>
    private LiveStep? FindListener(string signal)
    {
        LiveStep? first = _listeners.Find(Listens);
        if (history.Rules >= WorkflowRules.YieldingLosers && first is { Task.Scope.IsAbandoned: true })
        {
            return _listeners.Find(step => Listens(step) && !step.Task.Scope.IsAbandoned) ?? first;
        }

        return first;

        bool Listens(LiveStep step) => step.IsAwaited && step.Type.Name == signal && !IsStopped(step);
    }

    /// <summary>Whether a wait is in a stopped scope is final only once its method has suspended, which may be in a <c>finally</c>.</summary>
    private void TakePutOffSignals()
    {
        while (_hasPutOffSignal && _listeners.Find(step => step.IsAwaited && FindSignal(step) >= 0 && !IsStopped(step)) is { } ready)
        {
            Runner.Run(ready, TakeSignal);
        }
    }

    private bool IsStopped(LiveStep wait) => OwnRules.FindCancel(wait.Task.Scope, isWait: true, isAwaited: true) is { } cancelled
        && (cancelled.IsCancelled || cancelled != wait.Task.Scope || wait.IsAwaited);

    /// <summary>Writes the arguments at the call, because the method may change their objects afterwards.</summary>
    private void Prepare(LiveStep step, Action<CommandContext, Guid> call)
    {
        StoredStep stored = step.Stored;
        if (stored.Kind == StepKind.Workflow && stored.Id == Guid.Empty)
        {
            stored.Id = Ids.IdOf(step);
        }

        step.Request = Capture(call, stored.Id);
        stored.Arguments = (step.Type.Shape, HashOf(step.Request, step.Type));
        stored.Digest = HasScopes && step.Type.Shape != 0 ? ArgumentDigest.Of(step.Request) : [];
        if (stored.Kind == StepKind.Effect && stored.Id == Guid.Empty)
        {
            stored.Id = Ids.IdOf(step);
        }

        if (HasScopes && stored.Kind != StepKind.Effect && step.Request is { } request)
        {
            step.Request = request with { Origin = Ids.OriginOf(step) };
        }
    }

    /// <returns>Null after a fault. The task then never completes.</returns>
    private LiveStep? Add(WorkflowTask task, WorkflowStepType type, string key, string? ring)
    {
        if (Steps.Count >= MaxSteps + history.ExtraSteps)
        {
            CheckLimit(task.Scope);
        }

        StoredStep stored = Steps.Count < Recorded ? history.Steps[Steps.Count] : new StoredStep(type.Name);
        if (Steps.Count == (2 * MaxSteps) + history.ExtraSteps)
        {
            Fault = "it has too many steps. " + TooLong;
        }
        else if (stored.Name != type.Name || (stored.StartedAt > 0 && (stored.Key != key || stored.Ring != ring)))
        {
            Fault = Invariant($"step {Steps.Count + 1} was {stored}, and the code now has {StoredStep.Describe(type.Name, key)} there");
        }

        if (Fault is not null)
        {
            // These steps do not reach the limit, so nothing else would end a loop that makes them without awaiting.
            if (++_stepsAfterFault > MaxSteps + MaxExtraSteps)
            {
                throw new InvalidOperationException(TooLong + ".");
            }

            return null;
        }

        stored.Key = key;
        stored.Ring = ring;
        if (Steps.Count >= Recorded)
        {
            history.Steps.Add(stored);
        }

        Steps.Add(new LiveStep(Steps.Count, stored, type, task));
        _open?.Add(Steps[^1]);
        return Steps[^1];
    }

    /// <summary>Throws once, so that the method can compensate. Steps that the same event brings after that do not start either.</summary>
    private void CheckLimit(TaskScope scope)
    {
        if (_overLimit is { } over)
        {
            _overLimit = over.First == _firstOfEvent ? (over.First, Steps.Count + 1) : over;
            return;
        }

        if (HasScopes && TaskRunner.IsCompensating(scope))
        {
            return;
        }

        _overLimit = (_firstOfEvent, Steps.Count);
        Runner.PlaceAllForward();
        throw new InvalidOperationException(TooLong + ".");
    }

    private void Resume(LiveStep step, StoredEvent outcome)
    {
        if (step.Stored.MayHaveHappened)
        {
            step.Task.Scope.NoteAction();
        }

        switch (step.Stored.Outcome)
        {
            case WorkflowStepOutcome.Failed:
                var failure = new WorkflowStepException(step.Stored);
                step.Task.End(null, step.Stored.IsRefused ? Refusals.Wrap(failure) : failure);
                break;
            case WorkflowStepOutcome.Cancelled:
                Interrupt(step);
                break;
            case WorkflowStepOutcome.TimedOut:
                step.TimedOutAt = _delivered;
                if (step.IsAwaited)
                {
                    TakeSignal(step);
                }

                break;
            default:
                Succeed(step, outcome);
                break;
        }
    }

    private void Interrupt(LiveStep step)
    {
        _wasInterrupted = true;
        TaskScope cancelled = step.Stored.StoppedBy == StopCause.Scope ? OwnRules.FindCancel(step) ?? step.Task.Scope : Root.Scope;
        step.Task.Scope.NoteCancel(cancelled);
        if (step.Stored.MayHaveHappened)
        {
            step.Task.Scope.NoteUncertainty(cancelled);
        }

        step.Task.End(null, new WorkflowCancelledException { MayHaveHappened = step.Stored.MayHaveHappened });
    }

    private int FindSignal(LiveStep step) =>
        Unread.FindIndex(index => history.Events[index].Signal == step.Type.Name && index < (step.TimedOutAt ?? int.MaxValue));

    private void TakeSignal(LiveStep step)
    {
        int at = FindSignal(step);
        if (at >= 0 && IsStopped(step))
        {
            _hasPutOffSignal = true;
            at = -1;
        }

        while (at >= 0 && step.Update?.Refuses(history.Events[Unread[at]]) == true)
        {
            Unread.RemoveAt(at);
            at = FindSignal(step);
        }

        if (at >= 0)
        {
            StoredEvent signal = history.Events[Unread[at]];
            Unread.RemoveAt(at);
            _listeners.RemoveAll(other => other.Index == step.Index);
            Succeed(step, signal);
        }
        else if (step.TimedOutAt is not null)
        {
            step.Task.End(null);
        }
    }

    private void Succeed(LiveStep step, StoredEvent outcome)
    {
        object? value = null;
        if (step.Type.Values?.TryGet(Machine, outcome.Value, out value) == false)
        {
            Fault = Invariant($"the value of step {step.Index + 1}, {step.Stored}, is not stored");
            return;
        }

        step.Task.End(step.Update?.Wrap(outcome, value!) ?? value);
    }

    private void ReportMissingStep() => Fault = Invariant($"step {Steps.Count + 1} was {history.Steps[Steps.Count]}, which the code does not reach");
}
