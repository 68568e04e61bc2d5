using Dike.Compatibility;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>Reads and checks the methods with <c>[Migrate]</c> of a valid machine.</summary>
internal sealed class MigrationMethodParser
{
    private const int BodyDigits = 16;

    private readonly MachineShape _machine;
    private readonly StoredPlaces _places;
    private readonly List<Use> _uses = [];

    public MigrationMethodParser(MachineShape machine, StoredPlaces places, List<(ISymbol Symbol, string Problem)> faults)
    {
        _machine = machine;
        _places = places;
        foreach (IMethodSymbol method in MachineLevels.MembersOf(machine.Type).OfType<IMethodSymbol>())
        {
            foreach (AttributeData attribute in DeclaredAttributes.On(method, KnownNames.MigrateAttribute))
            {
                if (attribute.AttributeConstructor is not null && Add(method, attribute) is { } problem)
                {
                    faults.Add((method, problem));
                }
            }
        }
    }

    /// <summary>What the methods take and return.</summary>
    public IEnumerable<ITypeSymbol> Types => _uses.SelectMany(use => use.Method.Parameters.Select(old => old.Type).Append(use.Method.ReturnType));

    public IEnumerable<MigrationMethodModel> ToModels(CodecBook book) =>
        from alike in _uses.GroupBy(use => use with { From = null })
        let use = alike.Key
        let taken = use.Method.Parameters.FirstOrDefault()?.Type
        select new MigrationMethodModel(
            use.Place,
            TypeNames.ForCodec(use.Method.ContainingType),
            TypeNames.Identifier(use.Method.Name),
            taken is null ? null : book.NameOf(taken),
            book.NameOf(use.Method.ReturnType),
            new(taken is null ? [] : NotesOf(use, alike.Select(one => one.From).OfType<string>())))
        {
            IsForObject = use.IsForObject,
            IsReverse = use.IsReverse,
        };

    private static bool Derives(ITypeSymbol? type, ITypeSymbol level) =>
        type is not null && (SymbolEqualityComparer.Default.Equals(type, level) || Derives(type.BaseType, level));

    /// <summary>A hash of the body's tokens that survives a rename of the method or its parameter. Empty without source.</summary>
    private static string BodyOf(IMethodSymbol method)
    {
        IMethodSymbol implemented = method.PartialImplementationPart ?? method;
        var declared = implemented.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() as MethodDeclarationSyntax;
        IEnumerable<string>? words = (declared?.Body ?? (SyntaxNode?)declared?.ExpressionBody)?.DescendantTokens()
            .Select(token => token.ValueText == method.Parameters[0].Name ? "" : token.ValueText);
        return words is null ? "" : WireNames.HexHashOf(string.Join("\0", words)).Substring(0, BodyDigits);
    }

    private IEnumerable<SchemaNote> NotesOf(Use use, IEnumerable<string> names) =>
    [
        .. TupleNotes.Of(use.IsForObject ? use.Method.Parameters[0].Type : use.Old!, "", _machine.Types),
        .. use.IsForObject ? TupleNotes.Of(use.Method.ReturnType, "()", _machine.Types) : [],
        .. new SchemaNote[] { new(SchemaNote.Body, "", BodyOf(use.Method)) }.Where(body => body.Value.Length > 0),
        .. names.OrderBy(name => name, StringComparer.Ordinal).Select(name => new SchemaNote(SchemaNote.From, "", name)),
    ];

    /// <returns>What is wrong with the attribute, or null.</returns>
    private string? Add(IMethodSymbol method, AttributeData attribute)
    {
        object?[] arguments = [.. attribute.ConstructorArguments.Select(argument => argument.Value)];
        ITypeSymbol holder = arguments.FirstOrDefault() as ITypeSymbol ?? _machine.Type;
        string?[] names = [.. arguments.Where(argument => argument is not ITypeSymbol).Select(argument => argument as string)];
        var use = new Use("", method, attribute.NamedArguments.FirstOrDefault(one => one.Key == "From").Value.Value as string)
        {
            IsForObject = names.Length == 0,
            IsReverse = SymbolNames.NamedArgument(attribute, "Reverse", false),
        };
        StoredPlace[] targets =
            [.. _places.All.Where(place => (use.IsForObject || (names.Length == 1 && place.Name == names[0])) && Derives(place.Holder, holder))];
        targets = targets.Length == 0 && names.Length > 0 && arguments[0] is string ? FindInCalls(names[0], names.ElementAtOrDefault(1)) : targets;
        if (targets.Length == 0)
        {
            return $"the machine stores no member {string.Join(".", names.Prepend(holder.Name))}. Write [Migrate(nameof(_field))], "
                + "[Migrate(typeof(Item), nameof(Item.Member))], [Migrate(nameof(Method), \"parameter\")] "
                + "or, for a result, [Migrate(nameof(Method))]";
        }

        return FindProblem(method)
            ?? (use.IsReverse && (method.Parameters.IsEmpty || targets[0].Owner.Length == 0)
                ? "only calls convert back, so a reverse method takes a parameter, a result or a member of their types" : null)
            ?? (use.IsForObject ? AddForObject(use, targets) : AddForMembers(use, targets, holder));
    }

    private StoredPlace[] FindInCalls(string? method, string? parameter)
    {
        string[] named = [.. _machine.Handlers.Where(handler => handler.Method.Name == method).Select(handler => handler.WireName)];
        StoredPlace[] byWireName = Find([method]);
        return byWireName.Length > 0 ? byWireName : Find(named);

        StoredPlace[] Find(string?[] owners) => [.. _places.All.Where(place => owners.Any(owner => place.Place == $"{owner}({parameter})"))];
    }

    private string? AddForMembers(Use use, StoredPlace[] targets, ITypeSymbol holder)
    {
        if (targets.Select(target => FindProblem(use, target)).FirstOrDefault(found => found is not null) is { } problem)
        {
            return problem;
        }

        _uses.AddRange(targets.Select(target => use with { Place = target.Place }));
        if (use.Method.Parameters.IsEmpty && _machine.Snapshots.Any(snapshot => Derives(snapshot.Type, holder)))
        {
            // Otherwise the export of a new machine would decide.
            _uses.Add(use with { Place = SchemaNote.MemberOf(SchemaNote.Snapshot, targets[0].Name) });
        }

        return null;
    }

    private string? AddForObject(Use use, StoredPlace[] members)
    {
        if (use.From is not null || MembersOf(use.Old) is not { } old || MembersOf(use.Current) is not { } current)
        {
            return "a method for a whole object takes a record or named tuple of earlier members, returns one of current members, and has no From";
        }

        foreach (IGrouping<string, StoredPlace> owner in members.GroupBy(member => member.Owner))
        {
            if (current.FirstOrDefault(one => !owner.Any(member => member.Name == one.Name && AreAlike(member.Type, one.Type))).Name is { } stray)
            {
                return $"{owner.First().Holder!.Name} stores no member {stray} of that type. Give it the name and type of a stored member";
            }
        }

        if (current.All(now => old.Any(was => was.Name == now.Name && AreAlike(was.Type, now.Type))))
        {
            return "no member is new or has a new type, so old values cannot be told from converted ones. Rename a member that it changes";
        }

        _uses.AddRange(members.Select(member => use with { Place = member.Owner.Length == 0 ? SchemaNote.State : member.Owner }).Distinct());
        return null;
    }

    private (string Name, ITypeSymbol Type)[]? MembersOf(ITypeSymbol? type) => type switch
    {
        null => null,
        INamedTypeSymbol { IsTupleType: true } tuple => tuple.TupleElements.All(element => element.IsExplicitlyNamedTupleElement)
            ? [.. tuple.TupleElements.Select(element => (element.Name, element.Type))]
            : null,
        _ => _machine.Types.Classify(type).Object?.Members.Select(member => (member.Name, member.Type)).ToArray(),
    };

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

    private string? FindProblem(Use use, StoredPlace target)
    {
        string name = target.Name.Length == 0 ? $"the result of {target.Owner}" : target.Name;
        string[] oldNames = [.. MigrationParser.OldNamesOf(target)];
        if (!AreAlike(use.Current, target.Type))
        {
            return $"it must {(use.IsReverse ? "take" : "return")} {target.Type.ToDisplayString()}, the type of {name}";
        }

        if (use.Old is null && target.Holder is null)
        {
            return $"it must take the earlier type of {name}. Give a new parameter a default value instead";
        }

        if (use.From is { } from && from != target.Name && !oldNames.Contains(from))
        {
            return $"From names \"{from}\", which is no earlier name of {name}. Add [RenamedFrom(\"{from}\")] to that";
        }

        if (AreAlike(use.Old, target.Type) && (oldNames.Length == 0 || use.From == target.Name))
        {
            return "the type stays the same, so old values cannot be told from converted ones. " + (target.Name.Length == 0
                ? "Keep the method, and add one with a new name"
                : $"Also rename {target.Name}, and add [RenamedFrom(\"{target.Name}\")] to it");
        }

        return _uses.Find(one => one.Place == target.Place && one.IsReverse == use.IsReverse && AreAlike(one.Old, use.Old)
            && (one.From == use.From || one.From is null || use.From is null)) is { } twin
            ? $"{twin.Method.Name} already converts {name} from that type. Keep one of them, or give each its earlier name with From = \"...\""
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

    /// <summary>One attribute of a method, at one of the places that it names.</summary>
    private sealed record Use(string Place, IMethodSymbol Method, string? From)
    {
        public bool IsForObject { get; init; }

        public bool IsReverse { get; init; }

        /// <summary>Null for a method without a parameter.</summary>
        public ITypeSymbol? Old => IsReverse ? Method.ReturnType : Method.Parameters.FirstOrDefault()?.Type;

        public ITypeSymbol Current => IsReverse ? Method.Parameters[0].Type : Method.ReturnType;
    }
}
