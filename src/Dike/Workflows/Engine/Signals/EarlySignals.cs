namespace Dike.Workflows;

/// <summary>Ends the wait of signals whose instance does not start. One that was too late for an earlier instance must not reach the next.</summary>
internal sealed class EarlySignals<T>(WorkflowEngine<T> engine, T machine, CommandContext context, WorkflowHistory history)
    where T : class, IStateMachine<T>
{
    private const string Expired =
        "signal-expired: No workflow started on this key in time. If the signal still counts, start the workflow and retry this dead letter. "
        + "To let such signals wait longer, set KeepEarlySignalsFor.";

    /// <summary>Of the empty dead letter that feature level 7 leaves.</summary>
    public static Reply Refusal => Reply.Reject(
        "signal-expired",
        "A signal was dropped, because no workflow started on this key in time. Send it again if it still counts, and discard this dead letter. "
        + "To keep such signals longer, set KeepEarlySignalsFor.");

    /// <summary>Moves those that are too old into dead letters. Level 7 drops them, and sends this key a message that it rejects.</summary>
    public void Expire()
    {
        CancelTimer();
        long oldest = context.Time.UtcTicks - engine.KeepEarlySignalsFor.Ticks;
        List<StoredEvent> expired = history.Events.FindAll(signal => signal.Time <= oldest);
        if (expired.Count == 0)
        {
            return;
        }

        if (context.KeepsSignals)
        {
            new UnreadSignals<T>(engine, machine, context).MoveToDeadLetters(expired, Expired);
        }
        else
        {
            engine.Calls.Timer(context.Send<T>(context.Key), WorkflowCatalog.ExpiredSignalStep);
        }

        StoredEvent[] kept = engine.Catalog.KeepOnly(machine, history.Events.Where(signal => signal.Time > oldest));
        history.Events.Clear();
        history.Events.AddRange(kept);
    }

    /// <summary>The instance gets all signals that still wait. Those from before level 7 have no timer, and wait for any length of time.</summary>
    public void FollowStart()
    {
        if (context.KeepsSignals)
        {
            CancelTimer();
        }
        else
        {
            Expire();
        }
    }

    public void SetTimer()
    {
        if (history.Events is [var first, ..])
        {
            var due = new DateTimeOffset(first.Time + engine.KeepEarlySignalsFor.Ticks, TimeSpan.Zero);
            engine.Calls.Timer(context.At(machine, due), WorkflowCatalog.SignalExpiryStep);
        }
    }

    private void CancelTimer() => engine.Calls.Timer(context.Cancel(machine), WorkflowCatalog.SignalExpiryStep);
}
