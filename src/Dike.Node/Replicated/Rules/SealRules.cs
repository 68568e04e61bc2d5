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
    public static bool MayHaveLostEvents(ConfigurationId configuration, Lineage? lineage) =>
        LogHistory.RecoveriesIn(configuration.Value) > 0 || lineage is { MayHaveLostEvents: true };

    /// <returns>False if the entry does not count in this slot.</returns>
    public static bool Seal(SealGroup command, RecordTable tables, ConfigurationId configuration, in ApplyContext at)
    {
        if (tables.Ring is null && at.Slot.Value != command.After + 1)
        {
            return false;
        }

        Invariant.Require(tables is { Seal: null, Level: >= FeatureLevels.Splits }, $"a seal at level {tables.Level}, or a second one");
        long reached = at.Slot.Value + tables.States.IndexOffset;
        Invariant.Require(command.Index >= reached || tables.Ring is not null, $"children would repeat indexes from {command.Index}");

        // A replay by other code may leave work. It must still seal, because other replicas may have made their copies.
        bool isSpoiled = !IsDrained(tables);
        long index = Math.Max(command.Index, reached);
        tables.Seal = new Seal(command.Split, at.Slot.Value, at.LogTime, index, MayHaveLostEvents(configuration, tables.Lineage), isSpoiled);
        return true;
    }

    /// <returns>False if the group is not sealed for that split.</returns>
    public static bool Unseal(UnsealGroup command, RecordTable tables)
    {
        if (tables.Seal?.Split != command.Split)
        {
            return false;
        }

        tables.Seal = null;
        return true;
    }

    /// <summary>Applies an entry of a sealed group as one that does nothing.</summary>
    /// <returns>False if the entry is applied as usual instead.</returns>
    public static bool TryPass(in LogEntry entry, RecordTable tables, ResultChain chain, Slot slot, List<AppliedCommand> applied)
    {
        switch (entry.Kind)
        {
            case LogEntryKind.StateCheck or LogEntryKind.TakeSnapshot:
            case LogEntryKind.Leader when SystemCommands.DecodeDecided(entry, slot) is UnsealGroup:
                return false;
            case LogEntryKind.Command:
                // Its session stays as it is, so that a child or the reopened group runs the retry.
                chain.Advance(slot, Admission.Sealed, null, CommandOutput.None);
                applied.Add(new AppliedCommand(entry.CommandId, Admission.Sealed, null));
                return true;
            case LogEntryKind.FireTimer or LogEntryKind.Receive or LogEntryKind.Leader or LogEntryKind.Restore:
                chain.Advance(slot, entry.Kind, 0);
                return true;
            default:
                // A new build may need these entries to apply anything, the reopening included.
                Spoil(tables);
                return false;
        }
    }

    /// <summary>Does nothing without a seal.</summary>
    public static void Spoil(RecordTable tables) => tables.Seal = tables.Seal is { } seal ? seal with { IsSpoiled = true } : null;

    /// <summary>The abort of a transaction's part that was planned for an ancestor, and has keys of this group's siblings; or null.</summary>
    public static StoredResult? RefuseForeignKeys(TransactionMessage message, Lineage? lineage, string ring, Slot slot)
    {
        if (lineage is null)
        {
            return null;
        }

        foreach (TransactionStep step in message.OwnSteps)
        {
            if (!lineage.Holds(step.Key))
            {
                string reason = $"ring '{ring}' was split after it was planned";
                return StoredResult.Aborted(slot, reason) with { Code = CallResult.SplitCode };
            }
        }

        return null;
    }
}
