using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;

namespace Dike.Generators.Parsing;

/// <summary>
/// Gives the members of a model the ids that the contract files have for them. What the files do not know yet comes behind, in the order of names, and counts as appended. Without any record
/// of a machine or type its members stay in the order of their names.
/// </summary>
internal static class RecordedIds
{
    public static bool IsContractFile(string path) => Path.GetFileName(path) is ContractSet.ShippedFile or ContractSet.UnshippedFile;

    /// <summary>What the files say together: the unshipped lines come last, and so count.</summary>
    public static ContractSet Read(IEnumerable<(string Path, string Text)> files) => new([.. files.OrderBy(file => Path.GetFileName(file.Path), StringComparer.Ordinal).Select(file => file.Text)]);

    public static MachineModel Apply(MachineModel machine, ContractSet files)
    {
        if (files.Find(machine.WireName) is not { Head: not null } recorded)
        {
            return machine;
        }

        HashSet<string> required = [.. machine.Codecs.Where(codec => codec.ConvertsDefault).Select(codec => codec.Name)];
        Place[] state =
            Arrange([.. machine.State.Select(member => (member.Name, !required.Contains(member.Codec)))], recorded, "", machine.Migration);
        return machine with
        {
            State = new(state.Select(place => machine.State[place.Index] with { Id = place.Id, IsAppended = place.IsAppended })),
            Handlers = new(machine.Handlers.Select(handler => Apply(handler, recorded))),
            Codecs = new(machine.Codecs.Select(codec => Apply(codec, recorded, required, machine.Migration))),
            Migration = machine.Migration with { IsRecorded = true, Notes = new(machine.Migration.Notes.Concat(Unrecorded(machine, recorded))) },
        };
    }

    private static IEnumerable<SchemaNote> Unrecorded(MachineModel machine, ContractSheet recorded) =>
        from line in ContractLines.Of(machine).Lines
        where line.IsMember && recorded.Find(line.Kind, line.Name) is null
        select new SchemaNote(SchemaNote.Unrecorded, line.Name, "true");

    private static HandlerModel Apply(HandlerModel handler, ContractSheet recorded)
    {
        if (recorded.Find(LineKind.Command, handler.WireName) is not { } line)
        {
            return handler;
        }

        ParameterModel[] appended = [.. handler.WireParameters.Skip(line.Parameters.Count(parameter => parameter.Absent is null)).Reverse().TakeWhile(parameter => parameter.Default is not null)];
        return handler with { Parameters = new(handler.Parameters.Select(parameter => parameter with { IsAppended = appended.Contains(parameter) })) };
    }

    private static CodecModel Apply(CodecModel codec, ContractSheet recorded, HashSet<string> required, MigrationModel migration)
    {
        if (codec.IsInferredUnion)
        {
            return codec with { Parts = WithRecordedTags(codec.Parts, recorded.MembersOf(ContractLines.NameOf(codec))) };
        }

        if (codec.Form != TypeForm.Object || recorded.Find(LineKind.Type, ContractLines.NameOf(codec)) is not { } type)
        {
            return codec;
        }

        Place[] places = Arrange(
            [.. codec.Parts.Select(part => (part.Member, part.Absent is not null && !required.Contains(part.Codec)))],
            recorded, type.Name, migration);
        return codec with
        {
            Parts = new(places.Select(place => codec.Parts[place.Index] with { Id = place.Id, IsAppended = place.IsAppended })),
            Subclasses = WithRecordedTags(codec.Subclasses, recorded.MembersOf(WireType.SubclassesOf(type.Name))),
            ConstructorParts = new(codec.ConstructorParts.Select(Moved)),
            InitializerParts = new(codec.InitializerParts.Select(Moved)),
        };

        int Moved(int index) => Array.FindIndex(places, place => place.Index == index);
    }

    /// <summary>A class that is renamed in the contract file keeps the tag of its old name.</summary>
    private static EquatableArray<CodecPart> WithRecordedTags(EquatableArray<CodecPart> classes, IReadOnlyList<ContractPart> recorded) =>
        new(classes.Select(part => part with { Id = recorded.FirstOrDefault(known => known.Name == part.Member)?.Id ?? part.Id }));

    private static Place[] Arrange((string Name, bool CanBeAbsent)[] members, ContractSheet recorded, string owner, MigrationModel migration)
    {
        Dictionary<string, ContractPart> known = recorded.MembersOf(owner).ToDictionary(member => member.Name, StringComparer.Ordinal);
        decimal last = recorded.LastIdOf(owner);
        Place[] places =
        [
            .. members.Select((member, index) => Find(member.Name.TrimStart('@')) is { } part
                ? new Place(index, part.Id, member.CanBeAbsent && part.Absent is not null)
                : new Place(index, ++last, member.CanBeAbsent)).OrderBy(place => place.Id),
        ];

        // Only an end can be missing.
        int lastRequired = Array.FindLastIndex(places, place =>
            !place.IsAppended || migration.Initializes(SchemaNote.MemberOf(owner, members[place.Index].Name.TrimStart('@'))));
        return [.. places.Select((place, at) => place with { IsAppended = at > lastRequired })];

        ContractPart? Find(string name) => migration.ValuesOf(SchemaNote.Renamed, SchemaNote.MemberOf(owner, name)).Prepend(name)
            .Where(known.ContainsKey).Select(found => known[found]).FirstOrDefault();
    }

    private sealed record Place(int Index, decimal Id, bool IsAppended);
}
