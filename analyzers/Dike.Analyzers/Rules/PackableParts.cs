using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

/// <summary>What MemoryPack's own code writes of a type.</summary>
internal static class PackableParts
{
    /// <summary>A search ends after so many: a generic type may be made of more and more of itself.</summary>
    public const int MostTypes = 1_000;

    /// <summary>The types one level down, each with what it adds to a path.</summary>
    public static IEnumerable<(ITypeSymbol Type, string Step)> Of(ITypeSymbol type) => type switch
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

    public static bool IsOfBaseLibrary(ITypeSymbol type) => type is INamedTypeSymbol named && ObjectShapes.IsOfBaseLibrary(named);
}
