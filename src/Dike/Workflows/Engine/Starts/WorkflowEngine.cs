namespace Dike.Workflows;

// Starting a key again, and starting it by a signal.
public sealed partial class WorkflowEngine<T>
{
    /// <summary>Stores a signal for the key's instance, and first starts one if the key may start.</summary>
    public Reply SignalOrStart(T machine, CommandContext context, string name, object signal, object?[] input)
    {
        if (!MayStart(HistoryCodec.ReadStatus(Catalog.HistoryOf(machine)).Phase))
        {
            return Signal(machine, context, name, signal, Catalog.Instances is not null && context.KeepsSignals ? input : null);
        }

        WorkflowInstance<T> instance = Open(machine, context);
        instance.History.Parent = null;
        instance.Begin(input);
        instance.AddSignal(name, signal, context.Time.UtcTicks, input: null);
        return instance.Advance();
    }

    /// <summary>The id, the status and the value of the key's current instance, or of the one with an id.</summary>
    public (long Instance, WorkflowStatus Status, TValue? Value) OutcomeOf<TValue>(T machine, string key, long? instance) =>
        OutcomeOf<TValue>(machine, new QueryContext(key, 0, default), instance);

    /// <inheritdoc cref="OutcomeOf{TValue}(T, string, long?)"/>
    public (long Instance, WorkflowStatus Status, TValue? Value) OutcomeOf<TValue>(T machine, QueryContext context, long? instance)
    {
        long current = Catalog.Instances!.IdOf(machine);
        long id = instance ?? current;
        (WorkflowStatus status, object? value) = id == current
            ? (StatusOf(machine, context), ResultOf(machine))
            : Catalog.Instances.EarlierOutcome(machine, id);
        return (id, status, (TValue?)value);
    }

    internal bool MayStart(WorkflowPhase phase) => phase == WorkflowPhase.NotStarted || Catalog.Instances?.AllowsStartAfter(phase) == true;

    private string WhyNoStart(WorkflowPhase phase) => phase switch
    {
        _ when Catalog.Instances is null => OncePerKey,
        WorkflowPhase.Running => "This key's workflow is still running. It can start again once that has ended.",
        WorkflowPhase.Failed => "This key's workflow has failed. Retry or cancel it, and it can start again.",
        _ => "This key's workflow has completed, and starts again only after a cancel.",
    };
}
