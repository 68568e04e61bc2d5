using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>A later compiler than the one that Dike is built against allows more in <c>[...]</c>, such as <c>with(comparer)</c>.</summary>
internal static class CollectionExpressions
{
    /// <summary>Whether it is a collection expression with anything but items and spreads. C# 14 parses <c>with(...)</c> as an item.</summary>
    public static bool HasUnknownPart(SyntaxNode value) =>
        value is CollectionExpressionSyntax collection && collection.Elements.Any(element => element switch
        {
            ExpressionElementSyntax { Expression: InvocationExpressionSyntax { Expression: IdentifierNameSyntax callee } } =>
                callee.Identifier.Text == "with",
            _ => element is not (ExpressionElementSyntax or SpreadElementSyntax),
        });
}
