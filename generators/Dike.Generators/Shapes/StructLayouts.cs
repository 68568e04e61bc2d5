using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>How a struct without references lies in the memory of a 64-bit process.</summary>
internal static class StructLayouts
{
    private const string LayoutAttribute = "System.Runtime.InteropServices.StructLayoutAttribute";

    /// <summary>Whether it has bytes that belong to no field. False where that is not known.</summary>
    public static bool IsPadded(ITypeSymbol type) => Of(type, 0) is { } layout && layout.Size > layout.Used;

    /// <summary>Whether it is known to have none.</summary>
    public static bool IsDense(ITypeSymbol type) => Of(type, 0) is { } layout && layout.Size == layout.Used;

    /// <summary>
    /// Whether a dense struct, or one in it, may have bytes that are no content: a transient field, or a layout of its own in another assembly, which a build does not see.
    /// </summary>
    public static bool MayHoldMore(ITypeSymbol type, IAssemblySymbol own) => FindTransient(type) is not null
        || StructsIn(type).Any(part => !(ObjectShapes.IsOfBaseLibrary(part) || part.IsTupleType || SymbolEqualityComparer.Default.Equals(part.ContainingAssembly, own)));

    /// <summary>A transient member of it, or of a struct in it. It is copied with the others all the same.</summary>
    public static ISymbol? FindTransient(ITypeSymbol type) =>
        StructsIn(type).SelectMany(part => part.GetMembers().OfType<IFieldSymbol>()).Where(field => !field.IsStatic)
            .FirstOrDefault(DeclaredAttributes.IsTransient);

    private static IEnumerable<INamedTypeSymbol> StructsIn(ITypeSymbol root)
    {
        // Half-typed code may have a struct that contains itself, or more and more of itself.
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        for (var open = new Queue<ITypeSymbol>([root]); open.Count > 0 && seen.Count < PackableParts.MostTypes;)
        {
            if (open.Dequeue() is INamedTypeSymbol { TypeKind: TypeKind.Struct } type && ScalarTypes.NameOf(type) is null && seen.Add(type))
            {
                yield return type;
                foreach (ITypeSymbol part in PartsOf(type))
                {
                    open.Enqueue(part);
                }
            }
        }
    }

    private static Layout? Of(ITypeSymbol type, int depth) => ScalarTypes.NameOf(type) switch
    {
        "Guid" => new(16, 4, 16),
        "Decimal" => new(16, 8, 16),
        "DateTime" => new(8, 8, 8),
        "DateTimeOffset" => new(16, 8, 12),
        { } scalar when ScalarTypes.MinimumSizeOf(scalar) is var size => new(size, size, size),

        // Half-typed code may have a struct that contains itself.
        _ => type is INamedTypeSymbol named && depth < TypeClassifier.MaxTypeDepth ? OfParts(named, depth + 1) : null,
    };

    private static Layout? OfParts(INamedTypeSymbol type, int depth)
    {
        var fields = new List<Layout>();
        foreach (ITypeSymbol part in PartsOf(type))
        {
            if (Of(part, depth) is not { } field)
            {
                return null;
            }

            fields.Add(field);
        }

        if (type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T)
        {
            fields.Insert(0, new Layout(1, 1, 1));
        }

        // The runtime orders the items of a tuple as it likes best.
        return fields.Count == 0 ? null : Arrange(type.IsTupleType ? fields.OrderByDescending(field => field.Alignment) : fields, PackingOf(type));
    }

    /// <summary>None of a type whose fields say nothing: those of the base library's reference assemblies are made up.</summary>
    private static IEnumerable<ITypeSymbol> PartsOf(INamedTypeSymbol type) => type switch
    {
        { EnumUnderlyingType: { } underlying } => [underlying],
        { IsTupleType: true } => type.TupleElements.Select(element => element.Type),
        _ when ObjectShapes.IsOfBaseLibrary(type) => type.Name is "Nullable" or "KeyValuePair" ? type.TypeArguments : [],
        _ when type.GetMembers().Any(member => SymbolNames.HasAttribute(member, "System.Runtime.InteropServices.FieldOffsetAttribute")) => [],
        _ when SymbolNames.FindAttribute(type, LayoutAttribute) is { } layout && SymbolNames.NamedArgument(layout, "Size", 0) > 0 => [],
        _ => type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic).Select(field => field.Type),
    };

    private static int PackingOf(INamedTypeSymbol type) =>
        SymbolNames.FindAttribute(type, LayoutAttribute) is { } attribute && SymbolNames.NamedArgument(attribute, "Pack", 0) is > 0 and int pack ? pack : int.MaxValue;

    private static Layout Arrange(IEnumerable<Layout> fields, int packing)
    {
        var whole = new Layout(0, 1, 0);
        foreach (Layout field in fields)
        {
            int alignment = Math.Min(field.Alignment, packing);
            whole = new Layout(Aligned(whole.Size, alignment) + field.Size, Math.Max(whole.Alignment, alignment), whole.Used + field.Used);
        }

        return whole with { Size = Aligned(whole.Size, whole.Alignment) };
    }

    private static int Aligned(int offset, int alignment) => (offset + alignment - 1) / alignment * alignment;

    private sealed record Layout(int Size, int Alignment, int Used);
}
