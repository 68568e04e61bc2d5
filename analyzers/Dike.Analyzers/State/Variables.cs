using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>The locals and parameters of one body: where each occurs, and which of the values that it is given can reach a use (reaching definitions, by the nesting of the source).</summary>
internal sealed class Variables(AliasFinder aliases, BodyLocator bodies)
{
    public IEnumerable<IOperation> UsesOf(ISymbol variable, IOperation within) => bodies.UsesOf(variable, within);

    /// <summary>What a local that is never assigned was declared with; any other value as it is.</summary>
    public IOperation OnlyValueOf(IOperation value) =>
        value.Unconverted() is ILocalReferenceOperation local
        && UsesOf(local.Local, local).FirstOrDefault() is IVariableDeclaratorOperation { Initializer: { } initial }
        && UsesOf(local.Local, local).All(use => use.Assignment() is null)
            ? initial.Value.Unconverted()
            : value.Unconverted();

    /// <summary>What a value may be: either side of a choice, and all that a local is ever given.</summary>
    public IEnumerable<IOperation> ValuesOf(IOperation value) => ValuesOf(value, new(SymbolEqualityComparer.Default));

    public IEnumerable<Alias> Of(IOperation use)
    {
        ISymbol variable = use.Symbol()!;
        IEnumerable<Alias> found = variable is IParameterSymbol parameter ? aliases.Of(parameter, use) : [];
        foreach (IOperation other in UsesOf(variable, use))
        {
            IOperation? change = other.Assignment() ?? FillingOf(other) ?? KeepingOf(other) ?? (other is ILocalReferenceOperation ? HandingOf(other)?.Parent : null);
            if (other == use || (change is null && other is IParameterReferenceOperation or ILocalReferenceOperation { IsDeclaration: false }))
            {
                continue;
            }

            if (change is ISimpleAssignmentOperation { Parent: IExpressionStatementOperation { Parent: IBlockOperation block } } replacing && block.Contains(use) && change.Syntax.Span.End <= use.Syntax.SpanStart)
            {
                found = replacing.Target == other ? [] : replacing.Target.Receiver() == other && replacing.Target.Symbol() is { } member && member.IsStored() ? Without(found, member) : found;
            }

            found = found.Concat(Reaching(use, other, change));
        }

        return found;
    }

    /// <summary>The objects in which the place stands that a <c>ref</c> local was declared with.</summary>
    public IEnumerable<Alias> OwnersBehind(ILocalReferenceOperation local) => UsesOf(local.Local, local).FirstOrDefault() switch
    {
        { Parent: IForEachLoopOperation loop } when !loop.Collection.Contains(local) => aliases.Of(loop.Collection),
        IVariableDeclaratorOperation { Initializer: { } initial } when initial.Syntax.Span.End <= local.Syntax.SpanStart => aliases.Owners(initial.Value),
        _ => [],
    };

    /// <summary>What an assignment to a member, or an <c>Add</c>, makes its object hold.</summary>
    public IEnumerable<Alias> PutInBy(IOperation change) => change is IAssignmentOperation assignment
        ? aliases.Of(assignment.Value).HeldAs(assignment.Target.Type, assignment.Target.Symbol() is { } member && member.IsStored() ? member : null)
        : change.Arguments().SelectMany(argument => argument.Parameter?.OriginalDefinition.Type is ITypeParameterSymbol
            ? aliases.Of(argument.Value).HeldAs(argument.Value.Type)
            : argument.Value.Type.Parts().SelectMany(item => aliases.Of(argument.Value).Enter(item).HeldAs(item)));

    /// <summary>What the value of a variable is or holds once one of its uses has put it, or its items, into the object of the body.</summary>
    public IEnumerable<Alias> KeptBy(IOperation use) => KeepingOf(use) switch
    {
        IAssignmentOperation assignment => InState(aliases.Of(assignment.Target), aliases.Owners(assignment.Target)),
        IForEachLoopOperation { LoopControlVariable: IVariableDeclaratorOperation { Symbol: var item } } => UsesOf(item, use).SelectMany(KeptBy).HeldAs(item.Type),
        IInvocationOperation call when !call.TargetMethod.IsOfFramework() => aliases.Calls.KeptBy(call, ArgumentOf(use)!),
        IInvocationOperation call when ArgumentOf(use)!.Parameter!.OriginalDefinition.Type is ITypeParameterSymbol => InState(aliases.Of(call.Subject()).Enter(use.Type), aliases.Of(call.Subject())),
        IInvocationOperation call => use.Type.Parts().SelectMany(item => InState(aliases.Of(call.Subject()).Enter(item), aliases.Of(call.Subject())).HeldAs(item)),
        _ => [],
    };

    /// <summary>What one use of a collection puts into it, itself or by a helper.</summary>
    public IEnumerable<Alias> FilledAt(IOperation use) => FillingOf(use) is { } filling ? PutInBy(filling) : HandingOf(use) is { } argument ? aliases.Calls.FilledBy(argument) : [];

    /// <summary>The argument as which a collection goes to a helper that could fill it.</summary>
    private static IArgumentOperation? HandingOf(IOperation variable) =>
        ArgumentOf(variable) is { Parent: IInvocationOperation call, Parameter.RefKind: RefKind.None } argument && !call.TargetMethod.IsOfFramework() && Mutability.IsChangedInPlace(variable.Type!) ? argument : null;

    private static IEnumerable<Alias> InState(IEnumerable<Alias> kept, IEnumerable<Alias> keepers) =>
        kept.Where(alias => alias is { Root: null, IsItself: true } && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true) && keepers.Any(keeper => keeper.IsItself));

    /// <summary>A new object no longer holds what it had in a member that is assigned.</summary>
    private static IEnumerable<Alias> Without(IEnumerable<Alias> all, ISymbol member) => all.Where(alias => alias.Holders.LastOrDefault()?.Member?.Name != member.Name);

    private static IArgumentOperation? ArgumentOf(IOperation value) => (value.Parent is IConversionOperation ? value.Parent.Parent : value.Parent) as IArgumentOperation;

    private IEnumerable<IOperation> ValuesOf(IOperation? value, HashSet<ISymbol> seen) => value?.Unconverted() switch
    {
        null => [],
        IConditionalAccessInstanceOperation receiver => ValuesOf(receiver.Accessed(), seen),
        IConditionalOperation choice => ValuesOf(choice.WhenTrue, seen).Concat(ValuesOf(choice.WhenFalse, seen)),
        ICoalesceOperation choice => ValuesOf(choice.Value, seen).Concat(ValuesOf(choice.WhenNull, seen)),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => ValuesOf(arm.Value, seen)),
        ILocalReferenceOperation local => seen.Add(local.Local)
            ? UsesOf(local.Local, local).SelectMany(use => ValuesOf((use as IVariableDeclaratorOperation)?.Initializer?.Value ?? (use.Assignment() as IAssignmentOperation)?.Value, seen))
            : [],
        var other => [other],
    };

    private static IOperation? FillingOf(IOperation variable) => variable.Parent switch
    {
        IInvocationOperation call when Mutators.Stores(call.TargetMethod) => call,
        IConditionalAccessOperation access when access.Operation == variable =>
            access.WhenNotNull.Descendants().OfType<IConditionalAccessInstanceOperation>().Where(receiver => receiver.Accessed() == variable).Select(FillingOf).FirstOrDefault(),
        IMemberReferenceOperation or IArrayElementReferenceOperation => variable.Parent.Assignment() as ISimpleAssignmentOperation,
        _ => null,
    };

    private static IOperation? KeepingOf(IOperation variable) => variable.User() switch
    {
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation or IArrayElementReferenceOperation } assignment => assignment,
        IInvocationOperation call when ArgumentOf(variable) is { Parameter.RefKind: RefKind.None } argument =>
            (call.TargetMethod.IsOfFramework() ? Mutators.Stores(call.TargetMethod) && argument.Value != call.Subject() : call.Instance is not null && !MayRefuse(call)) ? call : null,
        IForEachLoopOperation loop when loop.Collection.Unconverted() == variable => loop,
        _ => null,
    };

    /// <summary>On the way on which it has, the value is still the caller's.</summary>
    private static bool MayRefuse(IInvocationOperation helper) => helper is { Type.SpecialType: SpecialType.System_Boolean, Parent: not IExpressionStatementOperation };

    /// <summary>What one other occurrence of a variable makes of it at a use. Lazy, because a later assignment may make it void. A new order becomes state by being added to it.</summary>
    private IEnumerable<Alias> Reaching(IOperation use, IOperation other, IOperation? change)
    {
        if (change is not null && use.Function() == other.Function() && !ControlOrder.MayFollow(change, use, use.Symbol()))
        {
            yield break;
        }

        IEnumerable<Alias> given = change is null || other.Assignment() is not null ? GivenTo(other)
            : change == FillingOf(other) ? PutInBy(change)
            : use.Function() is IAnonymousFunctionOperation lambda && other.Function() is null && !ControlOrder.MayFollow(change, use) && !ControlOrder.MayFollow(lambda, change) ? []
            : other is ILocalReferenceOperation ? KeptBy(other).Concat(FilledAt(other))
            : KeptBy(other);
        foreach (Alias alias in given)
        {
            yield return alias;
        }
    }

    /// <summary>A record that holds the value gives it out by the name of its parameter.</summary>
    private static ISymbol? PartOf(Alias whole, INamedTypeSymbol tuple, int index) => whole.Holders.LastOrDefault()?.Member?.ContainingType is { IsTupleType: false } type
        ? type.Methods(WellKnownMemberNames.DeconstructMethodName).FirstOrDefault(method => method.Parameters.Length == tuple.TupleElements.Length)?.Parameters[index]
        : tuple.TupleElements.ElementAtOrDefault(index);

    private IEnumerable<Alias> GivenTo(IOperation target) => target.Parent switch
    {
        IForEachLoopOperation loop when loop.LoopControlVariable == target => aliases.Of(loop.Collection).Enter((target as IVariableDeclaratorOperation)?.Symbol.Type ?? target.Type),
        _ when target is IVariableDeclaratorOperation declared => aliases.Of(declared.Initializer?.Value),
        _ when target is IPatternOperation pattern => MatchedBy(pattern),
        IDeclarationExpressionOperation declaration => GivenTo(declaration),
        IAssignmentOperation assignment when assignment.Target == target => aliases.Of(assignment.Value),
        ITupleOperation { Type: INamedTypeSymbol { IsTupleType: true } type } tuple =>
            GivenTo(tuple).SelectMany(whole => new[] { whole }.Enter(target.Type, PartOf(whole, type, tuple.Elements.IndexOf(target)))),
        IArgumentOperation { Parameter: { RefKind: RefKind.Out } parameter, Parent: { } call } => aliases.Calls.ResultOf(call, parameter),
        _ => [],
    };

    public IEnumerable<Alias> MatchedBy(IPatternOperation pattern) => pattern.Parent switch
    {
        IIsPatternOperation test => aliases.Of(test.Value),
        ISwitchExpressionArmOperation { Parent: ISwitchExpressionOperation choice } => aliases.Of(choice.Value),
        ICaseClauseOperation { Parent.Parent: ISwitchOperation choice } => aliases.Of(choice.Value),
        IPropertySubpatternOperation part => aliases.Of(part.Member),
        IRecursivePatternOperation or IListPatternOperation => MatchedBy((IPatternOperation)pattern.Parent).Enter(pattern.InputType),
        IPatternOperation outer and not ISlicePatternOperation => MatchedBy(outer),
        _ => [],
    };
}
