using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a split changes about applying the log: in the sealed parent, and in its children.</summary>
internal static class SealRules
{
    /// <summary>
    /// Whether nothing is pending that cannot be divided. A transaction names its groups. Messages from two children would overtake each
    /// other, and their receiver's one mark would drop the later arrival.
    /// </summary>
    public static bool IsDrained(RecordTable tables) => tables.Transactions.IsIdle && tables.Outbox.Messages.Count == 0;

    /// <summary>Whether the group or an ancestor was recovered by force.</summary>
    public static bool MayHaveLostEvents(AppliedRing applier) => MayHaveLostEvents(applier.Configuration.Id, applier.Tables.Lineage);

    public static bool MayHaveLostEvents(ConfigurationId configuration, Lineage? lineage) =>
        LogHistory.RecoveriesIn(configuration.Value) > 0 || lineage is { MayHaveLostEvents: true };

    /// <summary>Applies an entry of a sealed group as one that does nothing.</summary>
    /// <returns>False if the entry is applied as usual instead.</returns>
    public static bool TryPass(in LogEntry entry, in SystemContext context)
    {
        AppliedRing applier = context.AppliedRing;
        switch (entry.Kind)
        {
            case LogEntryKind.StateCheck or LogEntryKind.TakeSnapshot:
            case LogEntryKind.Leader when SystemCommand.DecodeDecided(entry, context.At.Slot) is UnsealGroup:
                return false;
            case LogEntryKind.Command:
                // Its session stays as it is, so that a child or the reopened group runs the retry.
                applier.Chain.Advance(context.At.Slot, Admission.Sealed, null, CommandOutput.None);
                context.Applied.Add(new AppliedCommand(entry.CommandId, Admission.Sealed, null));
                return true;
            case LogEntryKind.FireTimer or LogEntryKind.Receive or LogEntryKind.Leader or LogEntryKind.Restore:
                applier.Chain.Advance(context.At.Slot, entry.Kind, 0);
                return true;
            default:
                // A new build may need these entries to apply anything, the reopening included.
                Spoil(applier.Tables);
                return false;
        }
    }

    /// <summary>Does nothing without a seal.</summary>
    public static void Spoil(RecordTable tables) => tables.Seal = tables.Seal is { } seal ? seal with { IsSpoiled = true } : null;

    /// <summary>The abort of a transaction's part that was planned for an ancestor, and has keys of this group's siblings; or null.</summary>
    public static StoredResult? RefuseForeignKeys(SystemCommand command, in SystemContext context)
    {
        if (context.AppliedRing.Tables.Lineage is not { } lineage || command is not TransactionMessage)
        {
            return null;
        }

        foreach (TransactionStep step in command.OwnSteps)
        {
            if (!lineage.Holds(step.Key))
            {
                string reason = $"ring '{context.AppliedRing.Description.Ring}' was split after it was planned";
                return StoredResult.Aborted(context.At.Slot, reason) with { Code = CallResult.SplitCode };
            }
        }

        return null;
    }
}
