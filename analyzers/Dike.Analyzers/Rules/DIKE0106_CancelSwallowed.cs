using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0106_CancelSwallowed
{
    public const string Id = "DIKE0106";

    private const string Cancel = "WorkflowCancelledException";
    private const int MostHelpers = 3;

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Workflow swallows a cancel",
        "This catch also takes a cancel, and the workflow then continues; catch WorkflowStepException instead, or throw again",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A cancel arrives as a WorkflowCancelledException. "
            + "Code that catches every exception takes it for a failure, and retries or continues.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static Diagnostic? Check(ICatchClauseOperation clause) =>
        Swallows(clause) ? Diagnostic.Create(Descriptor, ((CatchClauseSyntax)clause.Syntax).CatchKeyword.GetLocation()) : null;

    public static bool Swallows(ICatchClauseOperation clause) =>
        clause.Parent is ITryOperation statement && IsBroad(clause.ExceptionType) && MayBeCancelled(statement)
        && !statement.Catches.TakeWhile(other => other != clause).Any(other => other is { ExceptionType.Name: Cancel, Filter: null })
        && (clause.Filter is null || (!NamesCancel(clause.Filter) && MayBe(clause.Filter, wanted: true, MostHelpers)))
        && Continues(clause);

    private static bool IsBroad(ITypeSymbol? type) => type?.SpecialType == SpecialType.System_Object || type.Is("System.Exception");

    /// <summary>Such a filter takes or leaves a cancel on purpose.</summary>
    private static bool NamesCancel(IOperation filter) => filter.Syntax.DescendantTokens().Any(token => token.ValueText == Cancel);

    private static bool Matches(ITypeSymbol? type) => IsBroad(type) || type?.Name == Cancel;

    /// <summary>A cancel interrupts no <c>finally</c>, and no workflow that has switched cancels off.</summary>
    private static bool MayBeCancelled(ITryOperation statement) =>
        statement.Body.Descendants().OfType<IAwaitOperation>().Any(wait => WorkflowShape.IsTask(wait.Operation.Type))
        && !statement.Syntax.Ancestors().Any(outer => outer is FinallyClauseSyntax)
        && statement.Root().Descendants().OfType<ISimpleAssignmentOperation>()
            .LastOrDefault(set => set.Target.Symbol()?.Name == "IsCancellable" && set.Syntax.SpanStart < statement.Syntax.SpanStart)
            is not { Value.ConstantValue.Value: false };

    private static bool Continues(ICatchClauseOperation clause)
    {
        SemanticModel model = clause.SemanticModel!;
        if (clause.Handler.Operations.OfType<IConditionalOperation>().Any(RethrowsCancel)
            || model.AnalyzeControlFlow(((CatchClauseSyntax)clause.Syntax).Block) is not { Succeeded: true } flow)
        {
            return false;
        }

        // A return ends the workflow, but only a helper's part of it.
        bool returnEnds = model.GetEnclosingSymbol(clause.Syntax.SpanStart) is { } method && WorkflowShape.IsWorkflow(method);
        return flow.EndPointIsReachable || flow.ExitPoints.Any(exit => !(returnEnds && exit is ReturnStatementSyntax));
    }

    private static bool RethrowsCancel(IConditionalOperation test) =>
        test.WhenTrue.DescendantsAndSelf().Any(step => step is IThrowOperation) && IsAboutException(test.Condition)
        && !MayBe(test.Condition, wanted: false, MostHelpers);

    private static bool IsAboutException(IOperation value) => value.DescendantsAndSelf().Any(IsException);

    private static bool IsException(IOperation value) =>
        value.Unconverted() is ILocalReferenceOperation or IParameterReferenceOperation && value.Unconverted().Type.Is("System.Exception");

    /// <summary>Whether a condition can have that value for a cancel. One that asks the exception in an unknown way is taken to be right.</summary>
    private static bool MayBe(IOperation condition, bool wanted, int helpers) => condition switch
    {
        { ConstantValue.Value: bool value } => value == wanted,
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } negated => MayBe(negated.Operand, !wanted, helpers),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr } both =>
            Combine(both, both.OperatorKind == BinaryOperatorKind.ConditionalAnd, wanted, helpers),
        IIsTypeOperation test when IsException(test.ValueOperand) => Matches(test.TypeOperand) == wanted,
        IIsPatternOperation test when IsException(test.Value) => MayBe(test.Pattern, wanted, helpers),
        INegatedPatternOperation negated => MayBe(negated.Pattern, !wanted, helpers),
        IBinaryPatternOperation both => Combine(both, both.OperatorKind == BinaryOperatorKind.And, wanted, helpers),
        IConstantPatternOperation => !wanted,
        IPatternOperation pattern => Matches(pattern.NarrowedType) == wanted,
        IInvocationOperation call when helpers > 0 && IsAboutException(call) && BodyOf(call) is { } body =>
            body.Returns().Any(exit => exit.ReturnedValue is { } result && MayBe(result, wanted, helpers - 1)),
        _ => !IsAboutException(condition),
    };

    private static bool Combine(IOperation both, bool isAnd, bool wanted, int helpers) => isAnd == wanted
        ? both.ChildOperations.All(part => MayBe(part, wanted, helpers))
        : both.ChildOperations.Any(part => MayBe(part, wanted, helpers));

    private static IOperation? BodyOf(IInvocationOperation call) =>
        call.TargetMethod.DeclaringSyntaxReferences.FirstOrDefault(one => one.SyntaxTree == call.Syntax.SyntaxTree) is { } declared
            ? call.SemanticModel!.GetOperation(declared.GetSyntax())
            : null;
}
