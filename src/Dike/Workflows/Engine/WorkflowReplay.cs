using System.IO.Hashing;
using static System.FormattableString;

namespace Dike.Workflows;

/// <summary>A step as one run of the workflow's method has made it.</summary>
internal sealed record LiveStep(int Index, StoredStep Stored, WorkflowStepType Type, WorkflowTask Task)
{
    /// <summary>What starts a call that has not started. Null if its arguments cannot be written.</summary>
    public CommandRequest? Request { get; set; }

    /// <summary>How long a wait lasts, and from which time if not from its start.</summary>
    public (TimeSpan? Length, long? From) Wait { get; set; }

    /// <summary>The index of the event of a signal's timeout. Only earlier signals count.</summary>
    public int? TimedOutAt { get; set; }

    public bool IsAwaited => Task.Continuations is not null;
}

/// <summary>
/// Runs a workflow's method from its start against a history, and appends the steps that are new. It starts none, and it is dropped with its
/// pending awaits, so no <c>finally</c> runs early.
/// </summary>
/// <param name="history">The history.</param>
/// <param name="catalog">The machine's steps.</param>
/// <param name="machine">Has the values. The method may change them.</param>
/// <param name="comparesArguments">Whether other code may have recorded the steps.</param>
internal sealed class WorkflowReplay(WorkflowHistory history, WorkflowCatalog catalog, object machine, bool comparesArguments)
{
    /// <summary>A constant, because it decides results. Compensation may take as many steps again.</summary>
    public const int MaxSteps = 1_000;

    private const string TooLong = "A workflow can have 1,000 steps. Use flow.StartOver, or child workflows";

    private readonly List<LiveStep> _listeners = [];
    private int _delivered;
    private bool _hasOverflowed;
    private bool _wasInterrupted;

    public WorkflowHistory History => history;

    public WorkflowCatalog Catalog => catalog;

    public object Machine => machine;

    /// <summary>How many steps the history had before.</summary>
    public int Recorded { get; } = history.Steps.Count;

    public List<LiveStep> Steps { get; } = new(history.Steps.Count + 1);

    /// <summary>The indexes of the events that are unread signals.</summary>
    public List<int> Unread { get; } = [];

    public long Time { get; private set; } = history.StartedAt;

    public WorkflowContext Context { get; private set; } = null!;

    public WorkflowTask Root { get; private set; } = null!;

    /// <summary>Set when the method starts over.</summary>
    public object?[]? NextInput { get; set; }

    /// <summary>Why the method does not fit the history, or null. The first reason stays, and nothing else of this replay counts then.</summary>
    public string? Fault
    {
        get;
        set => field ??= value;
    }

    public bool HasReturned => Root.HasEnded || NextInput is not null;

    /// <summary>Compensation that has failed unnoticed, because its helper has lost a race, or <c>WhenAll</c> has thrown a cancel instead.</summary>
    public List<LiveStep> FindLostCompensation() => Steps.FindAll(step =>
        _wasInterrupted && step is { Type.IsCompensation: true, Stored: { Outcome: WorkflowStepOutcome.Failed, IsCaught: false } });

    public void Run<T>(Func<WorkflowContext<T>, WorkflowTask> method, string key)
        where T : class
    {
        var context = new WorkflowContext<T>(this, key);
        Context = context;
        Root = method(context);
        Deliver();
        if (Steps.Count < Recorded)
        {
            ReportMissingStep();
        }
    }

    /// <summary>Hands over the events that the method has not seen.</summary>
    public void Deliver()
    {
        for (; _delivered < history.Events.Count && Fault is null; _delivered++)
        {
            StoredEvent next = history.Events[_delivered];
            Time = Math.Max(Time, next.Time);
            if (next.Step >= Steps.Count)
            {
                ReportMissingStep();
            }
            else if (next.Step >= 0)
            {
                Resume(Steps[next.Step], next);
            }
            else
            {
                Unread.Add(_delivered);
                _listeners.Find(step => step.IsAwaited && step.Type.Name == next.Signal)?.Task.Poll!();
            }
        }
    }

    public TTask Wait<TTask>(TTask task, WorkflowStepType type, TimeSpan? length, long? from = null)
        where TTask : WorkflowTask
    {
        if (Add(task, type, "", null) is { } step)
        {
            step.Wait = (length, from);
            if (step.Stored.Kind == StepKind.Signal)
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
        }
        else if (comparesArguments && stored.StartedAt > 0 && stored.Arguments.Shape == step.Type.Shape
            && stored.Arguments.Hash != HashOf(Capture(call, stored.Id), step.Type))
        {
            Fault = Invariant($"step {Steps.Count}, {stored}, had other arguments");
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
            // Later replays do not write the arguments, so the method must learn of this through the history.
            return null;
        }
    }

    /// <summary>Writes the arguments at the call, because the method may change their objects afterwards.</summary>
    private void Prepare(LiveStep step, Action<CommandContext, Guid> call)
    {
        StoredStep stored = step.Stored;
        if (stored.Kind == StepKind.Workflow && stored.Id == Guid.Empty)
        {
            stored.Id = IdOf(step);
        }

        step.Request = Capture(call, stored.Id);
        stored.Arguments = (step.Type.Shape, HashOf(step.Request, step.Type));
        if (stored.Kind == StepKind.Effect && stored.Id == Guid.Empty)
        {
            stored.Id = IdOf(step);
        }
    }

    /// <summary>An instance that is restored from a backup repeats the same calls under the same ids, so services can ignore them.</summary>
    private Guid IdOf(LiveStep step) =>
        CommandContext.IdFrom(Invariant($"{history.Seed} {step.Index} {step.Type.Name} {step.Stored.Arguments.Hash}"), history.Secret);

    /// <returns>Null after a fault. The task then never completes.</returns>
    private LiveStep? Add(WorkflowTask task, WorkflowStepType type, string key, string? ring)
    {
        if (Steps.Count == MaxSteps && !_hasOverflowed)
        {
            _hasOverflowed = true;
            throw new InvalidOperationException(TooLong + ".");
        }

        StoredStep stored = Steps.Count < Recorded ? history.Steps[Steps.Count] : new StoredStep(type.Name);
        if (Steps.Count == 2 * MaxSteps)
        {
            Fault = "it has too many steps. " + TooLong;
        }
        else if (stored.Name != type.Name || (stored.StartedAt > 0 && (stored.Key != key || stored.Ring != ring)))
        {
            Fault = Invariant($"step {Steps.Count + 1} was {stored}, and the code now has {StoredStep.Describe(type.Name, key)} there");
        }

        if (Fault is not null)
        {
            return null;
        }

        stored.Key = key;
        stored.Ring = ring;
        if (Steps.Count >= Recorded)
        {
            history.Steps.Add(stored);
        }

        Steps.Add(new LiveStep(Steps.Count, stored, type, task));
        return Steps[^1];
    }

    private void Resume(LiveStep step, StoredEvent outcome)
    {
        switch (step.Stored.Outcome)
        {
            case WorkflowStepOutcome.Failed:
                step.Task.End(null, new WorkflowStepException(step.Stored));
                break;
            case WorkflowStepOutcome.Cancelled:
                _wasInterrupted = true;
                step.Task.End(null, new WorkflowCancelledException());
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

    private void TakeSignal(LiveStep step)
    {
        int at = Unread.FindIndex(index => history.Events[index].Signal == step.Type.Name && index < (step.TimedOutAt ?? int.MaxValue));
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
        if (step.Type.Values?.TryGet(machine, outcome.Value, out value) == false)
        {
            Fault = Invariant($"the value of step {step.Index + 1}, {step.Stored}, is not stored");
            return;
        }

        step.Task.End(value);
    }

    private void ReportMissingStep() => Fault = Invariant($"step {Steps.Count + 1} was {history.Steps[Steps.Count]}, which the code does not reach");
}
