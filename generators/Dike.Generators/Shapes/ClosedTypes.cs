using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>A type that keeps its fields or constructors to itself is written and read behind its back. That gives an equal object only if the fields are all there is to it.</summary>
internal static class ClosedTypes
{
    /// <summary>Why not, as the second half of a sentence; null if nothing stands in the way.</summary>
    public static string? FindObstacle(INamedTypeSymbol type, List<ObjectMember> members) =>
        FindLeftOut(type, new(SymbolEqualityComparer.Default)) is { } left ? $"nothing would rebuild {left.ContainingType.Name}.{left.Name}, which is not written"
        : members.Find(member => IsHashCode(member, type)) is { } hash ? $"{hash.Name} seems to keep a hash code, which is another in each process; compute it each time"
        : members.Find(member => IsView(member, type, members)) is { } view ? $"{view.Name} is a view that a restore would cut off from its collection; compute it in a getter"
        : IsKnownByIdentity(type) ? "a reader would make objects that are equal to none of its static ones; use an enum, or compare by a name"
        : null;

    /// <summary>Whether the fields of the members are all that a constructor could have set. A base class of another project may have more than is seen.</summary>
    public static bool CanDoWithoutConstructor(INamedTypeSymbol type, List<ObjectMember> members) => members.Count > 0 && members.TrueForAll(member => member.Field is not null)
        && MachineLevels.Of(type).Last().BaseType?.SpecialType is SpecialType.System_Object or SpecialType.System_ValueType
        && FieldsOf(type).Count(field => !field.IsStatic) == members.Count;

    private static IEnumerable<IFieldSymbol> FieldsOf(INamedTypeSymbol type) => MachineLevels.Of(type).SelectMany(level => level.GetMembers()).OfType<IFieldSymbol>();

    private static bool Overrides(INamedTypeSymbol type, string method) =>
        MachineLevels.Of(type).Any(level => level.GetMembers(method).Any(member => member is { IsOverride: true, IsImplicitlyDeclared: false }));

    /// <summary>By its name, for a model is kept while only the bodies of methods are edited.</summary>
    private static bool IsHashCode(ObjectMember member, INamedTypeSymbol type) => !member.IsReadable && member.Name.ToUpperInvariant().Contains("HASH")
        && ((member.Type as INamedTypeSymbol)?.TypeArguments.FirstOrDefault() ?? member.Type).SpecialType == SpecialType.System_Int32 && Overrides(type, nameof(GetHashCode));

    private static bool IsView(ObjectMember member, INamedTypeSymbol type, List<ObjectMember> members) => member.Type is { TypeKind: TypeKind.Interface } or { Name: "Memory" or "ReadOnlyMemory" } && (
        from level in MachineLevels.Of(type)
        from part in level.DeclaringSyntaxReferences
        from assignment in part.GetSyntax().DescendantNodes(node => node is not MethodDeclarationSyntax).OfType<AssignmentExpressionSyntax>()
        where assignment.Left.GetLastToken().ValueText == member.Name && assignment.Right is not CollectionExpressionSyntax
        from name in assignment.Right.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>()
        select name.Identifier.ValueText).Any(name => name != member.Name && members.Exists(other => other.Name == name && other.HasIdentity));

    private static ISymbol? FindLeftOut(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        if (type is not INamedTypeSymbol named)
        {
            return type is IArrayTypeSymbol array ? FindLeftOut(array.ElementType, seen) : null;
        }

        ISymbol[] members = ObjectShapes.IsOfBaseLibrary(named) || !seen.Add(named.OriginalDefinition) ? []
            : [.. MachineLevels.Of(named.OriginalDefinition).SelectMany(level => level.GetMembers()).Where(member => !member.IsStatic)];
        return Array.Find(members, member => SymbolNames.HasAttribute(member, KnownNames.TransientAttribute) || (member is IEventSymbol subscribed && HiddenFields.HasField(subscribed)))
            ?? members.OfType<IFieldSymbol>().Select(field => field.Type).Concat(named.TypeArguments).Select(part => FindLeftOut(part, seen)).FirstOrDefault(found => found is not null);
    }

    /// <summary>A class whose objects are a fixed few, as the names of an enum are, and are told apart by <c>==</c>. A record goes by identity as far as it holds a collection.</summary>
    private static bool IsKnownByIdentity(INamedTypeSymbol type) => type.IsReferenceType
        && type.InstanceConstructors.All(constructor => constructor.DeclaredAccessibility != Accessibility.Public || (type.IsRecord && constructor is { IsImplicitlyDeclared: true, Parameters.Length: 1 }))
        && type.GetTypeMembers().Append(type).SelectMany(FieldsOf).Any(field => field.IsStatic && Holds(field.Type, type))
        && (type.IsRecord
            ? type.GetMembers(nameof(Equals)).All(equals => equals.IsImplicitlyDeclared) && FieldsOf(type).Any(field => !field.IsStatic && IsCollection(field.Type))
            : !Overrides(type, nameof(Equals)));

    private static bool Holds(ITypeSymbol whole, ITypeSymbol part) => SymbolEqualityComparer.Default.Equals(whole, part)
        || (whole is IArrayTypeSymbol array ? Holds(array.ElementType, part) : IsCollection(whole) && ((INamedTypeSymbol)whole).TypeArguments.Any(argument => Holds(argument, part)));

    private static bool IsCollection(ITypeSymbol type) =>
        type is IArrayTypeSymbol || (type is INamedTypeSymbol { SpecialType: not SpecialType.System_String } && type.AllInterfaces.Any(role => role.SpecialType == SpecialType.System_Collections_IEnumerable));
}
