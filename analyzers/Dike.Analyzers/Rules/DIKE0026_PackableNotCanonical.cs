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
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "Replicas are compared by the bytes of their states and of what commands answer. The order of a hash collection and the padding of a struct differ between them, and MemoryPack writes both.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    private static readonly HashSet<string> Unordered = new(StringComparer.Ordinal)
    {
        "Dictionary", "HashSet", "IDictionary", "IReadOnlyDictionary", "ISet", "IReadOnlySet", "ImmutableDictionary", "ImmutableHashSet", "IImmutableDictionary", "IImmutableSet",
        "FrozenDictionary", "FrozenSet", "ConcurrentDictionary", "ConcurrentBag", "PriorityQueue",
    };

    public static IEnumerable<Diagnostic> Check(IEnumerable<TypePart> parts)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        foreach (TypePart part in parts.Where(part => part is { IsCompared: true, Shape.Form: TypeForm.Packable }))
        {
            if (Find(part.Shape.Type, part.Path, seen) is var (path, fault))
            {
                yield return Diagnostic.Create(Descriptor, part.Location, path, fault, part.Shape.Type.Name);
            }
        }
    }

    /// <summary>Breadth first, and not without end: a generic type may be made of more and more of itself.</summary>
    private static (string Path, string Fault)? Find(ITypeSymbol root, string rootPath, HashSet<ITypeSymbol> seen)
    {
        const int MostTypes = 1_000;
        var open = new Queue<(ITypeSymbol Type, string Path, int Depth)>([(root, rootPath, 0)]);
        for (int met = 0; met < MostTypes && open.Count > 0; met++)
        {
            (ITypeSymbol type, string path, int depth) = open.Dequeue();
            if (IsOfBaseLibrary(type) && Unordered.Contains(type.Name))
            {
                return (path, $"in the order of its {type.Name}");
            }

            if (type.IsUnmanagedType && StructLayouts.IsPadded(type))
            {
                return (path, $"with the padding of {type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)}");
            }

            foreach ((ITypeSymbol inner, string step) in !type.IsUnmanagedType && depth < TypeClassifier.MaxTypeDepth && seen.Add(type) ? PartsOf(type) : [])
            {
                open.Enqueue((inner, path + step, depth + 1));
            }
        }

        return null;
    }

    private static IEnumerable<(ITypeSymbol Type, string Step)> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [(array.ElementType, "")],
        INamedTypeSymbol named when IsOfBaseLibrary(named) => named.TypeArguments.Select(argument => (argument, "")),
        INamedTypeSymbol named when PackableShapes.Find(named) is { } shape => shape.Form == TypeForm.Union ? shape.Arguments.Select(listed => (listed, "")) : MembersOf(named),
        _ => [],
    };

    private static IEnumerable<(ITypeSymbol Type, string Step)> MembersOf(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? level = type; level is not null; level = level.BaseType)
        {
            foreach (ISymbol member in level.GetMembers().Where(IsWritten))
            {
                yield return ((member as IFieldSymbol)?.Type ?? ((IPropertySymbol)member).Type, "." + member.Name);
            }
        }
    }

    private static bool IsWritten(ISymbol member) =>
        member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol { IsIndexer: false, GetMethod: not null })
        && (member.DeclaredAccessibility == Accessibility.Public || SymbolNames.HasAttribute(member, "MemoryPack.MemoryPackIncludeAttribute"))
        && !SymbolNames.HasAttribute(member, "MemoryPack.MemoryPackIgnoreAttribute");

    private static bool IsOfBaseLibrary(ITypeSymbol type) => type is INamedTypeSymbol named && ObjectShapes.IsOfBaseLibrary(named);
}
