using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>MemoryPack writes a collection in the order in which it is enumerated, and a struct without references as it lies in memory. Neither follows from the value alone.</summary>
internal static class DIKE0026_PackableNotCanonical
{
    public const string Id = "DIKE0026";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "MemoryPack writes equal values as different bytes",
        "'{0}' is written by MemoryPack {1}, so replicas that are equal may seem to differ; take [MemoryPackable] off '{2}', which is then written canonically",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Replicas are compared by the bytes of their states and of what commands answer. The order of a hash collection and the padding of a struct differ between them, and MemoryPack writes both.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    private static readonly HashSet<string> Unordered = new(StringComparer.Ordinal)
    {
        "Dictionary", "HashSet", "IDictionary", "IReadOnlyDictionary", "ISet", "IReadOnlySet", "ImmutableDictionary", "ImmutableHashSet", "IImmutableDictionary", "IImmutableSet",
        "FrozenDictionary", "FrozenSet", "ConcurrentDictionary", "ConcurrentBag", "PriorityQueue",
    };

    public static IEnumerable<Diagnostic> Check(IEnumerable<TypePart> parts) =>
        from part in parts
        where part is { IsCompared: true, Shape.Form: TypeForm.Packable }
        let found = PackableParts.Below(part.Shape.Type, part.Path, new(SymbolEqualityComparer.Default)).Select(met => (met.Path, Fault: FaultOf(met.Type))).FirstOrDefault(met => met.Fault is not null)
        where found.Fault is not null
        select part.Report(Descriptor, found.Path, found.Fault, part.Shape.Type.Name);

    private static string? FaultOf(ITypeSymbol type) =>
        PackableParts.IsOfBaseLibrary(type) && Unordered.Contains(type.Name) ? $"in the order of its {type.Name}"
        : type.IsUnmanagedType && StructLayouts.IsPadded(type) ? $"with the padding of {type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)}"
        : type.IsUnmanagedType && StructLayouts.FindTransient(type) is { } copied ? $"with the transient member {NameOf(copied)}, for it copies {copied.ContainingType.Name} whole"
        : type is INamedTypeSymbol named && PackableShapes.Find(named) is not null && PackableParts.MembersOf(named).FirstOrDefault(PackableParts.IsWrittenThoughTransient) is { } transient
            ? $"with the transient member {NameOf(transient)}, which lacks [MemoryPackIgnore]"
        : null;

    private static string NameOf(ISymbol member) => ((member as IFieldSymbol)?.AssociatedSymbol ?? member).Name;
}
