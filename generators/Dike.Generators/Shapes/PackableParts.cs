using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>What MemoryPack's own code writes of a type.</summary>
internal static class PackableParts
{
    /// <summary>A search ends after so many: a generic type may be made of more and more of itself.</summary>
    public const int MostTypes = 1_000;

    public const string Ignore = "MemoryPack.MemoryPackIgnoreAttribute";

    public const string OnDeserialized = "MemoryPack.MemoryPackOnDeserializedAttribute";

    /// <summary>The types one level down, each with what it adds to a path.</summary>
    public static IEnumerable<(ITypeSymbol Type, string Step)> Of(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [(array.ElementType, "")],
        INamedTypeSymbol named when IsOfBaseLibrary(named) => named.TypeArguments.Select(argument => (argument, "")),
        INamedTypeSymbol named when PackableShapes.Find(named) is { } shape => shape.Form == TypeForm.Union
            ? shape.Arguments.Select(listed => (listed, ""))
            : MembersOf(named).Where(IsWritten).Select(member => (TypeOf(member), "." + member.Name)),
        _ => [],
    };

    /// <summary>The type and all that is written with it, breadth first, so that paths are short. What is in <paramref name="seen"/> is left out.</summary>
    public static IEnumerable<(ITypeSymbol Type, string Path)> Below(ITypeSymbol root, string rootPath, HashSet<ITypeSymbol> seen)
    {
        var open = new Queue<(ITypeSymbol Type, string Path, int Depth)>([(root, rootPath, 0)]);
        for (int met = 0; met < MostTypes && open.Count > 0; met++)
        {
            (ITypeSymbol type, string path, int depth) = open.Dequeue();
            if (!seen.Add(type))
            {
                continue;
            }

            yield return (type, path);
            foreach ((ITypeSymbol inner, string step) in !type.IsUnmanagedType && depth < TypeClassifier.MaxTypeDepth ? Of(type) : [])
            {
                open.Enqueue((inner, path + step, depth + 1));
            }
        }
    }

    /// <summary>Whether it is certain that the bytes follow from what the members hold: no padding, no order of a hash collection, nothing transient, and no code of the user's that says what is written.</summary>
    public static bool AreSteady(ITypeSymbol root, IAssemblySymbol own)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        ITypeSymbol[] parts = [.. Below(root, "", seen).Select(part => part.Type)];
        return parts.All(part => part.IsUnmanagedType
            ? StructLayouts.IsDense(part) && !StructLayouts.MayHoldMore(part, own)
            : IsSteady(part, own) && Of(part).All(inner => seen.Contains(inner.Type)));
    }

    public static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type) => type.BaseType is { } level ? type.GetMembers().Concat(MembersOf(level)) : type.GetMembers();

    public static ITypeSymbol TypeOf(ISymbol member) => (member as IFieldSymbol)?.Type ?? ((IPropertySymbol)member).Type;

    public static bool IsWritten(ISymbol member) =>
        member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol { IsIndexer: false, GetMethod: not null })
        && (member.DeclaredAccessibility == Accessibility.Public || SymbolNames.HasAttribute(member, "MemoryPack.MemoryPackIncludeAttribute"))
        && !SymbolNames.HasAttribute(member, Ignore);

    /// <summary>MemoryPack does not know the attribute, which may stand on the field behind a property.</summary>
    public static bool IsWrittenThoughTransient(ISymbol member) =>
        SymbolNames.HasAttribute(member, KnownNames.TransientAttribute) && IsWritten((member as IFieldSymbol)?.AssociatedSymbol ?? member);

    public static bool IsOfBaseLibrary(ITypeSymbol type) => type is INamedTypeSymbol named && ObjectShapes.IsOfBaseLibrary(named);

    private static bool IsSteady(ITypeSymbol type, IAssemblySymbol own) => type switch
    {
        IArrayTypeSymbol => true,
        _ when IsOfBaseLibrary(type) => type.Name is "String" or "List" or "Queue" or "Stack" or "ImmutableArray" or "ImmutableList" or "IList" or "IReadOnlyList",
        INamedTypeSymbol named => SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, own) && PackableShapes.Find(named) is not null && !MembersOf(named).Any(DecidesWhatIsWritten)
            && MachineLevels.Of(named).Last().BaseType?.SpecialType is null or SpecialType.System_Object or SpecialType.System_ValueType,
        _ => false,
    };

    private static bool DecidesWhatIsWritten(ISymbol member) =>
        (member is IMethodSymbol { IsStatic: true, Arity: 1 } && member.Name.EndsWith("Serialize", StringComparison.Ordinal))
        || IsWrittenThoughTransient(member)
        || member.GetAttributes().Any(attribute => attribute.AttributeClass is { Name: "MemoryPackOnSerializingAttribute" } or { BaseType.Name: "MemoryPackCustomFormatterAttribute" })
        || (IsWritten(member) && member is IPropertySymbol { GetMethod: { } getter } && getter.DeclaringSyntaxReferences.Any(code => code.GetSyntax() is not (ParameterSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null })));
}
