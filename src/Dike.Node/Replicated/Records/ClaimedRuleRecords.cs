using Dike.Compatibility;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="RecordTable.ClaimedRules"/>. A backup leaves them out, because its claims and keys are of other instants.</summary>
internal sealed class ClaimedRuleRecords() : WholeKind<ClaimedRule>(SnapshotSection.ClaimedRules)
{
    protected override int Count(RecordTable table) => table.ClaimedRules.Count;

    protected override IEnumerable<ClaimedRule> All(RecordTable table) => table.ClaimedRules.Values;

    protected override void Write(WireWriter writer, ClaimedRule record, bool hasMessages) => record.Write(writer);

    protected override ClaimedRule Read(ref WireReader reader) => ClaimedRule.Read(ref reader);

    protected override void Clear(RecordTable table) => table.ClaimedRules.Clear();

    protected override void Add(RecordTable table, IEnumerable<ClaimedRule> records, Slot applied)
    {
        foreach (ClaimedRule record in records)
        {
            if (!table.Revision.IsForeign || Survives(record, table))
            {
                table.ClaimedRules[record.Rule] = record;
            }
        }
    }

    /// <summary>Whether this build has the rule too, and its conversion of the states cannot change their values.</summary>
    private static bool Survives(ClaimedRule record, RecordTable table)
    {
        if (UniqueRule.Find(table.Type.Contract.UniqueRules, record.Rule) is not { } rule)
        {
            return false;
        }

        // A conversion matches the values of an enum by name, and a hash has their numbers.
        return !table.Revision.Migrates || (Array.TrueForAll(rule.Members, member => member.Values is null)
            && MethodsIn(table.Revision.Current!.Schema, rule, table).SetEquals(MethodsIn(table.Type.Schema.Text, rule, table)));
    }

    /// <summary>The migration methods of a schema that may change a value of the rule.</summary>
    private static HashSet<SchemaNote> MethodsIn(string schema, UniqueRule rule, RecordTable table) =>
    [
        .. SchemaNote.AllIn(schema, table.Type.Contract.Name).Where(note =>
            note.Kind is SchemaNote.Reshape || (note.Kind is SchemaNote.Migrate or SchemaNote.Reverse && !IsOtherMember(note.Place, rule, table))),
    ];

    /// <summary>Whether a place is a state member to which no path of the rule leads. Earlier levels claim again all the same.</summary>
    private static bool IsOtherMember(string place, UniqueRule rule, RecordTable table)
    {
        string[] roots = Array.ConvertAll(rule.Members, member => member.Path.Split('.')[0]);
        return table.Level >= FeatureLevels.KeptClaims && !roots.Contains(place)
            && roots.Append(place).All(name => table.Revision.Build.Own!.Sheet.Find(LineKind.State, name) is not null);
    }
}
