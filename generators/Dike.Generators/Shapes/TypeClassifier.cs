using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// Decides how a type is written, one level at a time, and finds the first part of a type that cannot be.
/// Generator and analyzers ask the same instance of rules, so what one refuses the other reports.
/// </summary>
internal sealed class TypeClassifier(Compilation compilation, INamedTypeSymbol machine)
{
    /// <summary>How many types may contain each other, as deep as values may be nested at run time.</summary>
    public const int MaxTypeDepth = 64;

    /// <summary>How long a way from type to type may be. Those of a large model that refer to each other make long ones, although no value is deep.</summary>
    private const int MaxPath = 256;

    /// <summary>How many names it may take to spell one type.</summary>
    private const int MostNames = 1_000;

    private static readonly Dictionary<string, TypeForm> Collections = new(StringComparer.Ordinal)
    {
        ["System.Collections.Generic.List`1"] = TypeForm.List,
        ["System.Collections.Generic.Queue`1"] = TypeForm.Queue,
        ["System.Collections.Generic.Stack`1"] = TypeForm.Stack,
        ["System.Collections.Generic.HashSet`1"] = TypeForm.HashSet,
        ["System.Collections.Generic.SortedSet`1"] = TypeForm.SortedSet,
        ["System.Collections.Generic.Dictionary`2"] = TypeForm.Dictionary,
        ["System.Collections.Generic.SortedDictionary`2"] = TypeForm.SortedDictionary,
        ["System.Collections.Generic.SortedList`2"] = TypeForm.SortedList,
        ["System.Collections.Generic.OrderedDictionary`2"] = TypeForm.OrderedDictionary,
        ["System.Collections.Generic.KeyValuePair`2"] = TypeForm.KeyValuePair,
        ["System.Collections.Immutable.ImmutableArray`1"] = TypeForm.ImmutableArray,
        ["System.Collections.Immutable.ImmutableList`1"] = TypeForm.ImmutableList,
        ["System.Collections.Immutable.ImmutableQueue`1"] = TypeForm.ImmutableQueue,
        ["System.Collections.Immutable.ImmutableStack`1"] = TypeForm.ImmutableStack,
        ["System.Collections.Immutable.ImmutableHashSet`1"] = TypeForm.ImmutableHashSet,
        ["System.Collections.Immutable.ImmutableSortedSet`1"] = TypeForm.ImmutableSortedSet,
        ["System.Collections.Immutable.ImmutableDictionary`2"] = TypeForm.ImmutableDictionary,
        ["System.Collections.Immutable.ImmutableSortedDictionary`2"] = TypeForm.ImmutableSortedDictionary,
        ["System.Collections.Frozen.FrozenSet`1"] = TypeForm.FrozenSet,
        ["System.Collections.Frozen.FrozenDictionary`2"] = TypeForm.FrozenDictionary,
        ["System.Collections.Generic.IEnumerable`1"] = TypeForm.ReadOnlyList,
        ["System.Collections.Generic.IReadOnlyCollection`1"] = TypeForm.ReadOnlyList,
        ["System.Collections.Generic.IReadOnlyList`1"] = TypeForm.ReadOnlyList,
        ["System.Collections.Generic.ICollection`1"] = TypeForm.ListInterface,
        ["System.Collections.Generic.IList`1"] = TypeForm.ListInterface,
        ["System.Collections.Generic.ISet`1"] = TypeForm.SetInterface,
        ["System.Collections.Generic.IReadOnlySet`1"] = TypeForm.SetInterface,
        ["System.Collections.Generic.IDictionary`2"] = TypeForm.DictionaryInterface,
        ["System.Collections.Generic.IReadOnlyDictionary`2"] = TypeForm.DictionaryInterface,
        ["System.Collections.Immutable.IImmutableList`1"] = TypeForm.ImmutableList,
        ["System.Collections.Immutable.IImmutableQueue`1"] = TypeForm.ImmutableQueue,
        ["System.Collections.Immutable.IImmutableStack`1"] = TypeForm.ImmutableStack,
        ["System.Collections.Immutable.IImmutableSet`1"] = TypeForm.SetInterface,
        ["System.Collections.Immutable.IImmutableDictionary`2"] = TypeForm.DictionaryInterface,
        ["System.Collections.ObjectModel.ReadOnlyCollection`1"] = TypeForm.ListInterface,
        ["System.Collections.ObjectModel.ReadOnlySet`1"] = TypeForm.SetInterface,
        ["System.Collections.ObjectModel.ReadOnlyDictionary`2"] = TypeForm.DictionaryInterface,
        ["System.Memory`1"] = TypeForm.Memory,
        ["System.ReadOnlyMemory`1"] = TypeForm.Memory,
    };

    private readonly ObjectShapes _objects = new(compilation, machine);
    private readonly Dictionary<ITypeSymbol, TypeShape> _shapes = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<ITypeSymbol, ImmutableArray<ITypeSymbol>> _subclasses = new(SymbolEqualityComparer.Default);
    private Converters? _converters;

    /// <summary>Whether it is a scalar, an enum, a nullable, a tuple or a collection, which no converter can have written otherwise.</summary>
    public static bool HasCodec(INamedTypeSymbol type) => ScalarTypes.NameOf(type) is not null || type.EnumUnderlyingType is not null || type.IsTupleType
        || type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T || Collections.ContainsKey(SymbolNames.MetadataNameOf(type.OriginalDefinition));

    public Compilation Compilation => compilation;

    /// <summary>Whether a property has a setter that <see cref="SymbolNames.IsSeenByBuilds">every build sees</see>.</summary>
    public bool HasSetter(ISymbol member) => member is IPropertySymbol { SetMethod: { } setter } && SymbolNames.IsSeenByBuilds(setter, machine.ContainingAssembly);

    public TypeShape Classify(ITypeSymbol type)
    {
        if (!_shapes.TryGetValue(type, out TypeShape? shape))
        {
            shape = ClassifyOnce(type);
            _shapes.Add(type, shape);
        }

        return shape;
    }

    /// <summary>The subclasses that are written in the place of a concrete class.</summary>
    public ImmutableArray<ITypeSymbol> SubclassesOf(TypeShape shape)
    {
        if (shape is not { Form: TypeForm.Object, Type: INamedTypeSymbol { IsSealed: false } type })
        {
            return [];
        }

        if (!_subclasses.ContainsKey(type))
        {
            // Checking a subclass can lead back here.
            _subclasses.Add(type, []);
            _subclasses[type] = Subclasses.OfConcrete(type, this) is { IsEmpty: false } found && !HasProvenCommand() ? found : [];
        }

        return _subclasses[type];
    }

    /// <summary>Serializable types and all that their values can hold, subclasses included.</summary>
    public IEnumerable<TypeShape> Reach(IEnumerable<ITypeSymbol> roots)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        for (var open = new Queue<ITypeSymbol>(roots.Where(seen.Add)); open.Count > 0;)
        {
            TypeShape shape = Classify(open.Dequeue());
            yield return shape;
            shape.Arguments.Concat(SubclassesOf(shape)).Where(seen.Add).ToList().ForEach(open.Enqueue);
        }
    }

    /// <summary>Whether callers can name the type: the generated interface stands outside the machine.</summary>
    public bool IsVisibleToCallers(ITypeSymbol type) => SymbolNames.IsVisibleIn(compilation, type);

    /// <summary>Why a value of the type cannot be sent or kept, naming the part at fault; null if it can.</summary>
    /// <param name="type">The type of a parameter, a result or a state member.</param>
    /// <param name="inState">
    /// State must come back as it was: it holds no view, and a collection interface only where a node checks what is behind that.
    /// </param>
    public string? FindProblem(ITypeSymbol type, bool inState) =>
        Classify(type).Form == TypeForm.Scalar ? null : FindProblem(type, inState, new Search(), path: 0, generics: 0);

    /// <summary>Whether the type is made of more than any that ends. All that looks at such a one takes long.</summary>
    public static bool IsTooLong(ITypeSymbol type) => NamesIn(type).Skip(MostNames).Any();

    /// <summary>The T of a <c>Deferred&lt;T&gt;</c>, or null for other types.</summary>
    public static ITypeSymbol? DeferredValueOf(ITypeSymbol type) =>
        type is INamedTypeSymbol { Arity: 1 } named && SymbolNames.Is(type, KnownNames.DeferredOfT) ? named.TypeArguments[0] : null;

    private string? FindProblem(ITypeSymbol type, bool inState, Search search, int path, int generics)
    {
        if (!(inState ? search.InState : search.Sent).Add(type))
        {
            return null;
        }

        // A generic type whose member is made of more of itself never ends: without this the compiler would run out of stack on it.
        if (generics > MaxTypeDepth || path > MaxPath)
        {
            return $"{type.OriginalDefinition.ToDisplayString()} is not serializable: it is nested more than {(path > MaxPath ? MaxPath : MaxTypeDepth)} types deep, perhaps without end";
        }

        // One that doubles its arguments would take for ever to get that deep.
        if (generics > 1 && IsTooLong(type))
        {
            return $"{type.OriginalDefinition.ToDisplayString()} is not serializable: it is made of more than {MostNames} types, perhaps without end";
        }

        TypeShape shape = Classify(type);
        generics = type is INamedTypeSymbol named && (!named.IsGenericType || search.Generics.Add(named.OriginalDefinition)) ? 0 : generics + 1;
        string? problem = StateCollectionRules.Is(type) ? StateCollectionRules.Misplaced(type)
            : shape.Problem ?? FindPrivatePart(shape) ?? (inState ? FindReplacedMember(shape) : null);
        if (problem is null && inState && IsUnknownInState(shape))
        {
            problem = type.TypeKind == TypeKind.Interface
                ? $"as part of the state a collection must be named by its class here, to know its comparer and order; use {ClassFor(shape)}"
                : "as part of the state a view would be cut off from its collection; keep that, or an immutable one, and make the view in a getter";
        }

        if (problem is null && inState && shape.Object is not null && HiddenFields.EventsOf((INamedTypeSymbol)type).FirstOrDefault(one => !HiddenFields.IsTransient(one)) is { } subscribed)
        {
            problem = $"a restore would lose the subscribers of its event {subscribed.Name}; subscribe again in OnRestored, and mark it [field: Transient] "
                + "or, in another project, give it accessors and a [Transient] field";
        }

        // A ticket is a value whatever it waits for, but the value that comes later must be one that a caller can get.
        if (problem is null && DeferredValueOf(type) is { } value)
        {
            problem = FindProblem(value, inState: false, search, path + 1, generics) ?? (IsVisibleToCallers(value) ? null : $"{value.ToDisplayString()} is not accessible to callers");
        }

        return problem is not null
            ? $"{type.ToDisplayString()} is not serializable: {problem}"
            : shape.Arguments.Select(argument => FindProblem(argument, inState, search, path + 1, generics))
                .FirstOrDefault(found => found is not null)
                ?? FindMutablePriority(shape);
    }

    /// <summary>Proofs rely on every value being exactly of its declared class.</summary>
    private bool HasProvenCommand() => MachineLevels.MembersOf(machine).Any(member => member.GetAttributes().Any(HandlerShape.SaysProven));

    /// <summary>A priority that changes breaks the heap, and a restore would repair it.</summary>
    private string? FindMutablePriority(TypeShape shape) =>
        shape.Form == TypeForm.PriorityQueue && !StateCollectionRules.IsImmutable(shape.Arguments[0], this)
        ? $"{shape.Type.ToDisplayString()} is not serializable: its priority can change; use a number, a tuple or an immutable record"
        : null;

    private string? FindReplacedMember(TypeShape shape) => shape.Object?.Members.Where(member => member.Field is not null)
        .Select(member => InterfaceMembers.FindProblem(member.Symbol, Classify(member.Type))).FirstOrDefault(found => found is not null);

    private static string ClassFor(TypeShape shape) =>
        (shape.Type.Name.StartsWith("IImmutable", StringComparison.Ordinal) ? "an Immutable" : "a ")
        + (CollectionForms.RestoredClassOf(shape.Form) ?? "List");

    private static IEnumerable<ITypeSymbol> NamesIn(ITypeSymbol type) =>
        (type is IArrayTypeSymbol array ? NamesIn(array.ElementType) : ((type as INamedTypeSymbol)?.TypeArguments ?? []).SelectMany(NamesIn)).Prepend(type);

    /// <summary>The codec of a type that callers can name stands outside the machine.</summary>
    private string? FindPrivatePart(TypeShape shape) =>
        shape is { Object: not null, Type.ContainingType: not null } && shape.Arguments.FirstOrDefault(part => part.TypeKind != TypeKind.Error && Classify(part).Problem is null && !IsVisibleToCallers(part)) is { } hidden
        && IsVisibleToCallers(shape.Type)
            ? $"it holds a {hidden.ToDisplayString()}, which is private to the machine; make that internal, or this type private too"
            : null;

    /// <summary>A node does not look into a custom snapshot, so it could not check what is behind an interface there.</summary>
    private bool IsUnknownInState(TypeShape shape) =>
        (CollectionForms.RestoredClassOf(shape.Form) is not null || shape is { Form: TypeForm.ReadOnlyList, Type.Name: not "IReadOnlyList" })
        && (CollectionForms.ConversionTo(shape.Type.Name).Length > 0 || SnapshotShape.MethodsOf(machine).Any());

    private TypeShape ClassifyOnce(ITypeSymbol type) => type switch
    {
        _ when ScalarTypes.NameOf(type) is { } scalar => TypeShape.OfScalar(type, scalar),
        IArrayTypeSymbol { ElementType: IArrayTypeSymbol inner } outer when outer.Rank > 1 || inner.Rank > 1 =>
            TypeShape.Unsupported(type, "it is both jagged and multi-dimensional; use a List for one of the two arrays"),
        IArrayTypeSymbol { IsSZArray: true } array => TypeShape.Of(type, ScalarTypes.IsRaw(array.ElementType) ? TypeForm.RawArray : TypeForm.Array, array.ElementType),
        IArrayTypeSymbol grid => TypeShape.Of(type, TypeForm.Grid, grid.ElementType),
        INamedTypeSymbol named when StateCollectionRules.FormOf(named) is { } form => TypeShape.Of(type, form, named.TypeArguments),
        INamedTypeSymbol named => ClassifyNamed(named),
        ITypeParameterSymbol => TypeShape.Unsupported(type, "it is a type parameter"),
        _ => TypeShape.Unsupported(type, "pointers and dynamic are not values"),
    };

    private TypeShape ClassifyNamed(INamedTypeSymbol type)
    {
        if (type.TypeKind is TypeKind.Error or TypeKind.Delegate || type.IsRefLikeType || type.IsFileLocal || !_objects.IsAccessible(type))
        {
            return TypeShape.Unsupported(type, "it is unknown, not accessible from generated code, or no value");
        }

        if (SymbolNames.IsBehindAlias(compilation, type))
        {
            return TypeShape.Unsupported(type, "only an extern alias leads to it, which generated code does not use; add 'global' to the aliases of the reference");
        }

        if (type.EnumUnderlyingType is { } underlying)
        {
            return TypeShape.Of(type, TypeForm.Enum, underlying);
        }

        if (type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T)
        {
            return TypeShape.Of(type, TypeForm.Nullable, type.TypeArguments[0]);
        }

        if (type is { IsTupleType: true, Arity: > 0 })
        {
            return TypeShape.Of(type, TypeForm.Tuple, [.. type.TupleElements.Select(element => element.Type)]);
        }

        if (Collections.TryGetValue(SymbolNames.MetadataNameOf(type.OriginalDefinition), out TypeForm form))
        {
            return form == TypeForm.Memory && ScalarTypes.NameOf(type.TypeArguments[0]) is null && type.TypeArguments[0].TypeKind != TypeKind.Enum
                ? TypeShape.Unsupported(type, "only memory of numbers, texts, times, enums and the like is data; use an array")
                : TypeShape.Of(type, form, type.TypeArguments);
        }

        return (_converters ??= new(compilation)).Find(type) is { } converter ? TypeShape.OfConverted(type, converter)
            : PackableShapes.Find(type) ?? EffectShapes.OfResult(type, compilation) ?? ClassifyConvertible(type) ?? ClassifyObject(type);
    }

    /// <summary>A converter for one of these comes first, because stored data may depend on it.</summary>
    private TypeShape? ClassifyConvertible(INamedTypeSymbol type) => SymbolNames.MetadataNameOf(type.OriginalDefinition) switch
    {
        "System.Text.Json.JsonElement" => TypeShape.OfScalar(type, type.Name),
        "System.Collections.Generic.LinkedList`1" => TypeShape.Of(type, TypeForm.LinkedList, type.TypeArguments),
        "System.Collections.Generic.PriorityQueue`2" => TypeShape.Of(type, TypeForm.PriorityQueue, type.TypeArguments[1], type.TypeArguments[0]),
        _ => type.IsAbstract ? Subclasses.UnionOf(type, compilation) : null,
    };

    /// <summary>Interfaces and what belongs to the base library are mostly services, and for the data there the message names a substitute.</summary>
    private TypeShape ClassifyObject(INamedTypeSymbol type)
    {
        TypeShape shape = _objects.Classify(type);
        return shape.Problem is null || type.TypeKind == TypeKind.Interface || ObjectShapes.IsOfBaseLibrary(type) ? shape
            : TypeShape.Unsupported(type, shape.Problem + "; or, if it is data, give it an ISurrogateConverter");
    }

    /// <summary>The types that a search has met. What may be sent, as the value of a ticket is, need not be fit for the state.</summary>
    private sealed class Search
    {
        public HashSet<ITypeSymbol> InState { get; } = new(SymbolEqualityComparer.Default);

        public HashSet<ITypeSymbol> Sent { get; } = new(SymbolEqualityComparer.Default);

        /// <summary>Without their arguments. There are only so many, so a way without end soon meets no new one.</summary>
        public HashSet<ITypeSymbol> Generics { get; } = new(SymbolEqualityComparer.Default);
    }
}
