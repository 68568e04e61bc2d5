using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Reads and checks <c>[RenamedFrom]</c>, <c>[SameUnitAs]</c>, <c>[Migrate]</c> and <c>Removed</c> of a valid machine.</summary>
internal sealed class MigrationParser
{
    private readonly MachineShape _machine;
    private readonly StoredPlaces _places;
    private readonly List<SchemaNote> _notes = [];
    private readonly MigrationMethodParser _methods;

    public MigrationParser(MachineShape machine)
    {
        (_machine, _places) = (machine, new StoredPlaces(machine));
        AddRemoved();
        AddRenames();
        RefuseStrayRenames();
        AddClaims();
        _methods = new MigrationMethodParser(machine, _places, Faults);
    }

    public List<(ISymbol Symbol, string Problem)> Faults { get; } = [];

    public void AddCodecs(CodecBook book)
    {
        foreach (ITypeSymbol type in _methods.Types)
        {
            book.Add(type);
            _places.AddType(type);
        }
    }

    /// <summary>The book must be complete. The order of the source does not matter, because nodes compare the notes.</summary>
    public MigrationModel ToModel(CodecBook book)
    {
        IEnumerable<SchemaNote> notes = _notes.Concat(_places.All.SelectMany(place => TupleNotes.Of(place, _machine.Types))).Concat(
            from type in _places.Types
            where SymbolNames.HasAttribute(type, "System.FlagsAttribute")
            select new SchemaNote(SchemaNote.Flags, ContractLines.NameOf(type), "true"));
        IEnumerable<MigrationMethodModel> methods = _methods.ToModels(book);
        return new MigrationModel(
            new(notes.Distinct().OrderBy(note => note.ToLine(""), StringComparer.Ordinal)),
            new(methods.OrderBy(method => $"{method.Place} {method.Name} {method.ParameterCodec}", StringComparer.Ordinal)),
            Faults.Select(fault => $"the migration of '{fault.Symbol.Name}' is invalid: {fault.Problem}").FirstOrDefault());
    }

    private static bool IsName(string name) => name.Split('.').All(SyntaxFacts.IsValidIdentifier);

    public static IEnumerable<string> OldNamesOf(StoredPlace place) =>
        place.Symbol is IMethodSymbol ? [] : OldNamesIn(place.AttributesNamed(KnownNames.RenamedFromAttribute)).Distinct();

    private static IEnumerable<string> OldNamesOf(ISymbol symbol) => OldNamesIn(DeclaredAttributes.On(symbol, KnownNames.RenamedFromAttribute));

    private static IEnumerable<string> OldNamesIn(IEnumerable<AttributeData> renames) => renames.Where(one => ElementOf(one) is null).Select(NameIn);

    private static string NameIn(AttributeData rename) => rename.ConstructorArguments.FirstOrDefault().Value as string ?? "";

    private static string? ElementOf(AttributeData rename) => rename.NamedArguments.FirstOrDefault(one => one.Key == "Element").Value.Value as string;

    private void AddRemoved()
    {
        TypedConstant removed = SymbolNames.FindAttribute(_machine.Type, KnownNames.StateMachineAttribute)!
            .NamedArguments.FirstOrDefault(argument => argument.Key == "Removed").Value;
        foreach (string name in removed is { Kind: TypedConstantKind.Array, IsNull: false }
            ? removed.Values.Select(one => one.Value as string ?? "") : [])
        {
            bool isCall = EventShape.IsEvent(name) || name.StartsWith(SchemaNote.MethodPrefix, StringComparison.Ordinal);
            bool isName = isCall ? WireNames.IsLegal(name.Substring(name.IndexOf(':') + 1)) : IsName(name);
            string? problem = !isName
                ? $"Removed lists \"{name}\", which is no name. Write \"_field\", \"Type.Member\", \"event:Name\" or \"method:Name\""
                : _machine.Handlers.Any(one => SchemaNote.MethodPrefix + one.WireName == name)
                    ? $"Removed lists \"{name}\", which is still declared. Delete that method, or take it off the list"
                : _machine.Events.Any(one => one.WireName == name)
                    ? $"Removed lists \"{name}\", which is still declared. Delete its [Publishes], or take it off the list"
                : _places.All.Exists(place => place.Holder is not null && SchemaNote.Names(name, place.Owner, place.Name))
                    ? $"Removed lists \"{name}\", which is still stored. Delete or rename the member, or take it off the list"
                    : null;
            Add(new(SchemaNote.Removed, "", name), _machine.Type, problem);
        }
    }

    private void AddRenames()
    {
        foreach ((StoredPlace place, string name) in _places.All.SelectMany(place => OldNamesOf(place).Select(name => (place, name))))
        {
            Add(new(SchemaNote.Renamed, place.Place, name), place.Symbol, FindProblem(place, name));
        }

        foreach ((ITypeSymbol type, string name) in _places.Types.SelectMany(type => OldNamesOf(type).Select(name => (type, name))))
        {
            string? problem = SyntaxFacts.IsValidIdentifier(name) ? null
                : $"\"{name}\" is no name. Write the earlier class name without its namespace";
            Add(new(SchemaNote.Renamed, ContractLines.NameOf(type), name), type, problem);
        }

        if (OldNamesOf(_machine.Type).FirstOrDefault() is { } machine)
        {
            Faults.Add((_machine.Type, $"[RenamedFrom] does not rename a machine. Keep its wire name with [StateMachine(\"{machine}\")]"));
        }
    }

    private void RefuseStrayRenames()
    {
        INamedTypeSymbol[] levels =
            [.. MachineLevels.AllOf(_machine.Type).Select(level => WholeTypes.WithAttributes(level, _machine.Types.Compilation))];
        ISymbol[] members = [.. levels.SelectMany(level => level.GetMembers())];
        Faults.AddRange(
            from level in levels.Skip(1)
            where OldNamesOf(level).Any()
            select ((ISymbol)level, "the name of a machine's base class is not stored, so [RenamedFrom] has no effect. Remove it"));
        Faults.AddRange(
            from method in members.Concat(_machine.Type.AllInterfaces.SelectMany(role => role.GetMembers())).OfType<IMethodSymbol>()
            from name in OldNamesOf(method)
            select ((ISymbol)method, $"[RenamedFrom] does not rename a method. Keep its wire name, as in [Command(\"{name}\")]"));
        Faults.AddRange(
            from member in members
            where member is IFieldSymbol { CanBeReferencedByName: true } or IPropertySymbol && OldNamesOf(member).Any()
            where !_machine.State.Any(stored => stored.Name == member.Name)
            select (member, "it is not stored, so [RenamedFrom] has no effect. Move the attribute to the stored member"));
    }

    private void AddClaims()
    {
        foreach (StoredPlace place in _places.All)
        {
            foreach (AttributeData rename in place.AttributesNamed(KnownNames.RenamedFromAttribute).Where(one => ElementOf(one) is not null))
            {
                (string was, string now) = (NameIn(rename), ElementOf(rename)!);
                string[] elements = [.. TupleNotes.NamesIn(place.Type)];
                string? problem = IsName(was) && elements.Contains(now) && !elements.Contains(was) ? null
                    : $"its type must have a tuple element \"{now}\", and none that is still named \"{was}\"";
                Add(new(SchemaNote.Claim, place.Place, $"{was}>{now}"), place.Symbol, problem);
            }

            foreach (AttributeData unit in place.AttributesNamed(KnownNames.SameUnitAsAttribute))
            {
                string earlier = (unit.ConstructorArguments.FirstOrDefault().Value as ITypeSymbol)?.Name ?? "";
                string? problem = WireType.SizeOf(earlier) is null ? "[SameUnitAs] takes the number's earlier type alone, as in typeof(int)" : null;
                Add(new(SchemaNote.Claim, place.Place, earlier + ">"), place.Symbol, problem);
            }
        }
    }

    private string? FindProblem(StoredPlace place, string name)
    {
        StoredPlace[] siblings = [.. _places.All.Where(other => other.Owner == place.Owner)];
        return !IsName(name) ? $"\"{name}\" is no name. Write the member's earlier name"
            : siblings.Any(other => other.Name == name) ? $"its earlier name \"{name}\" is still in use. Give the other member another name"
            : siblings.Count(other => OldNamesOf(other).Contains(name)) > 1 ? $"another member is also renamed from \"{name}\". Only one can be"
            : _notes.Exists(note => note.Kind == SchemaNote.Removed && SchemaNote.Names(note.Value, place.Owner, name))
                ? $"\"{name}\" is both renamed and listed in Removed. Choose one"
                : null;
    }

    private void Add(SchemaNote note, ISymbol symbol, string? problem)
    {
        if (problem is null)
        {
            _notes.Add(note);
        }
        else
        {
            Faults.Add((symbol, problem));
        }
    }
}
