using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Finds the rejections of a command that can come after it has changed the state.</summary>
internal static class LateRejections
{
    public static IEnumerable<Finding> Find(CallNode command, IEnumerable<ReachedEffect> effects) =>
        from rejection in command.Summary.Rejections
        from write in effects.Where(one => one is { Effect.Kind: EffectKind.Write, IsTransient: false, Visit.IsInReply: false } && Precedes(InCommand(one.Visit, one.Effect.Operation), rejection)).Take(1)
        let finding = write.As(Fault.LateRejection, Verdict.Info, "check before anything is changed, and answer what is frequent with a result instead of a rejection")
        select finding with { Steps = finding.Steps.Insert(0, new Step(null, rejection.Syntax)) };

    private static IOperation? InCommand(Visit visit, IOperation? change) => visit.From is null ? change : InCommand(visit.From, visit.Link!.Edge.Call);

    /// <summary><c>if (!orders.Remove(id))</c> rejects just when nothing was changed, and so may a test of a local that is set with the change.</summary>
    private static bool Precedes(IOperation? change, IOperation rejection) =>
        change is not null
        && (change is not IInvocationOperation { Parent: not IExpressionStatementOperation } call || call.TargetMethod.Name is "Dequeue" or "Pop")
        && !IsMadeOnDemand(change)
        && !IsAllThatIsTried(change, rejection)
        && ControlOrder.MayFollow(change, rejection)
        && !(change.Parent?.Parent is IBlockOperation branch && !branch.Contains(rejection) && branch.Descendants().Any(flag => flag is ILocalReferenceOperation && flag.Assignment() is not null));

    /// <summary><c>try { sum = checked(sum + n); } catch …</c>: what ends a <c>try</c> has not been assigned if that throws.</summary>
    private static bool IsAllThatIsTried(IOperation change, IOperation rejection) => (change.Assignment() ?? change) is IAssignmentOperation or IIncrementOrDecrementOperation
        && (change.Assignment() ?? change).Parent is IExpressionStatementOperation { Parent: IBlockOperation { Parent: ITryOperation attempt } tried } last && tried.Operations.Last() == last
        && last.Descendants().All(part => part.Symbol() is not (IMethodSymbol or IPropertySymbol) || part.Symbol()!.IsOfFramework() || (part.Symbol()!.IsStored() && !ObjectMember.HasAccessorBody(part.Symbol())))
        && attempt.Catches.Any(handler => handler.Contains(rejection)) && !attempt.Ancestors().Any(outer => outer is ILoopOperation);

    /// <summary>To get an entry or make it is how one begins to check it, and what is just made is seldom refused.</summary>
    private static bool IsMadeOnDemand(IOperation change) => change.Ancestors().OfType<IConditionalOperation>().Any(test =>
        test.Condition is IUnaryOperation { Operand: IInvocationOperation { TargetMethod.Name: "TryGetValue" or "ContainsKey" } } && test.WhenTrue.Contains(change) && !DeadBranches.Leaves(test.WhenTrue));
}
