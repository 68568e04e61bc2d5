using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Rules;

internal static class DIKE0105_BlockIsUnclear
{
    public const string Id = "DIKE0105";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Cancel cannot tell compensation from other steps",
        "A cancel cannot tell this block from other steps: {0}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A cancel finds a catch or finally by the name of its method and the position of its awaits.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks a try statement, which stands in a method, local function or lambda.</summary>
    public static Diagnostic? Check(TryStatementSyntax statement, IMethodSymbol within, SemanticModel model)
    {
        SyntaxNode? clause = statement.ChildNodes().FirstOrDefault(node => Compensation.IsClause(node) && AwaitBlocks.Of(node).Length > 0);
        if (clause is null || !WorkflowShape.IsTask(within.ReturnType)
            || statement.Ancestors().FirstOrDefault(AwaitBlocks.IsFunction) is not { } function)
        {
            return null;
        }

        string? problem = null;
        if (function.DescendantNodes(node => node == function || !AwaitBlocks.IsFunction(node)).Any(node => ShiftsAwaits(node, model)))
        {
            problem = "move the await that a constant rules out into a helper";
        }
        else if (HasRival(function, within.ContainingType))
        {
            problem = function is AnonymousFunctionExpressionSyntax
                ? "its method has several async lambdas; make this one a method or a local function"
                : "give this helper a name that no other has";
        }

        return problem is null ? null : Diagnostic.Create(Descriptor, clause.GetFirstToken().GetLocation(), problem);
    }

    /// <summary>Whether the compiler drops an await here, which changes the numbers of the others.</summary>
    private static bool ShiftsAwaits(SyntaxNode node, SemanticModel model) => node switch
    {
        ConditionalExpressionSyntax choice => HasAwait(choice) && model.GetConstantValue(choice.Condition).HasValue,
        BinaryExpressionSyntax { OperatorToken.Text: "&&" or "||" or "??" } both =>
            HasAwait(both.Right) && model.GetConstantValue(both.Left).HasValue,
        _ => false,
    };

    private static bool HasAwait(SyntaxNode node) => node.DescendantNodesAndSelf().OfType<AwaitExpressionSyntax>().Any();

    /// <summary>The engine tells functions of one name apart only if one awaits in a finally, and the other in no block.</summary>
    private static bool HasRival(SyntaxNode function, INamedTypeSymbol type)
    {
        string name = AwaitBlocks.NameOf(function);
        string own = AwaitBlocks.Of(function);
        IEnumerable<string> rivals =
            from part in type.DeclaringSyntaxReferences
            from other in AwaitBlocks.FunctionsIn(part.GetSyntax())
            where other != function && AwaitBlocks.NameOf(other) == name
            select AwaitBlocks.Of(other);
        return rivals.Any(rival => (AwaitBlocks.HasBlocks(rival) || !own.Contains(AwaitBlocks.InFinally))
            && own.Zip(rival, (mine, theirs) => mine != theirs && mine != AwaitBlocks.Forward).Contains(true));
    }
}
