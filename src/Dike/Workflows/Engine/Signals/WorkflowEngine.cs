namespace Dike.Workflows;

// The command of a signal, and what a node must know about the signals that wait.
public sealed partial class WorkflowEngine<T>
{
    private readonly TimeSpan? _keepEarlySignalsFor;

    /// <summary>See <see cref="WorkflowAttribute.KeepEarlySignalsFor"/>. The day is for signals from before feature level 8.</summary>
    public TimeSpan KeepEarlySignalsFor
    {
        get => _keepEarlySignalsFor ?? TimeSpan.FromDays(KeepFor is null ? 30 : 1);
        init => _keepEarlySignalsFor = value;
    }

    /// <summary>Names the command that brings a signal, by the name of the signal's step.</summary>
    public Dictionary<string, Action<Schedule<T>, object>> Signals { get; } = [];

    internal bool HasSignals => Catalog.Steps.Keys.Any(name => StoredStep.KindOf(name) == StepKind.Signal);

    /// <summary>Stores a signal, also before the start.</summary>
    public Reply Signal(T machine, CommandContext context, string name, object signal) => Signal(machine, context, name, signal, input: null);

    /// <summary>With an input, the signal starts the next instance if this one does not read it.</summary>
    private Reply Signal(T machine, CommandContext context, string name, object signal, object?[]? input)
    {
        WorkflowInstance<T> instance = OpenSuspended(machine, context);
        WorkflowHistory history = instance.History;
        if (RefuseSignal(history, context, name) is { } refusal)
        {
            return refusal;
        }

        instance.AddSignal(name, signal, context.Time.UtcTicks, input);
        if (instance.HasScopes && history is { Phase: WorkflowPhase.NotStarted, Events.Count: 1 })
        {
            new EarlySignals<T>(this, machine, context, history).SetTimer();
        }

        return instance.Advance();
    }

    private Rejection? RefuseSignal(WorkflowHistory history, CommandContext context, string name)
    {
        if (history.HasEnded)
        {
            return Reply.Reject("ended", "The workflow has ended, and takes no more signals.");
        }

        if (history.Phase == WorkflowPhase.NotStarted && context.WasErased)
        {
            return Reply.Reject(ErasureCodes.Erased, "This key was erased, and takes no signal until a client starts its workflow again.");
        }

        // An empty key cannot tell a signal that is early from one for an instance that KeepFor has deleted.
        if (history.Phase == WorkflowPhase.NotStarted && KeepFor is not null && _keepEarlySignalsFor is null && context.KeepsSignals)
        {
            return Reply.Reject(
                "not-started",
                "This key has no workflow: it has not started, or KeepFor has deleted it. The signal was not stored. "
                + "Start the workflow first, use SignalOrStart, or set KeepEarlySignalsFor to let signals wait for the start.");
        }

        if (history.Events.Count >= WorkflowReplay.MaxSteps
            && history.Events.Count(one => one.IsUnread && one.Signal == name) >= WorkflowReplay.MaxSteps)
        {
            return Reply.Reject("too-many-signals", "The workflow has 1,000 unread signals of this type. Wait until it has read some.");
        }

        return null;
    }
}
