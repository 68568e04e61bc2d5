using Dike.Analyzers.Engine;
using Dike.Generators.Models;
using Dike.Generators.Parsing;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Proofs;

/// <summary>
/// The types that the state of one machine is made of, by what the check behind a command could find in them: a <em>unique</em> value in two places, a value of a <em>watched</em> type that cannot
/// be written, or anything at all in an <em>opaque</em> one. Used by one thread.
/// </summary>
internal sealed class StateGraph
{
    private readonly MachineShape _machine;
    private readonly Compilation _compilation;
    private readonly List<ITypeSymbol> _types = [];
    private readonly List<ITypeSymbol> _watched = [];
    private readonly List<ITypeSymbol> _opaque = [];
    private readonly Dictionary<ITypeSymbol, Traits> _known = new(SymbolEqualityComparer.Default);

    public StateGraph(MachineShape machine, Compilation compilation)
    {
        (_machine, _compilation) = (machine, compilation);
        var kinds = new UndoKinds(machine.Types, compilation);
        _types.AddRange(MachineLevels.Of(machine.Type));
        Shapes = Below(machine.State.Select(member => member.Field.Type));
        foreach (TypeShape shape in Shapes)
        {
            _types.AddRange(shape.Form == TypeForm.Object ? shape.Type.Levels() : [shape.Type]);
            _types.AddRange(shape.Form == TypeForm.ReadOnlyList ? [compilation.CreateArrayTypeSymbol(shape.Arguments[0])] : []);
            _opaque.AddRange(IsOpaque(shape) ? [shape.Type] : []);
            _watched.AddRange(shape.Scalar == "DateTime" || (shape.Form == TypeForm.Object && !kinds.HasNoHeirs((INamedTypeSymbol)shape.Type)) ? [shape.Type] : []);
            _watched.AddRange(shape.Arguments.Where(HasComparer));
        }

        // A collection that only the constructor assigns has the right comparer, whichever that is.
        _watched.AddRange(machine.State.Where(member => !member.IsReadOnly).Select(member => member.Field.Type).Where(HasComparer));
    }

    public TypeShape[] Shapes { get; }

    /// <summary>Such a one comes into being, as its default, without any code that names it.</summary>
    public bool HasOpaqueStruct => _opaque.Exists(type => type.IsValueType && ShapeOf(type).Form == TypeForm.Object);

    /// <summary>An export checks the order of such keys, and a command that touches none of them may upset it.</summary>
    public bool RanksWhatCanChange => Rankings.Of(_machine).Any(member => Below([ShapeOf(member.Field.Type).Arguments[0]]).Any(HasIdentity));

    public bool WatchesAny => _watched.Count > 0;

    /// <summary>Of a type that is converted no more is known than of one that is no data.</summary>
    public TypeShape ShapeOf(ITypeSymbol type) => _machine.Types.Classify(type) switch
    {
        { Converter: not null } => TypeShape.Unsupported(type, Flaws.Converted),
        { IsInferredUnion: true } or { Scalar: "JsonElement" } or { Form: TypeForm.Grid or TypeForm.LinkedList or TypeForm.PriorityQueue } =>
            TypeShape.Unsupported(type, Flaws.Unprovable),
        var shape => shape,
    };

    public bool HasUnprovable => Array.Exists(Shapes, shape => shape.Problem == Flaws.Unprovable
        || CollectionForms.RestoredClassOf(shape.Form) is not null || shape is { Form: TypeForm.ReadOnlyList, Type.Name: not "IReadOnlyList" });

    public bool HasComparer(ITypeSymbol type) => CollectionForms.HasComparer(ShapeOf(type).Form);

    /// <summary>Whether an object of the type can be part of the state, for some choice of its type parameters.</summary>
    public bool Contains(ITypeSymbol type) => MayBeAny(type, _types);

    /// <summary>Whether it can for every choice.</summary>
    public bool SurelyContains(ITypeSymbol type) => _types.Exists(type.IsSame);

    /// <summary>Whether it matters in how many places a value is. Of a type that is no data nothing is known, so there it does.</summary>
    public bool IsUnique(ITypeSymbol? type) => type is { SpecialType: not SpecialType.System_Void } && Know(type).IsUnique;

    /// <summary>Whether some values of the type cannot be written: local times, objects of heirs, collections with another comparer.</summary>
    public bool IsWatched(ITypeSymbol? type) => type is not null && MayBeAny(type, _watched);

    public bool HoldsWatched(ITypeSymbol? type) => type is not null && WatchesAny && Know(type).HoldsWatched;

    /// <summary>Whether the type is or holds an heir of a class of the state, which a conversion lets into the place of that class.</summary>
    public bool HoldsHeir(ITypeSymbol? type) => type is not null && WatchesAny && Know(type).HoldsHeir;

    /// <summary>Whether values of the type are equal by being one object, although that may be in many places: an import makes several of it, which differ.</summary>
    public bool IsEqualByChance(ITypeSymbol? type) =>
        type is not (null or { SpecialType: >= SpecialType.System_Boolean and <= SpecialType.System_String }) && Below([type], IsEqualByParts).Any(shape => shape.Type is ITypeParameterSymbol ? Shapes.Any(IsEqualByChance) : IsEqualByChance(shape));

    /// <summary>Whether the type is one of the state whose export runs code that is not generated by Dike, leaves something out, or has a limit of depth.</summary>
    public bool IsOpaque(ITypeSymbol? type) => _opaque.Count > 0 && type is not (null or ITypeParameterSymbol) && MayBeAny(type, _opaque);

    public bool HoldsOpaque(ITypeSymbol type) => _opaque.Count > 0 && Know(type).HoldsOpaque;

    /// <summary>Whether it is a member of the machine that an export leaves out.</summary>
    public bool IsLeftOut(ISymbol member) => !member.IsStatic && member.IsTransient() && _machine.Type.Levels().Any(member.ContainingType.IsSame);

    /// <summary>The types and all that they are made of. A generic type may be made of ever more of itself, so beyond a depth there is <c>object</c>.</summary>
    public TypeShape[] Below(IEnumerable<ITypeSymbol> types, Func<TypeShape, bool>? enters = null)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var found = new List<TypeShape>();
        TypeShape[] level = [.. types.Where(seen.Add).Select(ShapeOf)];
        for (int depth = 0; level.Length > 0 && depth <= TypeClassifier.MaxTypeDepth; depth++)
        {
            found.AddRange(level);
            level = [.. level.Where(enters ?? (_ => true)).SelectMany(shape => shape.Form == TypeForm.Unsupported ? shape.Type.Parts() : shape.Arguments).Where(seen.Add).Select(ShapeOf)];
        }

        return level.Length == 0 ? [.. found] : [.. found, ShapeOf(_compilation.ObjectType)];
    }

    private static bool MayBeAny(ITypeSymbol type, List<ITypeSymbol> all) => all.Exists(own => MayBe(type, own));

    private static bool MayBe(ITypeSymbol type, ITypeSymbol own) => type is ITypeParameterSymbol
        || ((type is IArrayTypeSymbol ? own is IArrayTypeSymbol : type.OriginalDefinition.IsSame(own.OriginalDefinition)) && type.Parts().SequenceEqual(own.Parts(), MayBe));

    private static bool IsEqualByParts(TypeShape shape) => shape.Form is TypeForm.Nullable or TypeForm.Tuple or TypeForm.KeyValuePair
        || (shape.Form == TypeForm.Object && (shape.Type.IsValueType || shape.Type.Levels().Any(level => level.BaseType is not null && level.GetMembers(nameof(Equals)).Any(member => member.IsOverride))));

    private bool IsEqualByChance(TypeShape shape) =>
        shape.Form is TypeForm.FrozenSet or TypeForm.FrozenDictionary || CollectionForms.IsImmutableSequence(shape.Form) || CollectionForms.IsImmutableKeyed(shape.Form)
        || (shape.Form == TypeForm.Object && !IsEqualByParts(shape) && SharingRules.Of(shape, _machine.Types) == Sharing.Free);

    private Traits Know(ITypeSymbol type)
    {
        if (!_known.TryGetValue(type, out Traits known))
        {
            TypeShape[] all = Below([type]);
            (bool holdsOpaque, bool holdsHeir) = (all.Any(shape => IsOpaque(shape.Type)), all.Any(shape => shape.Type.BaseType.Levels().Any(IsWatched)));
            _known[type] = known = new Traits(holdsOpaque || all.Any(HasIdentity), holdsHeir || all.Any(shape => IsWatched(shape.Type)), holdsOpaque, holdsHeir);
        }

        return known;
    }

    private bool HasIdentity(TypeShape shape) =>
        shape.Form is TypeForm.Unsupported or TypeForm.Packable or TypeForm.Union or TypeForm.ListInterface or TypeForm.SetInterface or TypeForm.DictionaryInterface
        || SharingRules.Of(shape, _machine.Types) != Sharing.Free;

    /// <summary>A key that changes inside its collection, or goes by its identity, is found by a live replica and by a restored one in different places.</summary>
    private bool IsOpaque(TypeShape shape) => shape.Form is TypeForm.Packable or TypeForm.Union
        || Below(shape.Arguments).Any(part => part.Type.IsSame(shape.Type))
        || (CollectionForms.HasComparer(shape.Form) && (Below([shape.Arguments[0]]).Any(HasIdentity) || (!CollectionForms.IsSorted(shape.Form) && IsEqualByChance(shape.Arguments[0]))))
        || (shape.Object is { } members && (!IsAllStored((INamedTypeSymbol)shape.Type, members) || TrialImports.MayRefuse(shape, _machine.Types, _compilation.Assembly)));

    private bool IsAllStored(INamedTypeSymbol type, ObjectShape shape) => type.IsOf(_compilation) || type.IsValueType
        ? UndoKinds.IsAllSeen(type, shape)
        : shape.Members.All(member => member.Symbol.IsStored()) && !type.Levels().SelectMany(level => level.GetMembers()).Any(member => member.IsTransient());

    private readonly record struct Traits(bool IsUnique, bool HoldsWatched, bool HoldsOpaque, bool HoldsHeir);
}
