using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>Where a <c>StateDictionary</c> or its siblings may stand, and what they may hold. Each is written like its .NET counterpart.</summary>
internal static class StateCollectionRules
{
    public static bool Is(ITypeSymbol? type) => FormOf(type) is not null;

    public static TypeForm? FormOf(ITypeSymbol? type) => type?.ContainingAssembly?.Name != "Dike" ? null : type.Name switch
    {
        "StateDictionary" => TypeForm.Dictionary,
        "StateList" => TypeForm.List,
        "StateSet" => TypeForm.HashSet,
        "StateQueue" => TypeForm.Queue,
        "StateSortedDictionary" => TypeForm.SortedDictionary,
        "StateSortedSet" => TypeForm.SortedSet,
        _ => null,
    };

    /// <summary>The state collection that replaces a .NET one, or null.</summary>
    public static string? ReplacementOf(string collection) => collection switch
    {
        "Dictionary" or "List" or "Queue" or "SortedDictionary" or "SortedSet" => "State" + collection,
        "SortedList" => "StateSortedDictionary",
        "HashSet" => "StateSet",
        _ => null,
    };

    public static string Misplaced(ITypeSymbol type) =>
        $"a {type.Name} works only as a replicated field of the machine itself; use a {FormOf(type)} here";

    /// <summary>Why a member of a machine is not a valid state collection, or null.</summary>
    public static string? FindProblem(LevelField field, MachineShape machine) =>
        !field.Symbol.IsReadOnly ? $"a {field.Type.Name} cannot be replaced; make it readonly, and call Clear() to empty it"
        : FindProblemOfContent(machine.Types.Classify(field.Type), machine) ?? SortedStateRules.FindProblem(field, machine.Types);

    /// <summary>Why a state collection could not hold the entries of this collection, or null.</summary>
    public static string? FindProblemOfContent(TypeShape collection, MachineShape machine)
    {
        TypeClassifier types = machine.Types;
        if (collection.Arguments.Select(part => types.FindProblem(part, inState: true)).FirstOrDefault(found => found is not null) is { } problem)
        {
            return problem;
        }

        TypeShape[] parts = [.. types.Reach(collection.Arguments)];
        if (Array.Find(parts, part => part.Form == TypeForm.Packable) is { } packable)
        {
            return $"changes inside the [MemoryPackable] {packable.Type.Name} cannot be tracked; remove the attribute, or use a {collection.Form}";
        }

        if (collection.Form is TypeForm.HashSet or TypeForm.Dictionary && !types.Reach([collection.Arguments[0]]).All(part => IsKey(part, types)))
        {
            return "its keys must be immutable and compare by value; use a string, number, Guid, enum, tuple or immutable record";
        }

        HashSet<ISymbol> copied = new(
            parts.Select(part => part.Type).Where(type => type.IsReferenceType && !IsImmutable(type, types)), SymbolEqualityComparer.Default);
        return copied.Count == 0 ? null : FindLostReference(copied, parts, machine);
    }

    public static bool IsImmutable(ITypeSymbol type, TypeClassifier types) => types.Reach([type]).All(part => IsImmutableLevel(part, types));

    private static bool IsImmutableLevel(TypeShape shape, TypeClassifier types) => shape.Form switch
    {
        TypeForm.Scalar or TypeForm.Enum or TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair or TypeForm.Union => true,
        TypeForm.FrozenSet or TypeForm.FrozenDictionary => true,
        TypeForm.Object => shape.Type.IsValueType || shape.Object!.Members.All(member => IsFixed(member, types)),
        _ => CollectionForms.IsImmutableSequence(shape.Form) || CollectionForms.IsImmutableKeyed(shape.Form),
    };

    private static bool IsFixed(ObjectMember member, TypeClassifier types) => !member.HasHiddenSetter && (member.Field ?? member.Symbol) switch
    {
        IFieldSymbol field => field.IsReadOnly,
        var property => !types.HasSetter(property) || property is IPropertySymbol { SetMethod.IsInitOnly: true },
    };

    private static bool IsKey(TypeShape shape, TypeClassifier types) => IsImmutableLevel(shape, types) && shape switch
    {
        { Form: TypeForm.Object, Type: INamedTypeSymbol type } => type.IsValueType || type.IsRecord || ClosedTypes.Overrides(type, nameof(Equals)),
        _ => shape.Scalar != "JsonElement" && !ClosedTypes.IsCollection(shape.Type),
    };

    /// <summary>Mutable entries are replaced with copies, so a transient reference to one goes stale, and one in it is reset.</summary>
    private static string? FindLostReference(HashSet<ISymbol> copied, TypeShape[] parts, MachineShape machine)
    {
        TypeClassifier types = machine.Types;
        IEnumerable<ITypeSymbol> others = machine.Fields.Where(field => !field.IsTransient).Select(field => field.Type)
            .Where(type => types.FindProblem(type, inState: true) is null);
        IEnumerable<LevelField> outside = machine.Fields.Concat(FieldsOf(types.Reach(others).Except(parts), types));
        if (outside.FirstOrDefault(field => field.IsTransient && Holds(field.Type, copied, new(SymbolEqualityComparer.Default))) is { } cache)
        {
            return $"the transient '{cache.Name}' can refer into its entries, which are replaced with copies; keep keys there, or use a local";
        }

        bool hasOnRestored = MachineLevels.OnRestoredOf(machine.Type) is { IsPartialDefinition: false } or { PartialImplementationPart: not null };
        IEnumerable<string> reset = FieldsOf(parts, types).Where(field => field.IsTransient).Select(field => field.Name)
            .Concat(parts.SelectMany(part => HiddenFields.EventsOf(part.Type as INamedTypeSymbol)).Select(subscribed => subscribed.Name));
        return hasOnRestored && reset.FirstOrDefault() is { } lost
            ? $"its entries are replaced with copies, and OnRestored would not rebuild '{lost}' in those; compute that in a getter"
            : null;
    }

    private static IEnumerable<LevelField> FieldsOf(IEnumerable<TypeShape> shapes, TypeClassifier types) => shapes
        .Where(shape => shape.Object is not null)
        .SelectMany(shape => MachineLevels.Of((INamedTypeSymbol)shape.Type))
        .SelectMany(level => WholeTypes.FieldsOf(level, types.Compilation));

    private static bool Holds(ITypeSymbol type, HashSet<ISymbol> wanted, HashSet<ISymbol> seen) => wanted.Contains(type) || type switch
    {
        IArrayTypeSymbol array => Holds(array.ElementType, wanted, seen),
        INamedTypeSymbol { TypeKind: not TypeKind.Delegate } named => named.TypeArguments.Any(argument => Holds(argument, wanted, seen))
            || (seen.Add(named.OriginalDefinition) && MachineLevels.FieldsOf(named).Any(field => Holds(field.Type, wanted, seen))),
        _ => false,
    };
}
