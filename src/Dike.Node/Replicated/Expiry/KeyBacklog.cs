namespace Dike.Node.Replicated;

/// <summary>A copy of one key's pending work, which follows each <see cref="CommandOutput"/> as its commit will.</summary>
/// <param name="timers">Its timers and schedules.</param>
/// <param name="items">Its effects, waits, results and failed timers.</param>
/// <param name="calls">Says which timers a cancellation names.</param>
internal sealed class KeyBacklog(List<PendingTimer> timers, List<OutboxItem> items, CallEquality calls)
{
    public IReadOnlyList<PendingTimer> Timers => timers;

    public IReadOnlyList<OutboxItem> Items => items;

    /// <summary>Follows an earlier command of the key.</summary>
    public void Follow(CommandOutput output)
    {
        if (!output.Forgotten.IsEmpty)
        {
            timers.Clear();
            items.RemoveAll(item => item.Kind is WorkKind.FailedTimer or WorkKind.Wait);
            for (int index = 0; index < items.Count; index++)
            {
                items[index] = items[index] with { IsOrphan = true };
            }
        }

        foreach (OutboxDraft draft in output.Drafts)
        {
            Follow(draft);
        }

        timers.AddRange(output.Timers);
    }

    /// <summary>Follows the command that deletes the key, up to that deletion. Its own effects outlive even an erasure.</summary>
    public void FollowDeletion(CommandOutput output) =>
        Follow(output with { Drafts = output.Drafts.RemoveAll(draft => draft.Item.Kind is WorkKind.Erasure or WorkKind.Effect) });

    private void Follow(OutboxDraft draft)
    {
        OutboxItem next = draft.Item;
        switch (next.Kind)
        {
            case WorkKind.Cancellation:
                timers.RemoveAll(timer => draft.Cancels(timer, calls));
                items.RemoveAll(item => item.Kind == WorkKind.FailedTimer && calls.AreEqual(item, next));
                break;
            case WorkKind.EffectCancellation:
                items.RemoveAll(item => OutboxRules.IsCancelledBy(next, item));
                break;
            case WorkKind.Erasure:
                items.Clear();
                break;
            case WorkKind.Effect or WorkKind.Received:
                items.Add(next);
                break;
            case WorkKind.Message when next is { Ask: { } ask, IsOrphan: false }:
                items.Add(next with { Kind = WorkKind.Wait, Method = ask.ReplyMethod });
                break;
        }
    }
}
