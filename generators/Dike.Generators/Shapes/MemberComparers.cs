using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Where a reader takes the comparer of a set or dictionary from that is a member of a user type.</summary>
internal enum ComparerSource
{
    /// <summary>It takes the default one, and a writer refuses any other.</summary>
    Default,

    /// <summary>From the new object. Nothing but the member's initializer can have chosen it, so a writer has nothing to check.</summary>
    Initializer,

    /// <summary>From the new object; a writer makes one, too, and refuses a comparer that is not equal to the one there.</summary>
    Constructor,
}

/// <summary>A member that is set through its field has a collection from its object before that, whose comparer a reader can keep: if a writer can be sure that it is the same.</summary>
internal static class MemberComparers
{
    public static ComparerSource Of(ObjectShape shape, int index, TypeClassifier types)
    {
        // What is given to the constructor or a setter is there before the object.
        bool isGiven = shape.ConstructorMembers.Contains(index) || shape.InitializerMembers.Contains(index);
        if (isGiven || !shape.FieldMembers.Contains(index) || !CollectionForms.HasComparer(types.Classify(shape.Members[index].Type).Form))
        {
            return ComparerSource.Default;
        }

        // A constructor with parameters is not run for the check: it could change the members that it is given.
        return IsInitializedOnly(shape.Members[index]) ? ComparerSource.Initializer : shape.IsMadeOfNothing ? ComparerSource.Constructor : ComparerSource.Default;
    }

    /// <summary>The initializers of a struct do not run for every value of it.</summary>
    private static bool IsInitializedOnly(ObjectMember member)
    {
        INamedTypeSymbol owner = member.Symbol.ContainingType;
        if (owner.IsValueType || member.Field is not { IsReadOnly: true } || member.Symbol is IPropertySymbol { SetMethod: not null } || member.Initializer is not { } initializer)
        {
            return false;
        }

        IEnumerable<SyntaxNode> mayAssign = owner.DeclaringSyntaxReferences
            .SelectMany(part => part.GetSyntax().DescendantNodes(node => node is not MethodDeclarationSyntax))
            .Where(node => node is ConstructorDeclarationSyntax || node.IsKind(SyntaxKind.InitAccessorDeclaration));
        return !mayAssign.Any(node => Mentions(node, member.Name))
            && !owner.InstanceConstructors.Where(ObjectShapes.IsPrimary).SelectMany(constructor => constructor.Parameters).Any(parameter => Mentions(initializer, parameter.Name));
    }

    public static bool Mentions(SyntaxNode node, string name) => node.DescendantNodes().Any(inner => inner is IdentifierNameSyntax identifier && identifier.Identifier.ValueText == name);
}
