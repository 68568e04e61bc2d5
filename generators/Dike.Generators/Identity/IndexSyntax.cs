using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Identity;

/// <summary>Finds the tokens of <c>[StateIndex]</c>. An index changes no command's result, so code hashes leave it out.</summary>
internal static class IndexSyntax
{
    /// <summary>Whether a node is that attribute, or a list of nothing else.</summary>
    public static bool Is(SyntaxNode node, Compilation compilation) => node switch
    {
        AttributeListSyntax { Attributes.Count: > 0 } list => list.Attributes.All(attribute => Is(attribute, compilation)),
        AttributeSyntax attribute => attribute.Name.GetLastToken().ValueText.StartsWith("StateIndex", StringComparison.Ordinal)
            && IndexShape.IsAttribute(compilation.GetSemanticModel(node.SyntaxTree).GetTypeInfo(attribute).Type),
        _ => false,
    };

    /// <summary>Whether a token is a comma that its list would not have without those attributes.</summary>
    public static bool IsComma(SyntaxToken token, Compilation compilation)
    {
        if (token.Parent is not AttributeListSyntax list || !token.IsKind(SyntaxKind.CommaToken))
        {
            return false;
        }

        int before = list.Attributes.Count(attribute => attribute.SpanStart < token.SpanStart);
        return Is(list.Attributes[before - 1], compilation)
            || (before < list.Attributes.Count && list.Attributes.Skip(before).All(attribute => Is(attribute, compilation)));
    }
}
