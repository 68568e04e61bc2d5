namespace Dike.Node.Replicated;

/// <summary>The commands that this replica has seen leave work. A full outbox refuses only those. Not replicated.</summary>
internal sealed class OutboxProducers
{
    private HashSet<(uint Method, bool IsEvent)>? _seen;

    /// <summary>Events fill an outbox only while a consumer parks them, or keeps them beyond their retention.</summary>
    public bool Contains(uint method, bool countsEvents) =>
        _seen is not null && (_seen.Contains((method, false)) || (countsEvents && _seen.Contains((method, true))));

    public void Note(uint method, CommandOutput output)
    {
        // A timer may leave work when it fires.
        if (!output.Timers.IsEmpty)
        {
            (_seen ??= []).Add((method, false));
        }

        foreach (OutboxDraft draft in output.Drafts)
        {
            if (draft.Item.Kind is WorkKind.Message or WorkKind.Effect or WorkKind.Event)
            {
                (_seen ??= []).Add((method, draft.Item.Kind == WorkKind.Event));
            }
        }
    }
}
