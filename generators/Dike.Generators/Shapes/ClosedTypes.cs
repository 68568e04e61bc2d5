using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>A type that keeps its fields or constructors to itself is written and read behind its back. That gives an equal object only if the fields are all there is to it.</summary>
internal static class ClosedTypes
{
    /// <summary>Why not, as the second half of a sentence; null if nothing stands in the way.</summary>
    public static string? FindObstacle(INamedTypeSymbol type) =>
        FindLeftOut(type, new(SymbolEqualityComparer.Default)) is { } left ? $"nothing would rebuild {left.ContainingType.Name}.{left.Name}, which is not written"
        : IsKnownByIdentity(type) ? "a reader would make objects that are equal to none of its static ones; use an enum or a record"
        : null;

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

    /// <summary>A class whose objects are a fixed few, as the names of an enum are, and are told apart by <c>==</c>.</summary>
    private static bool IsKnownByIdentity(INamedTypeSymbol type) => type is { IsReferenceType: true, IsRecord: false }
        && type.GetMembers().OfType<IFieldSymbol>().Any(field => field.IsStatic && SymbolEqualityComparer.Default.Equals(field.Type, type))
        && type.InstanceConstructors.All(constructor => constructor.DeclaredAccessibility is Accessibility.Private or Accessibility.Protected or Accessibility.ProtectedAndInternal)
        && !MachineLevels.Of(type).Any(level => !level.GetMembers(WellKnownMemberNames.EqualityOperatorName).IsEmpty);
}
