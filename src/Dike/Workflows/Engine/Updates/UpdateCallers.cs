namespace Dike.Workflows;

/// <summary>
/// Answers the callers of updates during one command. A ticket takes only its first answer, so a replay may answer again, and the history need not
/// say who has been answered. A command cannot complete its own ticket, so the answer to its own update is kept for its reply.
/// </summary>
internal sealed class UpdateCallers(WorkflowCatalog catalog, object machine, CommandContext context, WorkflowHistory history)
{
    private bool _hasOwn;
    private int _completionsBeforeRun;

    /// <summary>The reply with a value, a <see cref="Rejection"/>, or null while the command's own update has no answer.</summary>
    public object? OwnAnswer { get; private set; }

    /// <summary>Whether the workflow has not taken the command's own update, so that a rollback is right.</summary>
    public bool IsOwnRefused { get; private set; }

    /// <summary>The refusal for an update that an instance in this phase will not take.</summary>
    public static Rejection RefusalIn(WorkflowPhase phase) => phase switch
    {
        WorkflowPhase.NotStarted => Reply.Reject("not-started", "This key has no workflow. Start it, and send the update as a new call."),
        WorkflowPhase.Failed => Reply.Reject(
            "failed", "The workflow has failed, and has not taken this update. After a retry, send it as a new call, with a new idempotency key."),
        _ => Reply.Reject("ended", "The workflow has ended, and has not taken this update."),
    };

    /// <summary>Says that the history's last update is the one that this command brings.</summary>
    public void ExpectOwn() => _hasOwn = true;

    public void BeginRun() => _completionsBeforeRun = context.Completions.Count;

    /// <summary>Nothing that a replay with a fault has done counts.</summary>
    public void DropAnswersOfRun()
    {
        context.KeepCompletions(_completionsBeforeRun);
        OwnAnswer = null;
    }

    /// <summary>A reply must not confirm what a refusal has rolled back.</summary>
    public void RejectAnswersOfRun(Rejection rejection)
    {
        Completion[] answers = [.. context.Completions.Skip(_completionsBeforeRun)];
        DropAnswersOfRun();
        foreach (Completion answer in answers)
        {
            var ticket = new Deferred<bool>(answer.Slot, answer.CommandId);
            context.Reject(ticket, answer.Code ?? rejection.Code, answer.Code is null ? rejection.Message : answer.Message);
        }
    }

    public void Complete<TReply>(StoredEvent update, Deferred<TReply> ticket, TReply value)
    {
        if (IsOwn(update))
        {
            OwnAnswer ??= context.ReplyWithBytesOf(value);
        }
        else
        {
            context.Complete(ticket, value);
        }
    }

    public void RejectTaken(StoredEvent update, Rejection rejection)
    {
        if (IsOwn(update))
        {
            OwnAnswer ??= rejection;
        }
        else if (catalog.Steps.GetValueOrDefault(update.Signal) is { TicketOf: { } ticketOf, Values: { } values }
            && values.TryGet(machine, update.Value, out object? value))
        {
            context.Reject(ticketOf(value!), rejection.Code, rejection.Message);
        }
    }

    /// <summary>Rejects updates that the method has not taken, and removes them from the history.</summary>
    public void Refuse(List<(StoredEvent Update, Rejection Reason)> refused)
    {
        foreach ((StoredEvent update, Rejection reason) in refused)
        {
            IsOwnRefused |= IsOwn(update);
            RejectTaken(update, reason);
        }

        // A removal moves only the values after it.
        foreach ((StoredEvent update, _) in refused.OrderByDescending(one => one.Update.Value))
        {
            Remove(update);
        }
    }

    /// <summary>Rejects the updates that the round has taken and not answered. Without a next round, also the unread ones.</summary>
    /// <remarks>A failure leaves the taken ones open, because a retry continues them. A rejection would make their callers send them twice.</remarks>
    /// <param name="phase">The phase that the instance has after the round.</param>
    public void EndRound(WorkflowPhase phase)
    {
        if (!catalog.HasUpdates)
        {
            return;
        }

        string end = phase switch
        {
            WorkflowPhase.Running => "has started over",
            WorkflowPhase.Cancelled => "was cancelled",
            _ => "has ended",
        };
        Rejection unanswered = Reply.Reject(
            "unanswered", $"The workflow has taken this update, and {end} before it answered. The update may have had effects, so read its state.");
        List<StoredEvent> updates = history.Events.FindAll(IsUpdate);
        foreach (StoredEvent taken in updates.Where(one => !one.IsUnread && phase != WorkflowPhase.Failed))
        {
            RejectTaken(taken, unanswered);
        }

        if (phase != WorkflowPhase.Running)
        {
            Refuse([.. updates.Where(one => one.IsUnread).Select(one => (one, RefusalIn(phase)))]);
        }
    }

    private static bool IsUpdate(StoredEvent one) => one.Step < 0 && StoredStep.KindOf(one.Signal) == StepKind.Update;

    private static bool AreSame(StoredEvent one, StoredEvent other) => one.Signal == other.Signal && one.Value == other.Value;

    private bool IsOwn(StoredEvent update) => _hasOwn && AreSame(update, history.Events.FindLast(IsUpdate));

    private void Remove(StoredEvent update)
    {
        _hasOwn &= !IsOwn(update);
        int removed = history.Events.RemoveAll(one => AreSame(one, update));
        WorkflowInvariant.Require(removed == 1, "a refused update is not in the history once");
        catalog.Steps.GetValueOrDefault(update.Signal)?.Values?.RemoveAt(machine, update.Value);
        for (int index = 0; index < history.Events.Count; index++)
        {
            StoredEvent other = history.Events[index];
            if (other.Signal == update.Signal && other.Value > update.Value)
            {
                history.Events[index] = other with { Value = other.Value - 1 };
            }
        }
    }
}
