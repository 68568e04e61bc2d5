namespace Dike.Workflows;

/// <summary>A signal that an instance has left to the next one.</summary>
/// <param name="Event">Its event in the history of the instance that has ended.</param>
/// <param name="Value">The signal.</param>
/// <param name="Input">The other arguments of its <c>SignalOrStart</c>.</param>
internal sealed record CarriedSignal(StoredEvent Event, object? Value, object?[] Input);

/// <summary>Finds a place for the signals that leave a history unread. Needs <see cref="Wire.FeatureLevels.KeptSignals"/>.</summary>
internal sealed class UnreadSignals<T>(WorkflowEngine<T> engine, T machine, CommandContext context)
    where T : class, IStateMachine<T>
{
    private const string Ended =
        "signal-unread: The workflow ended without reading this signal. If the key can start again, start it and retry this dead letter. "
        + "Otherwise act on the signal yourself, and discard the dead letter.";

    private const string Forgotten =
        "signal-unread: The key was forgotten before its workflow read this signal. "
        + "Retry this dead letter once the key has started again, or discard it.";

    /// <summary>Takes the starting signals out of a history that has ended, if its key may start again. The others become dead letters.</summary>
    public List<CarriedSignal> FollowEnd(WorkflowHistory history, bool mayStart)
    {
        List<CarriedSignal> carried = [];
        if (mayStart)
        {
            var inputs = new StoredInputs(engine.Catalog, machine, history);
            foreach (StoredEvent signal in history.Events.Where(one => one.IsUnreadStart))
            {
                if (engine.Catalog.TryGetSignal(machine, signal, out object? value))
                {
                    carried.Add(new CarriedSignal(signal, value, inputs.Read(signal.Input)));
                }
            }

            history.Events.RemoveAll(one => one.IsUnreadStart);
        }

        MoveToDeadLetters(history.Events.Where(one => one.IsUnread), Ended);
        return carried;
    }

    public void FollowForget(WorkflowHistory history) => MoveToDeadLetters(history.Events.Where(one => one.IsUnread), Forgotten);

    /// <summary>Each dead letter is the command that brings its signal, so a retry delivers that, and a deploy converts it.</summary>
    public void MoveToDeadLetters(IEnumerable<StoredEvent> signals, string reason)
    {
        foreach (StoredEvent signal in signals)
        {
            WorkflowInvariant.Require(
                signal.IsUnread && StoredStep.KindOf(signal.Signal) == StepKind.Signal, "a dead letter would hold what is no unread signal");

            // Before this level, a deploy could delete the values of a type.
            if (engine.Catalog.TryGetSignal(machine, signal, out object? value))
            {
                Action<Schedule<T>, object> send = engine.Signals[signal.Signal];
                context.LeaveDeadLetter(scratch => send(scratch.After(machine, TimeSpan.Zero), value!), reason);
            }
        }
    }
}
