using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>A type that keeps its fields or constructors to itself is written and read behind its back. That gives an equal object only if the fields are all there is to it.</summary>
internal static class ClosedTypes
{
    /// <summary>Why not, as the second half of a sentence; null if nothing stands in the way.</summary>
    public static string? FindObstacle(INamedTypeSymbol type) =>
        FindLeftOut(type, new(SymbolEqualityComparer.Default)) is { } left
            ? $"nothing would rebuild {left.ContainingType.Name}.{left.Name}, which is not written; "
                + "start it as [] or null and leave it out of constructors, or compute it in a getter"
        : IsKnownByIdentity(type) ? "a reader would make objects that are equal to none of its static ones; use an enum, or compare by a name"
        : null;

    /// <summary>Whether the fields of the members are all that a constructor could have set. A base class of another project may have more than is seen.</summary>
    public static bool CanDoWithoutConstructor(INamedTypeSymbol type, List<ObjectMember> members) => members.Count > 0 && members.TrueForAll(member => member.Field is not null)
        && MachineLevels.Of(type).Last().BaseType?.SpecialType is SpecialType.System_Object or SpecialType.System_ValueType
        && MachineLevels.FieldsOf(type).Count() == members.Count;

    public static bool Overrides(INamedTypeSymbol type, string method) =>
        MachineLevels.Of(type).Any(level => level.GetMembers(method).Any(member => member is { IsOverride: true, IsImplicitlyDeclared: false }));

    private static ISymbol? FindLeftOut(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        if (type is not INamedTypeSymbol named)
        {
            return type is IArrayTypeSymbol array ? FindLeftOut(array.ElementType, seen) : null;
        }

        ISymbol[] members = ObjectShapes.IsOfBaseLibrary(named) || !seen.Add(named.OriginalDefinition) ? []
            : [.. MachineLevels.Of(named.OriginalDefinition).SelectMany(level => level.GetMembers()).Where(member => !member.IsStatic)];
        return Array.Find(members, member => (SymbolNames.HasAttribute(member, KnownNames.TransientAttribute) && !StartsEmpty(member, seen))
            || (member is IEventSymbol subscribed && HiddenFields.HasField(subscribed)))
            ?? members.OfType<IFieldSymbol>().Select(field => field.Type).Concat(named.TypeArguments).Select(part => FindLeftOut(part, seen)).FirstOrDefault(found => found is not null);
    }

    /// <summary>
    /// Whether a transient member is a buffer or a lazy cache, which a restore may reset. A constructor would compute it before the fields
    /// are assigned.
    /// </summary>
    private static bool StartsEmpty(ISymbol member, HashSet<ITypeSymbol> owners)
    {
        ISymbol declared = (member as IFieldSymbol)?.AssociatedSymbol ?? member;
        bool isEmpty = ObjectMember.InitializerOf(declared) is EqualsValueClauseSyntax initializer
            ? initializer.Value is CollectionExpressionSyntax { Elements.Count: 0 } or LiteralExpressionSyntax
                or BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: 0, Initializer: null }
            : !declared.DeclaringSyntaxReferences.IsEmpty;
        return isEmpty && !owners.OfType<INamedTypeSymbol>().SelectMany(MachineLevels.Of).SelectMany(level => level.InstanceConstructors)
            .SelectMany(constructor => constructor.DeclaringSyntaxReferences).Select(code => code.GetSyntax()).OfType<ConstructorDeclarationSyntax>()
            .Any(code => MemberComparers.Mentions(code, declared.Name));
    }

    /// <summary>A class whose objects are a fixed few, as the names of an enum are, and are told apart by <c>==</c>; a single one is an <c>Empty</c> or a <c>Zero</c>. A record goes by identity as far as it holds a collection.</summary>
    private static bool IsKnownByIdentity(INamedTypeSymbol type) => type.IsReferenceType
        && type.InstanceConstructors.All(constructor => constructor.DeclaredAccessibility != Accessibility.Public || (type.IsRecord && constructor is { IsImplicitlyDeclared: true, Parameters.Length: 1 }))
        && type.GetTypeMembers().Append(type).SelectMany(holder => MachineLevels.FieldsOf(holder, areStatic: true)).Where(field => Holds(field.Type, type))
            .Sum(field => IsCollection(field.Type) && !IsSame(field.Type, type) ? 2 : 1) > 1
        && (type.IsRecord
            ? type.GetMembers(nameof(Equals)).All(equals => equals.IsImplicitlyDeclared) && MachineLevels.FieldsOf(type).Any(field => IsCollection(field.Type))
            : !Overrides(type, nameof(Equals)));

    private static bool IsSame(ITypeSymbol one, ITypeSymbol other) => SymbolEqualityComparer.Default.Equals(one, other);

    private static bool Holds(ITypeSymbol whole, ITypeSymbol part) => IsSame(whole, part)
        || (whole is IArrayTypeSymbol array ? Holds(array.ElementType, part) : IsCollection(whole) && ((INamedTypeSymbol)whole).TypeArguments.Any(argument => Holds(argument, part)));

    public static bool IsCollection(ITypeSymbol type) =>
        type is IArrayTypeSymbol || (type is INamedTypeSymbol { SpecialType: not SpecialType.System_String } && type.AllInterfaces.Prepend(type).Any(role => role.SpecialType == SpecialType.System_Collections_IEnumerable));
}
