using Dike.Migration;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The tables that one change set is applied to, and what its records need on their way there.</summary>
internal sealed class ChangeTarget
{
    /// <summary>Migrates the kinds that the set's head has replaced.</summary>
    /// <exception cref="MigrationException">This build cannot take them.</exception>
    public ChangeTarget(RecordTable tables, Slot slot)
    {
        Tables = tables;
        Slot = slot;
        TrustsLayout = StateRecords.TrustsLayout(tables);
        if (tables.Revision.IsConverted)
        {
            TableMigration.RequireKinds(tables.Transactions, tables);
            Calls = CallMigration.From(tables.Revision.Current!.Schema, tables.Type);
            Marks = Calls?.MigrateTransactions(tables.Transactions, tables.Layouts);
        }
    }

    public RecordTable Tables { get; }

    /// <summary>The slot that the set leads to.</summary>
    public Slot Slot { get; }

    /// <inheritdoc cref="StateRecords.TrustsLayout"/>
    public bool TrustsLayout { get; }

    /// <summary>Null if this build reads the stored calls as they are.</summary>
    public CallMigration? Calls { get; }

    /// <inheritdoc cref="Calls"/>
    public LayoutMarks? Marks { get; }

    /// <summary>The events that belong between those of the tables, in order. They are merged in at the end of the set.</summary>
    public List<StoredEvent> MissingEvents { get; } = [];
}
