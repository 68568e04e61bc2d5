using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// Types that users have marked for MemoryPack. Its generator runs beside ours and neither sees what the other makes, so the attributes have to tell which code a type will have.
/// </summary>
internal static class PackableShapes
{
    /// <summary>The greatest of the ways to generate (<c>GenerateType</c>) in which a type gets methods of its own; behind it come <c>Collection</c> and <c>NoGenerate</c>.</summary>
    private const int LastWithMethods = 2;

    /// <summary>Defined by <c>Dike.targets</c>.</summary>
    private const string WithoutGenerator = "DIKE_WITHOUT_MEMORYPACK_GENERATOR";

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
        return !hasMethods ? TypeShape.Unsupported(type, "MemoryPack makes no methods for a type that is marked so")
            : LacksGenerator(type) ? TypeShape.Unsupported(type, "it is [MemoryPackable], and its project lacks the package MemoryPack.Generator; add that, or remove the attribute, which Dike does not need")
            : TypeShape.Of(type, TypeForm.Packable);
    }

    /// <summary>Of a compiled type all is there that will be.</summary>
    private static bool LacksGenerator(INamedTypeSymbol type) => !type.AllInterfaces.Any(role => role.Name == "IMemoryPackable")
        && type.DeclaringSyntaxReferences.FirstOrDefault()?.SyntaxTree.Options.PreprocessorSymbolNames.Contains(WithoutGenerator) != false;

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
