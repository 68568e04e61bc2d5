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
    public static bool IsTakenOut(Alias alias, IOperation use, DeterminismEngine engine) => Of(alias, use, engine).Any();

    /// <summary>The same for an argument, where a wrong answer hides all that a helper does in its reply: only a local that was there before, and a removal in the same body or by a helper that is given it.</summary>
    public static bool IsEvidentlyTakenOut(Alias alias, IOperation argument, DeterminismEngine engine) => argument is ILocalReferenceOperation { Local: var local } && Of(alias, argument, engine).Any(removal =>
        local.Locations[0].SourceSpan.Start < removal.Syntax.SpanStart && (removal.Kind != OperationKind.Invocation || removal.Descendants().Any(given => given.Symbol().IsSame(local))));

    private static IEnumerable<IOperation> Of(Alias alias, IOperation use, DeterminismEngine engine) =>
        from hop in alias.IsView ? [] : alias.Hops
        where hop.Member is not null
        from pair in UsesAround(hop.Member!, use, engine)
        where pair.Use.User() is IInvocationOperation call
            ? Mutators.TakesOut(call.TargetMethod) && hop != alias.Hops.Last()
            : pair.Use.IsOverwritten() && !IsNew(pair.Use.Receiver(), engine) && WasReadBefore(hop.Member!, pair.InBody.Assignment() ?? pair.InBody, engine)
        where GoesWith(pair.InBody, use) && !IsOfAnother(pair.Use, pair.InBody, use, engine) && !IsLookedUpBehind(pair.InBody, hop.Member!, use, engine) && !IsPutInBehind(pair.InBody, hop.Member!, use, engine)
        select pair.InBody;

    /// <summary>The caller names two items, as the source and the target of a merger: one set of parameters has found the value, and another one says what is removed.</summary>
    private static bool IsOfAnother(IOperation collection, IOperation inBody, IOperation use, DeterminismEngine engine) =>
        use is ILocalReferenceOperation { Local: var local } && collection.User() is IInvocationOperation removal && SourcesOf(removal.Arguments, engine) is { } keys
        && (inBody == collection ? keys : SourcesOf(inBody.Arguments().Where(argument => keys.Contains(argument.Parameter!.OriginalDefinition)), engine)) is { } named
        && SourcesOf([use], engine) is { } found && !named.Contains(local)
        && found.Any(IsOfCaller) && named.Any(IsOfCaller) && !found.Where(IsOfCaller).Any(named.Contains);

    private static bool IsOfCaller(ISymbol variable) => variable is IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: not MethodKind.AnonymousFunction } };

    /// <summary>The variables from which values come. Null if one of them gets its own in more than one place, or by a loop.</summary>
    private static HashSet<ISymbol>? SourcesOf(IEnumerable<IOperation> values, DeterminismEngine engine)
    {
        var found = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        for (var open = new Stack<IOperation>(values); open.Count > 0;)
        {
            foreach (IOperation variable in open.Pop().DescendantsAndSelf().Where(part => part is ILocalReferenceOperation or IParameterReferenceOperation && found.Add(part.Symbol()!)))
            {
                IOperation[] uses = [.. engine.Bodies.UsesOf(variable.Symbol()!, variable)];
                IOperation? origin = variable is IParameterReferenceOperation ? variable : uses.FirstOrDefault() switch
                {
                    IVariableDeclaratorOperation declared => declared.Initializer,
                    { Parent: IDeclarationExpressionOperation output } => output.User() as IInvocationOperation,
                    var pattern => pattern?.Ancestors().FirstOrDefault(outer => outer is not IPatternOperation) as IIsPatternOperation,
                };
                if (origin is null || Array.Exists(uses, other => other.Assignment() is not null))
                {
                    return null;
                }

                open.Push(origin);
            }
        }

        return found;
    }

    /// <summary>To give a copy its members replaces nothing in the original.</summary>
    private static bool IsNew(IOperation? owner, DeterminismEngine engine) => owner is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }
        || (owner is ILocalReferenceOperation local && engine.Bodies.UsesOf(local.Local, local).FirstOrDefault() is IVariableDeclaratorOperation { Initializer.Value: var value } && value.Unconverted() is IObjectCreationOperation);

    /// <summary>What is looked up behind a purge has survived it.</summary>
    private static bool IsLookedUpBehind(IOperation removal, ISymbol member, IOperation use, DeterminismEngine engine)
    {
        IOperation[] uses = use is ILocalReferenceOperation local ? [.. engine.Bodies.UsesOf(local.Local, local)] : [use];
        IOperation? origin = uses.FirstOrDefault() is { Parent: IDeclarationExpressionOperation output } ? output.User() : uses.FirstOrDefault();
        return origin is not null && removal.Syntax.Span.End <= origin.Syntax.SpanStart && uses.Skip(1).All(other => other.Assignment() is null)
            && UsesAround(member, use, engine).Any(pair => origin.Contains(pair.InBody));
    }

    /// <summary>What takes the place of the old value, or is put back, is state.</summary>
    private static bool IsPutInBehind(IOperation removal, ISymbol member, IOperation use, DeterminismEngine engine) => use is ILocalReferenceOperation or IParameterReferenceOperation && (
        from given in engine.Bodies.UsesOf(use.Symbol()!, use)
        let store = given.User()
        let place = store is ISimpleAssignmentOperation assignment ? assignment.Target : store is IInvocationOperation call && Mutators.Stores(call.TargetMethod) ? call.Subject() : null
        where place.Name().IsSame(member) && (store!.Contains(removal) || ControlOrder.MayFollow(removal, store!, use.Symbol()))
        select store).Any(store => ControlOrder.MayFollow(store, use, use.Symbol()));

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
        && read.User() is IVariableInitializerOperation or ITupleOperation or IAssignmentOperation or IIsPatternOperation or ICoalesceOperation or IObjectCreationOperation { Type.IsRecord: true });

    /// <summary>A removal in a branch counts for a use in the same branch, and for a variable that is given the object there, or has one just if the branch is taken.</summary>
    private static bool GoesWith(IOperation removal, IOperation use) =>
        removal.Ancestors().FirstOrDefault(outer => outer is ISwitchCaseOperation || (outer.Parent is IConditionalOperation choice && choice.Condition != outer)) is not { } branch
        || branch.Contains(use)
        || (branch.Parent is IConditionalOperation { Condition: var found }
            && found.Descendants().Any(asked => asked.Symbol().IsSame(use.Symbol()) && (asked.IsTestedForNull() ? asked : asked.Parent as IDeclarationExpressionOperation)?.User() == found))
        || branch.Descendants().Any(other => other.Symbol().IsSame(use.Symbol()) && (other.Assignment() is not null || (other.Parent is IInvocationOperation call && Mutators.Stores(call.TargetMethod))));
}
