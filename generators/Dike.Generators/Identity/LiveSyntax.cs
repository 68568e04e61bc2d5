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
    private const string Logging = "Microsoft.Extensions.Logging";

    /// <summary>The methods of these types of .NET change nothing, apart from what their lambdas do.</summary>
    private static readonly HashSet<string> PureTypes = ["String", "Math", "Enumerable", "Decimal", "DateTime", "DateTimeOffset", "TimeSpan"];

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

    private static bool IsLog(IMethodSymbol method) => SymbolNames.HasAttribute(method, Logging + ".LoggerMessageAttribute")
        || SymbolNames.Is(method.ContainingType, "System.Diagnostics.Debug")
        || (method.Name.StartsWith("Log", StringComparison.Ordinal) && SymbolNames.NameOf(method.ContainingNamespace) == Logging);

    /// <summary>Whether leaving an operation out changes nothing. <c>IsCompleted</c> can take a signal.</summary>
    private static bool IsPure(IOperation operation) => operation.DescendantsAndSelf().All(one => one switch
    {
        IAssignmentOperation => one.Parent is IAnonymousObjectCreationOperation,
        IAwaitOperation or IIncrementOrDecrementOperation or IThrowOperation or IMethodReferenceOperation or IInvalidOperation => false,
        IDynamicInvocationOperation or IPropertyReferenceOperation { Property.Name: "IsCompleted" } => false,
        IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } => false,
        IInvocationOperation { TargetMethod: var method } =>
            method.Name == "ToString" || (SourcePieces.IsPlatform(method) && PureTypes.Contains(method.ContainingType.Name))
            || (method.Name == "IsEnabled" && SymbolNames.NameOf(method.ContainingNamespace) == Logging),
        IObjectCreationOperation { Constructor: { } constructor } => SourcePieces.IsPlatform(constructor),
        _ => true,
    });

    private bool IsPure(ExpressionSyntax expression) => expression is ParenthesizedExpressionSyntax inner
        ? IsPure(inner.Expression)
        : model.GetOperation(expression, cancellation) is { } operation && IsPure(operation);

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
            model.GetOperation(syntax, cancellation) is IInvocationOperation call && IsLog(call.TargetMethod) && call.ChildOperations.All(IsPure),
        IfStatementSyntax choice =>
            StatementsOf(choice.Statement).Count == 0 && StatementsOf(choice.Else?.Statement).Count == 0 && IsPure(choice.Condition),
        _ => false,
    };
}
