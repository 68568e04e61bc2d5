using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>
/// Says whether the code around a race sees to a task that has lost it: it cancels the task, awaits it, or races it again until it wins.
/// </summary>
internal sealed class RaceLosers(IInvocationOperation race)
{
    private IEnumerable<IOperation> Body => (race.Function() ?? race.Root()).Descendants();

    /// <param name="holder">A variable that holds the task, or a collection of tasks.</param>
    public bool Ends(ISymbol holder) => IsCancelled(holder) || IsJoined(holder) || IsRacedAgain(holder);

    private static bool Mentions(IOperation? value, ISymbol holder) => value?.DescendantsAndSelf().Any(part => part.Symbol().IsSame(holder)) == true;

    /// <summary>A task that a caller has passed in may be cancelled there.</summary>
    private bool IsCancelled(ISymbol holder) => (holder.ContainingSymbol is IMethodSymbol owner ? BodyOf(owner) : Body)
        .OfType<IInvocationOperation>().Any(call => call.TargetMethod.Name == "Cancel"
            ? MayBe(call.Subject()?.Unconverted(), holder)
            : IsAfterRace(call) && !call.TargetMethod.IsOfFramework() && !WorkflowShape.IsTask(call.TargetMethod.ContainingType)
                && call.Arguments.Any(argument => argument.Value.Unconverted().Symbol().IsSame(holder)));

    private IEnumerable<IOperation> BodyOf(IMethodSymbol method) =>
        method.DeclaringSyntaxReferences.FirstOrDefault(one => one.SyntaxTree == race.Syntax.SyntaxTree) is { } declared
            ? race.SemanticModel!.GetOperation(declared.GetSyntax())?.Descendants() ?? Body
            : Body;

    /// <summary>A loop or a lambda may cancel the losers under another name.</summary>
    private static bool MayBe(IOperation? cancelled, ISymbol holder) => cancelled switch
    {
        IConditionalAccessInstanceOperation receiver => MayBe(receiver.Accessed(), holder),
        _ when Mentions(cancelled, holder) => true,
        ILocalReferenceOperation local => local.Root().Descendants().OfType<IVariableDeclaratorOperation>().Any(declared =>
            declared.Symbol.IsSame(local.Local) && (declared.Parent is IForEachLoopOperation || Mentions(declared.Initializer, holder))),
        _ => cancelled is IParameterReferenceOperation { Parameter.ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } },
    };

    private bool IsAfterRace(IOperation step) => step.Syntax.SpanStart >= race.Syntax.Span.End;

    /// <summary>Whether the code after the race awaits the task if it has lost.</summary>
    private bool IsJoined(ISymbol holder) => Body.OfType<IAwaitOperation>().Any(join =>
        IsAfterRace(join) && Joins(join.Operation.Unconverted(), holder) && RunsIfLost(join, holder)
        && !Body.Any(exit => exit is IReturnOperation or IThrowOperation && IsAfterRace(exit) && exit.Syntax.Span.End <= join.Syntax.SpanStart
            && exit.Function() == race.Function() && !RunsOnlyIfWon(exit, holder)));

    private static bool Joins(IOperation awaited, ISymbol holder) => awaited switch
    {
        IInvocationOperation { TargetMethod.Name: "WhenAll" } => Mentions(awaited, holder),
        ILocalReferenceOperation item when item.Ancestors().OfType<IForEachLoopOperation>()
            .FirstOrDefault(each => each.Locals.Any(item.Local.IsSame)) is { } each => Mentions(each.Collection, holder),
        _ => awaited.Symbol().IsSame(holder),
    };

    private bool RunsIfLost(IOperation step, ISymbol holder) => step.Ancestors().TakeWhile(outer => !outer.Contains(race)).All(outer =>
            outer is not (IConditionalOperation or ISwitchOperation or ISwitchExpressionOperation or ICatchClauseOperation)
            || (outer is IConditionalOperation test && (test.Condition.Contains(step) || HasWon(test, step, holder) == false)))
        && !RunsOnlyIfWon(step, holder);

    private static bool RunsOnlyIfWon(IOperation step, ISymbol holder) =>
        step.Ancestors().OfType<IConditionalOperation>().Any(test => HasWon(test, step, holder) == true);

    /// <summary>What the branch of a step says of the task; null if the condition is about something else.</summary>
    private static bool? HasWon(IConditionalOperation test, IOperation step, ISymbol holder) =>
        test.Condition.Contains(step) || SaysWon(test.Condition, holder) is not { } said ? null : said == test.WhenTrue.Contains(step);

    /// <summary>If another task has won, this one has lost. If another has lost, this one is taken to have won.</summary>
    private static bool? SaysWon(IOperation condition, ISymbol holder) => condition switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } negated => !SaysWon(negated.Operand, holder),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } test
            when test.ChildOperations.All(side => WorkflowShape.IsTask(side.Unconverted().Type)) =>
            test.ChildOperations.Any(side => side.Unconverted().Symbol().IsSame(holder)) == (test.OperatorKind == BinaryOperatorKind.Equals),
        IPropertyReferenceOperation { Property.Name: "IsCompleted" } test when test.Instance.Symbol().IsSame(holder) => true,
        _ => null,
    };

    /// <summary><c>while (!work.IsCompleted)</c> or <c>while (open.Count > 0)</c> around the race, with no other way out.</summary>
    private bool IsRacedAgain(ISymbol holder) => race.Ancestors().OfType<ILoopOperation>().Any(loop =>
        !loop.Declares(holder) && !loop.Descendants().Any(use => use.Symbol().IsSame(holder) && use.IsOverwritten() && !RunsOnlyIfWon(use, holder))
        && loop is IWhileLoopOperation or IForLoopOperation
        && LastsUntilWon((loop as IWhileLoopOperation)?.Condition ?? (loop as IForLoopOperation)?.Condition, holder)
        && loop.Descendants().Where(exit => Leaves(exit, loop)).All(exit => RunsOnlyIfWon(exit, holder)));

    private static bool LastsUntilWon(IOperation? condition, ISymbol holder) => condition switch
    {
        null or { ConstantValue.Value: true } => true,
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd } both => both.ChildOperations.All(part => LastsUntilWon(part, holder)),
        _ => Mentions(condition, holder),
    };

    private static bool Leaves(IOperation step, ILoopOperation loop) =>
        step.Function() == loop.Function()
        && (step is IReturnOperation or IThrowOperation || (step as IBranchOperation)?.Target.IsSame(loop.ExitLabel) == true);
}
