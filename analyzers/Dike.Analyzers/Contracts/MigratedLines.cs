using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;

namespace Dike.Analyzers.Contracts;

/// <summary>Hides the members that <c>[RenamedFrom]</c>, <c>[Migrate]</c> or <c>Removed</c> account for from the comparison of contracts.</summary>
internal static class MigratedLines
{
    public static ContractSheet Without(ContractSheet sheet, MigrationModel migration)
    {
        HashSet<string> titles = [.. sheet.Lines.Where(line => line.IsMember && IsMigrated(line, migration)).Select(line => line.Title)];
        bool hasSnapshot = migration.Methods.Any(method => method.Place == SchemaNote.Snapshot);
        titles.UnionWith(sheet.Lines.Where(line => hasSnapshot && line.Kind == LineKind.Snapshot).Select(line => line.Title));
        titles.UnionWith(
            from line in sheet.Methods
            where migration.ValuesOf(SchemaNote.Removed, "").Contains(EventShape.IsEvent(line.Name) ? line.Name : SchemaNote.MethodPrefix + line.Name)
                || migration.Methods.Select(method => method.Place).Concat(Claimed(migration))
                    .Any(place => place.StartsWith(line.Name + "(", StringComparison.Ordinal))
            select line.Title);
        return new ContractSheet(sheet.Machine, sheet.Lines.Where(line => !titles.Contains(line.Kind == LineKind.Tuples ? line.Name : line.Title)));
    }

    private static bool IsMigrated(ContractLine line, MigrationModel migration) =>
        migration.Methods.Any(method => method.Place == line.Name || method.Place == (line.Owner.Length == 0 ? SchemaNote.State : line.Owner))
        || Claimed(migration).Contains(line.Name) || migration.Notes.Any(note => note.Kind switch
        {
            SchemaNote.Removed => SchemaNote.Names(note.Value, line.Owner, line.Member.Name),
            SchemaNote.Renamed when note.Place.EndsWith("}", StringComparison.Ordinal) =>
                SchemaNote.ShortNameOf(line.Member.Type) == note.Value && line.Member.Id >= Subclasses.FirstTag,
            SchemaNote.Renamed => note.Place == line.Name || SchemaNote.MemberOf(OwnerOf(note.Place), note.Value) == line.Name,
            _ => false,
        });

    private static IEnumerable<string> Claimed(MigrationModel migration) =>
        migration.Notes.Where(note => note.Kind == SchemaNote.Claim).Select(note => note.Place);

    private static string OwnerOf(string place) => place.Substring(0, place.IndexOf('}') + 1);
}
