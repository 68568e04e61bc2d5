using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>Reads code as if it had no log lines, and as if each patch had been replaced by the branch that it takes.</summary>
/// <param name="model">Of the code's file.</param>
/// <param name="takes">Whether a patch is taken. Null leaves it in the code.</param>
/// <param name="cancellation">Ends the build.</param>
internal sealed class LiveSyntax(SemanticModel model, Func<string, bool?> takes, CancellationToken cancellation)
{
    private readonly PureCode _pure = new(model.Compilation, cancellation);

    /// <summary>The statements that count in a block, or in the body of another statement.</summary>
    public List<StatementSyntax> StatementsOf(StatementSyntax? body) => body switch
    {
        null => [],
        BlockSyntax block => StatementsOf(block.Statements),
        _ => StatementsOf([body]),
    };

    public List<StatementSyntax> StatementsOf(IEnumerable<StatementSyntax> statements)
    {
        List<StatementSyntax> live = [];
        foreach (StatementSyntax statement in statements)
        {
            if (statement is IfStatementSyntax patch && Decide(patch.Condition) is { } isTaken)
            {
                live.AddRange(StatementsOf(isTaken ? patch.Statement : patch.Else?.Statement));
            }
            else if (statement is BlockSyntax block && !HasUsing(block))
            {
                live.AddRange(StatementsOf(block));
            }
            else if (!OnlyLogs(statement))
            {
                live.Add(statement);
            }
        }

        // A patch that returns early leaves the old code unreachable, and that code is deleted with the patch.
        int jump = live.FindIndex(one => one is ReturnStatementSyntax or ThrowStatementSyntax or BreakStatementSyntax or ContinueStatementSyntax);
        return jump < 0 || live.Exists(one => one is LabeledStatementSyntax)
            ? live
            : [.. live.Where((one, at) => at <= jump || one is LocalFunctionStatementSyntax)];
    }

    /// <summary>What is left of an expression without its parentheses and patches.</summary>
    public ExpressionSyntax Reduce(ExpressionSyntax expression) => expression switch
    {
        ParenthesizedExpressionSyntax inner => Reduce(inner.Expression),
        ConditionalExpressionSyntax choice when Decide(choice.Condition) is { } isTaken => Reduce(isTaken ? choice.WhenTrue : choice.WhenFalse),
        BinaryExpressionSyntax both when NeutralOf(both) is { } neutral && Decide(both.Left) == neutral => Reduce(both.Right),
        BinaryExpressionSyntax both when NeutralOf(both) is { } neutral && Decide(both.Right) == neutral => Reduce(both.Left),
        _ => expression,
    };

    /// <summary>The value that the patches give a condition, or null if they do not decide it.</summary>
    public bool? Decide(ExpressionSyntax condition) => condition switch
    {
        ParenthesizedExpressionSyntax inner => Decide(inner.Expression),
        PrefixUnaryExpressionSyntax not when not.IsKind(SyntaxKind.LogicalNotExpression) => !Decide(not.Operand),
        BinaryExpressionSyntax both when NeutralOf(both) is { } neutral => Decide(both, neutral),
        InvocationExpressionSyntax call when PatchOf(call) is { } name => takes(name),
        _ => null,
    };

    /// <summary>The operand that leaves the other one to decide: true for <c>&amp;&amp;</c>, false for <c>||</c>, and otherwise null.</summary>
    private static bool? NeutralOf(BinaryExpressionSyntax both) => both.Kind() switch
    {
        SyntaxKind.LogicalAndExpression => true,
        SyntaxKind.LogicalOrExpression => false,
        _ => null,
    };

    private static bool IsLog(IMethodSymbol method) => SymbolNames.HasAttribute(method, PureCode.Logging + ".LoggerMessageAttribute")
        || SymbolNames.Is(method.ContainingType, "System.Diagnostics.Debug")
        || (method.Name.StartsWith("Log", StringComparison.Ordinal) && SymbolNames.NameOf(method.ContainingNamespace) == PureCode.Logging);

    /// <summary>Its end disposes of what a <c>using</c> has declared. Other braces only limit names.</summary>
    private static bool HasUsing(BlockSyntax block) =>
        block.Statements.Any(one => one is LocalDeclarationStatementSyntax local && local.UsingKeyword.IsKind(SyntaxKind.UsingKeyword));

    private bool IsPure(ExpressionSyntax expression) => expression is ParenthesizedExpressionSyntax inner
        ? IsPure(inner.Expression)
        : model.GetOperation(expression, cancellation) is { } operation && _pure.IsPure(operation);

    private bool? Decide(BinaryExpressionSyntax both, bool neutral)
    {
        if (Decide(both.Left) is { } left)
        {
            return left == neutral ? Decide(both.Right) : left;
        }

        return Decide(both.Right) == !neutral && IsPure(both.Left) ? !neutral : null;
    }

    private string? PatchOf(InvocationExpressionSyntax call) =>
        call is { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Patched" }, ArgumentList.Arguments.Count: 1 }
        && model.GetSymbolInfo(call, cancellation).Symbol is IMethodSymbol method && WorkflowShape.IsContext(method.ContainingType)
        && model.GetConstantValue(call.ArgumentList.Arguments[0].Expression, cancellation).Value is string name && WorkflowOutline.IsPatchName(name)
            ? name
            : null;

    private bool OnlyLogs(StatementSyntax statement) => statement switch
    {
        ExpressionStatementSyntax { Expression: InvocationExpressionSyntax syntax } =>
            model.GetOperation(syntax, cancellation) is IInvocationOperation call && IsLog(call.TargetMethod)
            && call.ChildOperations.All(_pure.IsPure),
        IfStatementSyntax choice =>
            StatementsOf(choice.Statement).Count == 0 && StatementsOf(choice.Else?.Statement).Count == 0 && IsPure(choice.Condition),
        _ => false,
    };
}
