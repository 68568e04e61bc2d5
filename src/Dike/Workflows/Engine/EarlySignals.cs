namespace Dike.Workflows;

/// <summary>Lets signals expire whose instance does not start. One that has come too late for an earlier instance must not reach the next.</summary>
internal sealed class EarlySignals<T>(WorkflowEngine<T> engine, T machine, CommandContext context, WorkflowHistory history)
    where T : class, IStateMachine<T>
{
    public static Reply Refusal => Reply.Reject(
        "signal-expired",
        "A signal was dropped, because no workflow started on this key in time. Send it again if it still counts, and discard this dead letter. "
        + "To keep such signals longer, set KeepEarlySignalsFor.");

    /// <summary>Drops those that are too old, and leaves a dead letter for them: a message to this key, which rejects it.</summary>
    public void Expire()
    {
        engine.Calls.Timer(context.Cancel(machine), WorkflowCatalog.SignalExpiryStep);
        long oldest = context.Time.UtcTicks - engine.KeepEarlySignalsFor.Ticks;
        if (history.Events.RemoveAll(signal => signal.Time <= oldest) == 0)
        {
            return;
        }

        StoredEvent[] kept = engine.Catalog.KeepOnly(machine, history.Events);
        history.Events.Clear();
        history.Events.AddRange(kept);
        engine.Calls.Timer(context.Send<T>(context.Key), WorkflowCatalog.ExpiredSignalStep);
    }

    public void SetTimer()
    {
        if (history.Events is [var first, ..])
        {
            var due = new DateTimeOffset(first.Time + engine.KeepEarlySignalsFor.Ticks, TimeSpan.Zero);
            engine.Calls.Timer(context.At(machine, due), WorkflowCatalog.SignalExpiryStep);
        }
    }
}
