using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Reads and checks <c>[RenamedFrom]</c>, <c>[Migrate]</c> and <c>Removed</c> of a valid machine.</summary>
internal sealed class MigrationParser
{
    private readonly MachineShape _machine;
    private readonly StoredPlaces _places;
    private readonly List<SchemaNote> _notes = [];
    private readonly List<(string Place, IMethodSymbol Method)> _methods = [];

    public MigrationParser(MachineShape machine)
    {
        (_machine, _places) = (machine, new StoredPlaces(machine));
        AddRemoved();
        AddRenames();
        foreach (IMethodSymbol method in MachineLevels.MembersOf(machine.Type).OfType<IMethodSymbol>())
        {
            foreach (AttributeData attribute in AttributesOf(method, KnownNames.MigrateAttribute).Where(one => one.ConstructorArguments.Length > 0))
            {
                AddMethod(method, attribute);
            }
        }
    }

    public List<(ISymbol Symbol, string Problem)> Faults { get; } = [];

    public void AddCodecs(CodecBook book)
    {
        foreach (ITypeSymbol type in _methods.SelectMany(one => one.Method.Parameters.Select(old => old.Type).Append(one.Method.ReturnType)))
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
        IEnumerable<MigrationMethodModel> methods =
            from one in _methods
            let old = one.Method.Parameters.FirstOrDefault()?.Type
            select new MigrationMethodModel(
                one.Place,
                TypeNames.ForCodec(one.Method.ContainingType),
                TypeNames.Identifier(one.Method.Name),
                old is null ? null : book.NameOf(old),
                book.NameOf(one.Method.ReturnType),
                new(old is null ? [] : TupleNotes.Of(old, "", _machine.Types)));
        return new MigrationModel(
            new(notes.Distinct().OrderBy(note => note.ToLine(""), StringComparer.Ordinal)),
            new(methods.OrderBy(method => $"{method.Place} {method.Name} {method.ParameterCodec}", StringComparer.Ordinal)),
            Faults.Select(fault => $"the migration of '{fault.Symbol.Name}' is invalid: {fault.Problem}").FirstOrDefault());
    }

    private static IEnumerable<AttributeData> AttributesOf(ISymbol symbol, string name) =>
        !SymbolNames.HasAttribute(symbol, name) ? [] : symbol.GetAttributes().Where(attribute => attribute.AttributeClass?.ToDisplayString() == name);

    private static bool IsName(string name) => name.Split('.').All(SyntaxFacts.IsValidIdentifier);

    /// <summary>The attribute of a member may also be on its backing field, or on the constructor parameter that declares it.</summary>
    private static IEnumerable<string> OldNamesOf(StoredPlace place) => place.Symbol switch
    {
        ITypeSymbol => [],
        IFieldSymbol or IPropertySymbol when place.Symbol.ContainingType is { } type => type.InstanceConstructors
            .SelectMany(constructor => constructor.Parameters).Where(parameter => parameter.Name == place.Name)
            .Concat(type.GetMembers($"<{place.Name}>k__BackingField")).Append(place.Symbol).SelectMany(OldNamesOf).Distinct(),
        _ => OldNamesOf(place.Symbol),
    };

    private static IEnumerable<string> OldNamesOf(ISymbol symbol) =>
        AttributesOf(symbol, KnownNames.RenamedFromAttribute)
            .Select(attribute => attribute.ConstructorArguments.FirstOrDefault().Value as string ?? "");

    private static bool Derives(ITypeSymbol? type, ITypeSymbol level) =>
        type is not null && (SymbolEqualityComparer.Default.Equals(type, level) || Derives(type.BaseType, level));

    private void AddRemoved()
    {
        TypedConstant removed = SymbolNames.FindAttribute(_machine.Type, KnownNames.StateMachineAttribute)!
            .NamedArguments.FirstOrDefault(argument => argument.Key == "Removed").Value;
        foreach (string name in removed is { Kind: TypedConstantKind.Array, IsNull: false }
            ? removed.Values.Select(one => one.Value as string ?? "") : [])
        {
            bool isName = EventShape.IsEvent(name) ? WireNames.IsLegal(name.Substring(EventShape.Prefix.Length)) : IsName(name);
            string? problem = !isName ? $"Removed lists \"{name}\", which is no name. Write \"_field\", \"Type.Member\" or \"event:Name\""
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

        Faults.AddRange(
            from member in _machine.Type.GetMembers()
            where member is IFieldSymbol { IsImplicitlyDeclared: false } or IPropertySymbol && OldNamesOf(member).Any()
            where !_machine.State.Any(stored => stored.Name == member.Name)
            select (member, "it is not stored, so [RenamedFrom] has no effect. Move the attribute to the stored member"));
    }

    private string? FindProblem(StoredPlace place, string name)
    {
        StoredPlace[] siblings = [.. _places.All.Where(other => other.Owner == place.Owner)];
        return !IsName(name) ? $"\"{name}\" is no name. Write the member's earlier name"
            : siblings.Any(other => other.Name == name) ? $"its earlier name \"{name}\" is still in use. Reuse a name only in a later deploy"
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

    private void AddMethod(IMethodSymbol method, AttributeData attribute)
    {
        ITypeSymbol holder = attribute.ConstructorArguments[0].Value as ITypeSymbol ?? _machine.Type;
        string? name = attribute.ConstructorArguments.Last().Value as string;
        StoredPlace[] targets = [.. _places.All.Where(place => place.Name == name && Derives(place.Holder, holder))];
        string? problem = targets.Length == 0
            ? $"the machine stores no member {holder.Name}.{name}. Write [Migrate(nameof(_field))] or [Migrate(typeof(Item), nameof(Item.Member))]"
            : FindProblem(method) ?? targets.Select(target => FindProblem(method, target)).FirstOrDefault(found => found is not null);
        if (problem is not null)
        {
            Faults.Add((method, problem));
            return;
        }

        _methods.AddRange(targets.Select(target => (target.Place, method)));
        if (method.Parameters.IsEmpty && _machine.Snapshots.Any(snapshot => Derives(snapshot.Type, holder)))
        {
            // Otherwise the export of a new machine would decide.
            _methods.Add((SchemaNote.MemberOf(SchemaNote.Snapshot, name!), method));
        }
    }

    private string? FindProblem(IMethodSymbol method) =>
        method is not { IsStatic: true, Arity: 0, ReturnsVoid: false, MethodKind: MethodKind.Ordinary, Parameters.Length: <= 1 }
        || method.Parameters.Any(parameter => parameter.RefKind != RefKind.None)
            ? "a migration method is static and not generic, takes the old value or nothing, and returns the new value"
            : !_machine.Types.Compilation.IsSymbolAccessibleWithin(method, _machine.Type) ? "the machine cannot call it. Make it protected"
            : method.Parameters.Select(parameter => parameter.Type).Append(method.ReturnType)
                .Select(FindProblem).FirstOrDefault(one => one is not null);

    private string? FindProblem(ITypeSymbol type) => StateCollectionRules.Is(type)
        ? $"it uses {type.Name}. Use a Dictionary, HashSet, List or Queue, which is stored alike"
        : _machine.Types.FindProblem(type, inState: true);

    private string? FindProblem(IMethodSymbol method, StoredPlace target)
    {
        ITypeSymbol? old = method.Parameters.FirstOrDefault()?.Type;
        if (!AreAlike(method.ReturnType, target.Type))
        {
            return $"it must return {target.Type.ToDisplayString()}, the type of {target.Name}";
        }

        if (AreAlike(old, target.Type) && !OldNamesOf(target).Any())
        {
            return "the type stays the same, so old values cannot be told from converted ones. "
                + $"Also rename {target.Name}, and add [RenamedFrom(\"{target.Name}\")] to it";
        }

        return _methods.Find(one => one.Place == target.Place && AreAlike(one.Method.Parameters.FirstOrDefault()?.Type, old)).Method is { } twin
            ? $"{twin.Name} already converts {target.Name} from that type. Keep one of them"
            : null;
    }

    /// <summary>Whether two types are equal, or are collections with equal bytes, such as an array and a list.</summary>
    private bool AreAlike(ITypeSymbol? one, ITypeSymbol? other)
    {
        if (SymbolEqualityComparer.Default.Equals(one, other) || one is null || other is null)
        {
            return one is null == other is null;
        }

        (TypeShape first, TypeShape second) = (_machine.Types.Classify(one), _machine.Types.Classify(other));
        return ContractLines.CollectionOf(first.Form) is { } kind && kind == ContractLines.CollectionOf(second.Form)
            && first.Arguments.Zip(second.Arguments, AreAlike).All(isAlike => isAlike);
    }
}
