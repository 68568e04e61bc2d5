using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// The entities of a domain project have private setters and factories, so a reader must assign their fields. No code of theirs is seen in a build, so that is done only where
/// the fields are all there is to them, and to all that they hold.
/// </summary>
/// <param name="Members">With their fields.</param>
/// <param name="HasOneConstructor">Whether every object began in the same way.</param>
internal sealed record OpenedType(List<ObjectMember> Members, bool HasOneConstructor)
{
    /// <summary>For messages, as the second half of a sentence.</summary>
    public const string Demands = "the fields are assigned only of a type that neither has nor holds transient members or events, has no stored view beside a collection, and is not known by its static objects";

    /// <summary>Null if it has no part in another project, or may not be opened.</summary>
    public static OpenedType? Of(INamedTypeSymbol type, List<ObjectMember> members, Compilation compilation)
    {
        if (HiddenFields.OfOtherProjects(type, compilation) is not { Length: > 0 } all || ClosedTypes.FindObstacle(type) is not null || MayHoldAView(members)
            || !members.TrueForAll(member => IsAllContent(member.Type, compilation, new(SymbolEqualityComparer.Default))))
        {
            return null;
        }

        IFieldSymbol[] fields = [.. all.OfType<IFieldSymbol>().Where(field => !field.IsStatic)];
        List<ObjectMember> opened = members.ConvertAll(member => member.Field is null && Array.Find(fields, field => HiddenFields.IsBehind(field, member.Symbol)) is { } field
            ? member with { ForeignField = field.Name, IsOpened = true, HasHiddenSetter = !field.IsReadOnly }
            : member);
        IMethodSymbol[] constructors = [.. all.OfType<IMethodSymbol>().Where(method => method.MethodKind == MethodKind.Constructor && method.ContainingType.Name == type.Name)];
        return opened.Count(member => member.IsOpened) != fields.Length || MayBeInterned(type, opened, all, constructors) ? null
            : new OpenedType(opened, constructors.Count(constructor => !(type.IsRecord && constructor.Parameters.Length == 1 && constructor.Parameters[0].Type.Name == type.Name)) <= 1);
    }

    /// <summary>What a constructor has made of another member would show the old one.</summary>
    private static bool MayHoldAView(List<ObjectMember> members) =>
        members.Exists(member => !member.IsSettable && (member.Type.TypeKind == TypeKind.Interface || member.Type.Name.StartsWith("ReadOnly", StringComparison.Ordinal)))
        && members.Exists(member => member.Type is IArrayTypeSymbol or { TypeKind: TypeKind.Class, ContainingNamespace.Name: "Generic" });

    /// <summary>A constructor may have given something to an event or a transient member of what its object holds.</summary>
    private static bool IsAllContent(ITypeSymbol type, Compilation compilation, HashSet<ITypeSymbol> seen) => type switch
    {
        IArrayTypeSymbol array => IsAllContent(array.ElementType, compilation, seen),
        INamedTypeSymbol named => named.TypeArguments.All(argument => IsAllContent(argument, compilation, seen))
            && (ObjectShapes.IsOfBaseLibrary(named) || !seen.Add(named.OriginalDefinition)
                || (HiddenFields.OfOtherProjects(named, compilation) is not null && HeldBy(named).All(held => IsAllContent(held, compilation, seen)))),
        _ => true,
    };

    /// <summary>Of a compiled class the fields behind properties are not seen.</summary>
    private static IEnumerable<ITypeSymbol> HeldBy(INamedTypeSymbol? level) => level is not { SpecialType: SpecialType.None } ? [] : level.GetMembers().Where(member => !member.IsStatic)
        .Select(member => (member as IFieldSymbol)?.Type ?? (member is IPropertySymbol property && ObjectShapes.IsAutomaticInMetadata(property) ? property.Type : null)).OfType<ITypeSymbol>().Concat(HeldBy(level.BaseType));

    /// <summary>
    /// Whether it may be one of a fixed few objects that are told apart by <c>==</c>: nobody outside can make one, copies are not equal, and static fields may hold them, its own or, if it cannot change,
    /// those of a class that may call its constructor. A build sees a constant <c>decimal</c> as such a field.
    /// </summary>
    private static bool MayBeInterned(INamedTypeSymbol type, List<ObjectMember> members, ISymbol[] all, IMethodSymbol[] constructors) =>
        type.IsReferenceType && constructors.Length > 0 && !Array.Exists(constructors, constructor => constructor.DeclaredAccessibility == Accessibility.Public)
        && (type.IsRecord ? members.Exists(member => ClosedTypes.IsCollection(member.Type) || member.Type is { IsReferenceType: true, SpecialType: SpecialType.None }) : !ClosedTypes.Overrides(type, nameof(Equals)))
        && (all.OfType<INamedTypeSymbol>().Where(nested => nested.CanBeReferencedByName).SelectMany(nested => nested.GetMembers()).Concat(all).Any(member => member is IFieldSymbol { IsStatic: true, IsConst: false, Type.Name: not nameof(Decimal) })
            || (!members.Exists(member => member.HasHiddenSetter) && Array.Exists(constructors, constructor => constructor.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedOrInternal)));
}
