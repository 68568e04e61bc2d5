using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>Lists in which block each await of an async function stands. The runtime's <c>BlockTable</c> reads it, and must change with it.</summary>
internal static class AwaitBlocks
{
    public const char Forward = '-', InCatch = 'c', InFinally = 'f';

    /// <summary>The async methods, local functions and lambdas that may return a workflow's task. Only binding could tell for sure.</summary>
    public static IEnumerable<SyntaxNode> FunctionsIn(SyntaxNode root) => root.DescendantNodes().Where(node => node switch
    {
        MethodDeclarationSyntax method => MayBeOfWorkflow(method.Modifiers, method.ReturnType),
        LocalFunctionStatementSyntax local => MayBeOfWorkflow(local.Modifiers, local.ReturnType),
        AnonymousFunctionExpressionSyntax lambda => lambda.Modifiers.Any(SyntaxKind.AsyncKeyword),
        _ => false,
    });

    public static bool IsFunction(SyntaxNode node) =>
        node is MethodDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax;

    /// <summary>One letter for each await, in the order in which the compiler numbers them.</summary>
    public static string Of(SyntaxNode function)
    {
        var letters = new StringBuilder();
        foreach (SyntaxNode part in function.ChildNodes())
        {
            Add(part, Forward, letters);
        }

        return letters.ToString();
    }

    public static bool HasBlocks(string awaits) => awaits.Any(letter => letter != Forward);

    /// <summary>What the name of the function's state machine tells about it.</summary>
    public static string NameOf(SyntaxNode function)
    {
        IEnumerable<string> owners = function.Ancestors().Reverse().SelectMany(outer => outer switch
        {
            BaseNamespaceDeclarationSyntax space => space.Name.DescendantTokens().Where(token => token.IsKind(SyntaxKind.IdentifierToken)),
            TypeDeclarationSyntax type => [type.Identifier],
            _ => [],
        }).Select(token => token.ValueText).Where(name => !string.IsNullOrEmpty(name));
        string inner = function switch
        {
            LocalFunctionStatementSyntax local => local.Identifier.ValueText,
            AnonymousFunctionExpressionSyntax => "=>",
            _ => "",
        };
        return $"{string.Join(".", owners)}/{MemberOf(function)}/{inner}";
    }

    private static string MemberOf(SyntaxNode function) => function.FirstAncestorOrSelf<MemberDeclarationSyntax>() switch
    {
        MethodDeclarationSyntax method => method.Identifier.ValueText,
        PropertyDeclarationSyntax property when property.Initializer?.Contains(function) != true => "get_" + property.Identifier.ValueText,
        { } member when member.Modifiers.Any(SyntaxKind.StaticKeyword) => "cctor",
        _ => "ctor",
    };

    private static bool MayBeOfWorkflow(SyntaxTokenList modifiers, TypeSyntax returned) => modifiers.Any(SyntaxKind.AsyncKeyword)
        && ((returned as QualifiedNameSyntax)?.Right ?? returned).GetFirstToken().ValueText is not ("Task" or "ValueTask" or "void");

    private static void Add(SyntaxNode node, char block, StringBuilder letters)
    {
        if (IsFunction(node))
        {
            return;
        }

        if (node is FinallyClauseSyntax)
        {
            block = InFinally;
        }
        else if (node is CatchClauseSyntax && block == Forward)
        {
            block = InCatch;
        }

        foreach (SyntaxNode part in PartsOf(node))
        {
            Add(part, block, letters);
        }

        if (node is AwaitExpressionSyntax)
        {
            letters.Append(block);
        }
    }

    /// <summary>The compiler puts a loop's condition after its body.</summary>
    private static IEnumerable<SyntaxNode> PartsOf(SyntaxNode node) => node switch
    {
        WhileStatementSyntax loop => [loop.Statement, loop.Condition],
        ForStatementSyntax loop =>
            ((SyntaxNode?[])[loop.Declaration, .. loop.Initializers, loop.Statement, .. loop.Incrementors, loop.Condition]).OfType<SyntaxNode>(),
        _ => node.ChildNodes(),
    };
}
