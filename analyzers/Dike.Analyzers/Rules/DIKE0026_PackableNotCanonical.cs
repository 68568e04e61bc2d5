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

    /// <summary>Breadth first, so that the path is short.</summary>
    private static (string Path, string Fault)? Find(ITypeSymbol root, string rootPath, HashSet<ITypeSymbol> seen)
    {
        var open = new Queue<(ITypeSymbol Type, string Path, int Depth)>([(root, rootPath, 0)]);
        for (int met = 0; met < PackableParts.MostTypes && open.Count > 0; met++)
        {
            (ITypeSymbol type, string path, int depth) = open.Dequeue();
            if (PackableParts.IsOfBaseLibrary(type) && Unordered.Contains(type.Name))
            {
                return (path, $"in the order of its {type.Name}");
            }

            if (type.IsUnmanagedType && StructLayouts.IsPadded(type))
            {
                return (path, $"with the padding of {type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)}");
            }

            foreach ((ITypeSymbol inner, string step) in !type.IsUnmanagedType && depth < TypeClassifier.MaxTypeDepth && seen.Add(type) ? PackableParts.Of(type) : [])
            {
                open.Enqueue((inner, path + step, depth + 1));
            }
        }

        return null;
    }
}
