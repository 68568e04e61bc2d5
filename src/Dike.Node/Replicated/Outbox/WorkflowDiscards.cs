using Dike.Compatibility;

namespace Dike.Node.Replicated;

/// <summary>Tells workflows that an operator has discarded what their steps wait for. <see cref="AskerRules"/> does that for requests.</summary>
internal static class WorkflowDiscards
{
    /// <summary>Call it before the items are removed, while their signatures are known.</summary>
    public static void Tell(OutboxItem[] discarded, Applier applier)
    {
        if (applier.Type.HasWorkflow
            && applier.Contract.Methods.FirstOrDefault(method => method.Name == GeneratedCommands.Discarded) is { } notice)
        {
            foreach (OutboxItem item in discarded.Where(item => item is { Ask: null, IsOrphan: false, Kind: not WorkKind.FailedTimer }))
            {
                Tell(item, notice.Tag, applier);
            }
        }
    }

    private static void Tell(OutboxItem item, uint notice, Applier applier)
    {
        OutboxTable table = applier.Outbox;
        Signature? sent = item.Kind == WorkKind.Message && item.EffectId != Guid.Empty ? table.Head.Signatures[item.SignatureId] : null;
        if (item.Kind is WorkKind.Effect or WorkKind.Result || sent?.Method == GeneratedCommands.RunAsChild)
        {
            TellOwner(item.EffectId);
        }
        else if (sent is not null)
        {
            TellParent(sent.Machine, item.EffectId);
        }
        else if (HeldOutcomes.ParentOf(item, applier.Contract) is { } parent)
        {
            TellParent(parent.Machine, parent.Step);
        }
        else if (HeldOutcomes.CallOf(item, applier.Contract) is { } call)
        {
            TellOwner(call);
        }

        void TellOwner(Guid step) =>
            table.Append(new(WorkKind.Result, item.Key, notice, step.ToByteArray()) { EffectId = step, Source = item.Source });

        // The notice has no id, so it can be discarded for good if the parent's ring is gone.
        void TellParent(string machine, Guid step)
        {
            var signature = new Signature(machine, GeneratedCommands.Discarded, "");
            var message = new OutboxItem(WorkKind.Message, item.Key, notice, step.ToByteArray());
            table.Commit(new(message with { PeerRing = item.PeerRing, PeerKey = item.PeerKey, SignatureId = signature.Id }, signature));
        }
    }
}
