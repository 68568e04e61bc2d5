using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>An object that a handler has removed from the state, or replaced there, is the handler's: nobody else will change it.</summary>
internal static class Removals
{
    /// <param name="alias">What the value was when it was read.</param>
    /// <param name="use">A use of the value, in a reply delegate or a return.</param>
    /// <param name="engine">For the bodies of helpers that do the removing.</param>
    public static bool IsTakenOut(Alias alias, IOperation use, DeterminismEngine engine) =>
        !alias.IsView && alias.Hops.Any(hop => hop.Member is { } member && (
            from pair in UsesAround(member, use, engine)
            where pair.Use.User() is IInvocationOperation call
                ? Mutators.TakesOut(call.TargetMethod) && hop != alias.Hops.Last()
                : pair.Use.IsOverwritten() && !IsNew(pair.Use.Receiver(), engine) && WasReadBefore(member, pair.InBody.Assignment() ?? pair.InBody, engine)
            select pair.InBody).Any(removal => GoesWith(removal, use) && !IsReadOnlyBehind(removal, member, use, engine)));

    /// <summary>To give a copy its members replaces nothing in the original.</summary>
    private static bool IsNew(IOperation? owner, DeterminismEngine engine) => owner is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }
        || (owner is ILocalReferenceOperation local && engine.Bodies.UsesOf(local.Local, local).FirstOrDefault() is IVariableDeclaratorOperation { Initializer.Value: var value } && value.Unconverted() is IObjectCreationOperation);

    /// <summary>What is looked up behind a purge has survived it.</summary>
    private static bool IsReadOnlyBehind(IOperation removal, ISymbol member, IOperation use, DeterminismEngine engine)
    {
        IOperation call = removal.Kind == OperationKind.Invocation ? removal : removal.User()!;
        int start = use.Symbol() is ILocalSymbol or IParameterSymbol ? use.Symbol()!.Locations[0].SourceSpan.Start : use.Syntax.SpanStart;
        return call is { Kind: OperationKind.Invocation, Parent.Kind: OperationKind.ExpressionStatement } && call.Syntax.Span.End <= start
            && UsesAround(member, use, engine).Select(pair => pair.InBody).Where(other => !call.Contains(other)).ToList() is { Count: > 0 } others
            && others.TrueForAll(other => other.Syntax.SpanStart >= call.Syntax.Span.End);
    }

    /// <summary>The uses of a member in the body, and in the methods of the same object that it calls.</summary>
    private static IEnumerable<(IOperation Use, IOperation InBody)> UsesAround(ISymbol member, IOperation within, DeterminismEngine engine) =>
        engine.Bodies.UsesOf(member, within).Select(use => (use, use)).Concat(
            from self in engine.Bodies.UsesOf(member.ContainingType, within)
            where self.Parent is IInvocationOperation
            from helper in engine.BodyOf(self.Parent.Symbol()!)
            from use in engine.Bodies.UsesOf(member, helper)
            select (use, self.Parent!));

    private static bool WasReadBefore(ISymbol member, IOperation change, DeterminismEngine engine) => engine.Bodies.UsesOf(member, change).Any(read =>
        read.Syntax.SpanStart < change.Syntax.Span.End && read.Assignment() is null
        && read.User() is IVariableInitializerOperation or ITupleOperation or IAssignmentOperation or IIsPatternOperation or ICoalesceOperation);

    /// <summary>A removal in a branch counts for a use in the same branch, and for a variable that is given the object there, or has one just if the branch is taken.</summary>
    private static bool GoesWith(IOperation removal, IOperation use) =>
        removal.Ancestors().FirstOrDefault(outer => outer is ISwitchCaseOperation || (outer.Parent is IConditionalOperation choice && choice.Condition != outer)) is not { } branch
        || branch.Contains(use)
        || (branch.Parent is IConditionalOperation { Condition: var found }
            && found.Descendants().Any(asked => asked.Symbol().IsSame(use.Symbol()) && (asked.IsTestedForNull() ? asked : asked.Parent as IDeclarationExpressionOperation)?.User() == found))
        || branch.Descendants().Any(other => other.Symbol().IsSame(use.Symbol()) && (other.Assignment() is not null || (other.Parent is IInvocationOperation call && Mutators.Stores(call.TargetMethod))));
}
