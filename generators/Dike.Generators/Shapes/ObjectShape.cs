using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>A serialized member of a user type.</summary>
/// <param name="Symbol">The field or property.</param>
/// <param name="Type">Its type.</param>
/// <param name="IsSettable">Whether an object initializer may set it.</param>
/// <param name="IsRequired">Whether an object initializer must set it.</param>
internal sealed record ObjectMember(ISymbol Symbol, ITypeSymbol Type, bool IsSettable, bool IsRequired)
{
    public string Name => Symbol.Name;
}

/// <summary>The members of a user type in the order of their names, and how to construct it.</summary>
/// <param name="Constructor">What makes it.</param>
/// <param name="Members">In ordinal order of names.</param>
/// <param name="ConstructorMembers">For each constructor parameter the index of its member.</param>
/// <param name="InitializerMembers">The indices of the members that are set behind the constructor.</param>
internal sealed record ObjectShape(
    IMethodSymbol Constructor, ImmutableArray<ObjectMember> Members, ImmutableArray<int> ConstructorMembers, ImmutableArray<int> InitializerMembers);
