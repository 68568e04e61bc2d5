using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>A node refuses a collection that a restore would replace with another class. If an initializer shows it, so does the build.</summary>
internal static class InterfaceMembers
{
    public static string? FindProblem(ISymbol member, TypeShape shape)
    {
        if (CollectionForms.RestoredClassOf(shape.Form) is not { } restored || shape.Type.TypeKind != TypeKind.Interface
            || ObjectMember.InitializerOf(member) is not EqualsValueClauseSyntax { Value: ObjectCreationExpressionSyntax made }
            || ((made.Type as QualifiedNameSyntax)?.Right ?? made.Type) is not GenericNameSyntax name)
        {
            return null;
        }

        bool ignoresCase = made.ArgumentList?.DescendantTokens().Any(token => token.Text.EndsWith("IgnoreCase", StringComparison.Ordinal)) == true;
        return name.Identifier.ValueText != restored || ignoresCase
            ? $"{member.Name} would be restored as a plain {restored}; declare it as {made.Type}"
            : null;
    }
}
