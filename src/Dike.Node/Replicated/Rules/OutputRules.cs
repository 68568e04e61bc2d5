using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a <see cref="CommandOutput"/> does to the tables.</summary>
internal static class OutputRules
{
    /// <summary>Makes an output part of the replicated state. It cannot fail, because a transaction has promised it with its vote.</summary>
    public static void Commit(this CommandOutput output, RecordTable table, List<AppliedCommand> applied)
    {
        foreach (string key in output.Forgotten)
        {
            table.Timers.Forget(key);
            table.Outbox.Forget(key);
        }

        foreach (OutboxDraft draft in output.Drafts)
        {
            Commit(draft, table);
        }

        // The events of the command that deletes a key belong to its former owner.
        foreach (string key in output.Forgotten)
        {
            if (table.Level >= FeatureLevels.EventDeletions && table.Events.NoteDeletion(key))
            {
                table.States.Touched?.Invoke(key);
            }
        }

        foreach (PendingTimer timer in output.Timers)
        {
            if (timer.Every is null)
            {
                table.Timers.Add(timer);
            }
            else
            {
                table.Timers.Set(timer);
            }
        }

        foreach ((CommandId commandId, StoredResult answer) in output.Answers)
        {
            // Since a transaction's vote, the session of a ticket may have expired, or a command on another key may have answered it.
            if (table.Sessions.IsOpenTicket(answer.Slot, commandId))
            {
                table.Sessions.Complete(commandId, answer);

                // Only the session's copy has the print of the command, which a retry that still waits for a slot is compared with.
                StoredResult? kept = table.Sessions.Find(commandId)?.Find(commandId.Sequence);
                StoredResult result = kept?.Slot == answer.Slot ? kept : answer;
                applied.Add(new AppliedCommand(commandId, Admission.Known, result) { Group = table.Ring?.Group ?? 0 });
            }
        }
    }

    private static void Commit(in OutboxDraft draft, RecordTable table)
    {
        OutboxItem item = draft.Item;
        switch (item.Kind)
        {
            case WorkKind.Cancellation:
                table.Timers.Cancel(item);
                FailedTimerRules.Cancel(item, table.Outbox, table.Timers.Calls);
                break;
            case WorkKind.EffectCancellation:
                OutboxRules.CancelEffects(item, table.Outbox, table.Type.Contract.Scope);
                break;
            case WorkKind.Erasure:
                OutboxRules.CancelEffects(item, table.Outbox, table.Type.Contract.Scope);
                ErasureRules.Commit(item, table);
                if (draft.DroppedWork is [_, ..] dropped)
                {
                    table.ErasureWarnings.Add($"An erasure has dropped {string.Join(", ", dropped)}. Check whether that work needs a refund.");
                }

                break;
            case WorkKind.EffectStop:
                OutboxRules.StopEffect(item, table.Outbox, table.Type.Contract.Scope);
                break;
            case WorkKind.Event:
                table.Events.Commit(item);

                // A command that forgets a new key changes no state, and must still wake the readers.
                table.States.Touched?.Invoke(item.Key);
                break;
            default:
                table.Outbox.Commit(draft);
                break;
        }
    }
}
