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
        clause.Parent is ITryOperation statement && TakesUnnamed(clause, Cancel) && MayBeCancelled(statement);

    /// <summary>Whether a clause takes an exception without naming its type, and the workflow then continues.</summary>
    public static bool TakesUnnamed(ICatchClauseOperation clause, string thrown) =>
        clause.Parent is ITryOperation statement && IsBroad(clause.ExceptionType)
        && !statement.Catches.TakeWhile(other => other != clause).Any(other => other.Filter is null && other.ExceptionType?.Name == thrown)
        && (clause.Filter is null || (!Names(clause.Filter, thrown) && MayBe(clause.Filter, thrown, wanted: true, MostHelpers)))
        && Continues(clause, thrown);

    private static bool IsBroad(ITypeSymbol? type) => type?.SpecialType == SpecialType.System_Object || type.Is("System.Exception");

    /// <summary>Such a filter takes or leaves that exception on purpose.</summary>
    private static bool Names(IOperation filter, string thrown) => filter.Syntax.DescendantTokens().Any(token => token.ValueText == thrown);

    private static bool Matches(ITypeSymbol? type, string thrown) => IsBroad(type) || type?.Name == thrown;

    /// <summary>A cancel interrupts no <c>finally</c>, and no workflow that has switched cancels off.</summary>
    private static bool MayBeCancelled(ITryOperation statement) =>
        statement.Body.Descendants().OfType<IAwaitOperation>().Any(wait => WorkflowShape.IsTask(wait.Operation.Type))
        && !statement.Syntax.Ancestors().Any(outer => outer is FinallyClauseSyntax)
        && statement.Root().Descendants().OfType<ISimpleAssignmentOperation>()
            .LastOrDefault(set => set.Target.Symbol()?.Name == "IsCancellable" && set.Syntax.SpanStart < statement.Syntax.SpanStart)
            is not { Value.ConstantValue.Value: false };

    private static bool Continues(ICatchClauseOperation clause, string thrown)
    {
        SemanticModel model = clause.SemanticModel!;
        if (clause.Handler.Operations.OfType<IConditionalOperation>().Any(test => Rethrows(test, thrown))
            || model.AnalyzeControlFlow(((CatchClauseSyntax)clause.Syntax).Block) is not { Succeeded: true } flow)
        {
            return false;
        }

        // A return ends the workflow, but only a helper's part of it.
        bool returnEnds = model.GetEnclosingSymbol(clause.Syntax.SpanStart) is { } method && WorkflowShape.IsWorkflow(method);
        return flow.EndPointIsReachable || flow.ExitPoints.Any(exit => !(returnEnds && exit is ReturnStatementSyntax));
    }

    private static bool Rethrows(IConditionalOperation test, string thrown) =>
        test.WhenTrue.DescendantsAndSelf().Any(step => step is IThrowOperation) && IsAboutException(test.Condition)
        && !MayBe(test.Condition, thrown, wanted: false, MostHelpers);

    private static bool IsAboutException(IOperation value) => value.DescendantsAndSelf().Any(IsException);

    private static bool IsException(IOperation value) =>
        value.Unconverted() is ILocalReferenceOperation or IParameterReferenceOperation && value.Unconverted().Type.Is("System.Exception");

    /// <summary>Whether a condition can have that value for the exception. One that asks it in an unknown way is taken to be right.</summary>
    private static bool MayBe(IOperation condition, string thrown, bool wanted, int helpers) => condition switch
    {
        { ConstantValue.Value: bool value } => value == wanted,
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } negated => MayBe(negated.Operand, thrown, !wanted, helpers),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr } both =>
            Combine(both, both.OperatorKind == BinaryOperatorKind.ConditionalAnd, thrown, wanted, helpers),
        IIsTypeOperation test when IsException(test.ValueOperand) => Matches(test.TypeOperand, thrown) == wanted,
        IIsPatternOperation test when IsException(test.Value) => MayBe(test.Pattern, thrown, wanted, helpers),
        INegatedPatternOperation negated => MayBe(negated.Pattern, thrown, !wanted, helpers),
        IBinaryPatternOperation both => Combine(both, both.OperatorKind == BinaryOperatorKind.And, thrown, wanted, helpers),
        IConstantPatternOperation => !wanted,
        IPatternOperation pattern => Matches(pattern.NarrowedType, thrown) == wanted,
        IInvocationOperation call when helpers > 0 && IsAboutException(call) && BodyOf(call) is { } body =>
            body.Returns().Any(exit => exit.ReturnedValue is { } result && MayBe(result, thrown, wanted, helpers - 1)),
        _ => !IsAboutException(condition),
    };

    private static bool Combine(IOperation both, bool isAnd, string thrown, bool wanted, int helpers) => isAnd == wanted
        ? both.ChildOperations.All(part => MayBe(part, thrown, wanted, helpers))
        : both.ChildOperations.Any(part => MayBe(part, thrown, wanted, helpers));

    private static IOperation? BodyOf(IInvocationOperation call) =>
        call.TargetMethod.DeclaringSyntaxReferences.FirstOrDefault(one => one.SyntaxTree == call.Syntax.SyntaxTree) is { } declared
            ? call.SemanticModel!.GetOperation(declared.GetSyntax())
            : null;
}
