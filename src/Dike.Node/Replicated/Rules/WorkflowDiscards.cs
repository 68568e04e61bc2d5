using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>Tells workflows that what their steps wait for is gone, as after a discard. <see cref="AskerRules"/> does that for requests.</summary>
internal static class WorkflowDiscards
{
    /// <summary>Call it before the items are removed, while their signatures are known.</summary>
    public static void Tell(OutboxItem[] discarded, RecordTable tables)
    {
        if (tables.Type.HasWorkflow && FindNotice(tables) is { } notice)
        {
            foreach (OutboxItem item in discarded.Where(item => item is { Ask: null, IsOrphan: false, Kind: not WorkKind.FailedTimer }))
            {
                Tell(item, notice, tables);
            }
        }
    }

    /// <summary>Tells the other end of a message. The notice has no id, so it can be discarded for good if the parent's ring is gone.</summary>
    public static void TellParent(OutboxItem item, string machine, Guid step, RecordTable tables)
    {
        if (FindNotice(tables) is { } notice)
        {
            var signature = new Signature(machine, GeneratedCommands.Discarded, "");
            var message = new OutboxItem(WorkKind.Message, item.Key, notice, step.ToByteArray());
            tables.Outbox.Commit(new(message with { PeerRing = item.PeerRing, PeerKey = item.PeerKey, SignatureId = signature.Id }, signature));
        }
    }

    private static uint? FindNotice(RecordTable tables) =>
        tables.Contract.Methods.FirstOrDefault(method => method.Name == GeneratedCommands.Discarded)?.Tag;

    private static void Tell(OutboxItem item, uint notice, RecordTable tables)
    {
        OutboxTable table = tables.Outbox;
        Signature? sent = item.Kind == WorkKind.Message && item.EffectId != Guid.Empty ? table.Head.Signatures[item.SignatureId] : null;
        if (item.Kind is WorkKind.Effect or WorkKind.Result || sent?.Method is GeneratedCommands.RunAsChild or GeneratedCommands.Notify)
        {
            TellOwner(item.EffectId);
        }
        else if (sent is not null)
        {
            TellParent(item, sent.Machine, item.EffectId, tables);
        }
        else if (HeldOutcomes.ParentOf(item, tables.Contract) is { } parent)
        {
            TellParent(item, parent.Machine, parent.Step, tables);
        }
        else if (HeldOutcomes.CallOf(item, tables.Contract) is { } call)
        {
            TellOwner(call);
        }

        void TellOwner(Guid step) =>
            table.Append(new(WorkKind.Result, item.Key, notice, step.ToByteArray()) { EffectId = step, Source = item.Source });
    }
}
