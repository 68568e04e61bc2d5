using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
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
    public string Name => Symbol.Name;

    public SyntaxNode? Initializer => Symbol.DeclaringSyntaxReferences.Select(reference => reference.GetSyntax())
        .Select(declared => (declared as PropertyDeclarationSyntax)?.Initializer ?? (declared as VariableDeclaratorSyntax)?.Initializer).FirstOrDefault(found => found is not null);
}

/// <summary>The members of a user type in the order of their names, and how to construct it.</summary>
/// <param name="Constructor">What makes it.</param>
/// <param name="Members">In ordinal order of names.</param>
/// <param name="ConstructorMembers">For each constructor parameter the index of its member.</param>
/// <param name="InitializerMembers">The indices of the members that are set behind the constructor.</param>
/// <param name="FieldMembers">The indices of those that neither can set: they are read and written through their fields.</param>
internal sealed record ObjectShape(
    IMethodSymbol Constructor, ImmutableArray<ObjectMember> Members, ImmutableArray<int> ConstructorMembers, ImmutableArray<int> InitializerMembers, ImmutableArray<int> FieldMembers)
{
    /// <summary>Whether <c>new T()</c> makes one.</summary>
    public bool IsMadeOfNothing => Constructor.Parameters.IsEmpty && !Members.Any(member => member.IsRequired);
}
