using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// Types that users have marked for MemoryPack. Its generator runs beside ours and neither sees what the other makes, so the attributes have to tell which code a type will have.
/// </summary>
internal static class PackableShapes
{
    /// <summary>The greatest of the ways to generate (<c>GenerateType</c>) in which a type gets methods of its own; behind it come <c>Collection</c> and <c>NoGenerate</c>.</summary>
    private const int LastWithMethods = 2;

    /// <summary>The shape of a type that is marked; null for others.</summary>
    public static TypeShape? Find(INamedTypeSymbol type)
    {
        if (SymbolNames.FindAttribute(type, KnownNames.MemoryPackable) is not { } attribute)
        {
            return null;
        }

        if (type.IsAbstract)
        {
            return FindUnion(type);
        }

        bool hasMethods = attribute.ConstructorArguments.All(argument => argument.Type?.Name != "GenerateType" || argument.Value is <= LastWithMethods);
        return hasMethods ? TypeShape.Of(type, TypeForm.Packable) : TypeShape.Unsupported(type, "MemoryPack makes no methods for a type that is marked so");
    }

    /// <summary>The order of tags, not that of the attributes: the source's order decides nothing.</summary>
    private static TypeShape? FindUnion(INamedTypeSymbol type)
    {
        var classes = new List<(int Tag, ITypeSymbol Type)>();
        foreach (AttributeData attribute in type.GetAttributes())
        {
            if (attribute is { AttributeClass: { } kind, ConstructorArguments: { Length: 2 } arguments }
                && SymbolNames.Is(kind, KnownNames.MemoryPackUnion)
                && arguments[0].Value is ushort tag
                && arguments[1].Value is ITypeSymbol listed)
            {
                classes.Add((tag, listed));
            }
        }

        if (classes.Count == 0)
        {
            return null;
        }

        return type.IsGenericType
            ? TypeShape.Unsupported(type, "a union may not be generic")
            : TypeShape.OfUnion(type, [.. classes.OrderBy(entry => entry.Tag)]);
    }
}
