using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>A serialized member of a user type.</summary>
/// <param name="Symbol">The field or property.</param>
/// <param name="Type">Its type.</param>
/// <param name="IsSettable">Whether an object initializer may set it.</param>
/// <param name="IsRequired">Whether an object initializer must set it.</param>
/// <param name="Field">The field, or the one behind the property; null in another assembly, whose next version may have another.</param>
internal sealed record ObjectMember(ISymbol Symbol, ITypeSymbol Type, bool IsSettable, bool IsRequired, IFieldSymbol? Field)
{
    public string Name { get; init; } = Symbol.Name;

    /// <summary>The type that declares it, which the symbol of a private member of a compiled type does not lead to.</summary>
    public INamedTypeSymbol Level { get; init; } = Symbol.ContainingType;

    /// <summary>False if generated code has no other way to it than its <see cref="Field"/> or <see cref="ForeignField"/>.</summary>
    public bool IsReadable { get; init; } = true;

    /// <summary>Whether code that was written by hand stands between the member and its <see cref="Field"/>. It may throw, or store something else, or change other members.</summary>
    public bool RunsCode { get; init; }

    /// <summary>In another assembly: the name of the field in which C# keeps it; null if another language wrote it, or an override stands in front of it.</summary>
    public string? ForeignField { get; init; }

    /// <summary>Whether a reader may assign its <see cref="ForeignField"/>, because the type has no other way and all of it is seen.</summary>
    public bool IsOpened { get; init; }

    /// <summary>Of one that is opened: whether code of its type can assign it later, which its symbol does not say.</summary>
    public bool HasHiddenSetter { get; init; }

    /// <summary>The type that is written, which may have inherited the member.</summary>
    public INamedTypeSymbol? Owner { get; init; }

    /// <summary>Whether its setter or the constructor may be what rebuilds a transient member, of the same object or of those that the member holds.</summary>
    public bool MayFeedTransients => HasTransients(Owner) || HasTransients(Type);

    public bool IsSetByInitializer => IsSettable && (IsRequired || !RunsCode || MayFeedTransients);

    /// <summary>Whether it is neither a value nor a text: something else may refer to it.</summary>
    public bool HasIdentity => Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String };

    public SyntaxNode? Initializer => InitializerOf(Symbol);

    public static SyntaxNode? InitializerOf(ISymbol member) => DeclarationsOf(member).Select(reference => reference.GetSyntax())
        .Select(declared => (declared as PropertyDeclarationSyntax)?.Initializer ?? (declared as VariableDeclaratorSyntax)?.Initializer).FirstOrDefault(found => found is not null);

    /// <summary>Either part of a partial property may have the initializer.</summary>
    public static ImmutableArray<SyntaxReference> DeclarationsOf(ISymbol member) =>
        member is IPropertySymbol { PartialImplementationPart: { } other } ? member.DeclaringSyntaxReferences.AddRange(other.DeclaringSyntaxReferences) : member.DeclaringSyntaxReferences;

    public static bool HasAccessorBody(ISymbol? member) => member is IPropertySymbol && member.DeclaringSyntaxReferences.Any(reference =>
        reference.GetSyntax() is PropertyDeclarationSyntax property
        && (property.AccessorList is null || property.Modifiers.Any(SyntaxKind.PartialKeyword) || property.AccessorList.Accessors.Any(one => one.Body is not null || one.ExpressionBody is not null)));

    private bool HasTransients(ITypeSymbol? type) => type is IArrayTypeSymbol array ? HasTransients(array.ElementType)
        : type is INamedTypeSymbol named && (named.TypeArguments.Any(HasTransients) || (SymbolEqualityComparer.Default.Equals(named.ContainingAssembly, Field?.ContainingAssembly)
            && MachineLevels.Of(named).SelectMany(level => level.GetMembers()).Any(member => SymbolNames.HasAttribute(member, KnownNames.TransientAttribute))));
}

/// <summary>The members of a user type in the order of their names, and how to construct it.</summary>
/// <param name="Constructor">What makes it.</param>
/// <param name="Members">In ordinal order of names.</param>
/// <param name="ConstructorMembers">For each constructor parameter the index of its member.</param>
/// <param name="InitializerMembers">The indices of the members that are set behind the constructor.</param>
/// <param name="FieldMembers">The indices of those that neither can set, or not for sure to what they are given: they are read through their fields, and those are assigned last.</param>
internal sealed record ObjectShape(
    IMethodSymbol Constructor, ImmutableArray<ObjectMember> Members, ImmutableArray<int> ConstructorMembers, ImmutableArray<int> InitializerMembers, ImmutableArray<int> FieldMembers)
{
    /// <summary>The indices of members of another assembly that its code may have changed. Only those that it has are assigned behind it: its next version may have other fields.</summary>
    public ImmutableArray<int> CorrectedMembers { get; init; } = [];

    /// <summary>Whether the constructor has parameters and may do more than to store them: all but that of a record whose other members make no use of them.</summary>
    public bool ConstructorRunsCode { get; init; }

    /// <summary>Whether no constructor can be given its members, so that a reader assigns all their fields. <see cref="Constructor"/> is just any one then, perhaps that of <see cref="object"/>.</summary>
    public bool IsNeverConstructed { get; init; }

    /// <summary>Whether <c>new T()</c> makes one.</summary>
    public bool IsMadeOfNothing => !IsNeverConstructed && Constructor.Parameters.IsEmpty && !Members.Any(member => member.IsRequired);
}
