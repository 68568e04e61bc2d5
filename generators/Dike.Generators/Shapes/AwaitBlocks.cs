using System.Text;
using Dike.Compatibility;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>
/// Lists in which block each await of an async function stands. A generator runs before the compiler, so it can only predict the order of the
/// awaits. DIKE0105 then compares each list with the compiled method.
/// </summary>
internal static class AwaitBlocks
{
    /// <summary>All async methods, local functions and lambdas of a file.</summary>
    public static IEnumerable<SyntaxNode> FunctionsIn(SyntaxNode root) =>
        root.DescendantTokens().Where(token => token.IsKind(SyntaxKind.AsyncKeyword)).Select(token => token.Parent!).Where(IsFunction);

    public static bool IsFunction(SyntaxNode node) =>
        node is MethodDeclarationSyntax or LocalFunctionStatementSyntax or AnonymousFunctionExpressionSyntax;

    /// <summary>False if the function's text shows that it returns no task of a workflow.</summary>
    public static bool MayBeOfWorkflow(SyntaxNode function) =>
        ((function as MethodDeclarationSyntax)?.ReturnType ?? (function as LocalFunctionStatementSyntax)?.ReturnType) is not { } returned
        || ((returned as QualifiedNameSyntax)?.Right ?? returned).GetFirstToken().ValueText is not ("Task" or "ValueTask" or "void");

    public static bool IsOfWorkflow(SyntaxNode function, SemanticModel model, CancellationToken cancellation)
    {
        ISymbol? symbol = function is AnonymousFunctionExpressionSyntax
            ? model.GetSymbolInfo(function, cancellation).Symbol
            : model.GetDeclaredSymbol(function, cancellation);
        return symbol is IMethodSymbol method && WorkflowShape.IsTask(method.ReturnType);
    }

    /// <summary>One letter for each await, in the order in which the compiler is expected to number them.</summary>
    public static string Of(SyntaxNode function) => ListOf(function, testsFirst: DeclaresVariable);

    /// <summary>Frozen, because the logs of feature level 7 depend on it. It is wrong if a loop's condition declares a variable.</summary>
    public static string GuessOf(SyntaxNode function) => ListOf(function, testsFirst: _ => false);

    public static bool HasBlocks(string awaits) => awaits.Any(letter => letter != BlockLists.Forward);

    /// <summary>The block in which a node stands, within its own function.</summary>
    public static char BlockOf(SyntaxNode node)
    {
        SyntaxNode[] around = [.. node.AncestorsAndSelf().TakeWhile(outer => !IsFunction(outer))];
        if (around.OfType<FinallyClauseSyntax>().Any())
        {
            return BlockLists.InFinally;
        }

        return around.OfType<CatchClauseSyntax>().Any() ? BlockLists.InCatch : BlockLists.Forward;
    }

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

    /// <summary>The compiler puts a loop's condition after its body, unless that condition has variables, which each turn gets anew.</summary>
    private static bool DeclaresVariable(ExpressionSyntax condition) => condition
        .DescendantNodes(node => node is not (AnonymousFunctionExpressionSyntax or SwitchExpressionArmSyntax or QueryBodySyntax))
        .OfType<SingleVariableDesignationSyntax>().Any();

    private static string ListOf(SyntaxNode function, Func<ExpressionSyntax, bool> testsFirst)
    {
        var letters = new StringBuilder();
        AddPartsOf(function);
        return letters.ToString();

        void AddPartsOf(SyntaxNode node)
        {
            foreach (SyntaxNode part in PartsOf(node, testsFirst).Where(one => !IsFunction(one)))
            {
                AddPartsOf(part);
                if (part is AwaitExpressionSyntax)
                {
                    letters.Append(BlockOf(part));
                }
            }
        }
    }

    private static IEnumerable<SyntaxNode> PartsOf(SyntaxNode node, Func<ExpressionSyntax, bool> testsFirst)
    {
        if (node is WhileStatementSyntax simple && !testsFirst(simple.Condition))
        {
            return [simple.Statement, simple.Condition];
        }

        if (node is not ForStatementSyntax loop)
        {
            return node.ChildNodes();
        }

        SyntaxNode?[] parts = loop.Condition is { } condition && testsFirst(condition)
            ? [loop.Declaration, .. loop.Initializers, condition, loop.Statement, .. loop.Incrementors]
            : [loop.Declaration, .. loop.Initializers, loop.Statement, .. loop.Incrementors, loop.Condition];
        return parts.OfType<SyntaxNode>();
    }
}
