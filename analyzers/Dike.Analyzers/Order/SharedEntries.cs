using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Finds where several items of a loop meet in one entry of a table: orders in the list of their customer, lines at the stock of their article. There they come one after the other, as they do in a
/// field. Two items may have the same key unless it is evidently their own.
/// </summary>
internal sealed class SharedEntries(OrderedLoop loop, IForEachLoopOperation each, Variables variables)
{
    private IEnumerable<IOperation> Inside => each.Body.DescendantsAndSelf();

    /// <summary>Groups have each key once.</summary>
    private bool IsOverGroups => variables.OnlyValueOf(each.Collection).DescendantsAndSelf().Any(step => step.Symbol()?.Name is "GroupBy" or "CountBy" or "AggregateBy" or "DistinctBy" or "Distinct" or "ToLookup");

    public ShownOrder? Find() => Inside.FirstOrDefault(step => step switch
    {
        IInvocationOperation call => IsAppended(call) || IsClaimed(call) || IsRanked(call),
        IAssignmentOperation or IIncrementOrDecrementOperation => IsServed(step, step.ChildOperations.First()),
        _ => false,
    }) is { } met && !IsOverGroups ? ShownOrder.At(met, isSearch: true) : null;

    private static bool IsComparison(IOperation test) =>
        test is IBinaryOperation { OperatorKind: BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual or BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual };

    /// <summary>Whether the step runs, or does not, as the condition says.</summary>
    private static bool Decides(IConditionalOperation test, IOperation step) => test.Contains(step)
        ? !test.Condition.Contains(step)
        : test.Syntax.Span.End <= step.Syntax.SpanStart && ((test.WhenTrue as IBlockOperation)?.Operations.LastOrDefault() ?? test.WhenTrue) is IBranchOperation { BranchKind: BranchKind.Continue };

    /// <summary><c>inbox[job.Owner].Add(job.Id)</c>. A transient table is an index, in whose lists most code only looks things up.</summary>
    private bool IsAppended(IInvocationOperation call) =>
        Mutators.Stores(call.TargetMethod) && OrderedLoop.ListOf(call) is { } list && SequenceTypes.KeepsOrderOfArrival(list.Type) && list.Symbol()?.IsTransient() != true
        && EntryOf(list) is (IMemberReferenceOperation table, var key) && !table.Member.IsTransient()
        && call.Arguments.Any(argument => TellsMoreThan(key, argument.Value))
        && !each.Root().Descendants().Any(later => later.Syntax.SpanStart > call.Syntax.SpanStart && later.Symbol()?.Name == "Sort");

    /// <summary><c>if (seats.Remove(wish.Seat)) wish.IsGranted = true</c>.</summary>
    private bool IsClaimed(IInvocationOperation call) =>
        call is { TargetMethod.Name: "Remove" or "Add" or "TryAdd", Instance: { } set, Arguments.IsEmpty: false } && call.TargetMethod.IsOfFramework()
        && call.Ancestors().FirstOrDefault(outer => outer is not (IUnaryOperation or IBinaryOperation)) is IConditionalOperation test && test.Condition.Contains(call)
        && loop.IsOutside(set) && MayMeet(call.Arguments[0].Value) && !loop.MayEndEarly && Inside.Any(step => Decides(test, step) && MarksItem(step));

    /// <summary>Items of the same priority leave a queue in an order that comes of their arrival. In a search, which fills it as it goes, that seldom shows.</summary>
    private bool IsRanked(IInvocationOperation call) =>
        call is { TargetMethod: { Name: "Enqueue", ContainingType.Name: "PriorityQueue" }, Instance: ILocalReferenceOperation queue, Arguments.Length: 2 } && loop.IsOutside(queue)
        && !each.Ancestors().Any(outer => outer is ILoopOperation) && call.Arguments[1].Value.Unconverted() is var priority
        && IsOfValue(priority) && !Ties.IsUnique(priority) && TellsMoreThan(priority, call.Arguments[0].Value)
        && variables.UsesOf(queue.Local, queue).Any(use => use.Parent is IInvocationOperation { TargetMethod.Name: "Dequeue" or "TryDequeue" or "Peek" or "TryPeek" } take
            && (take.Ancestors().OfType<ILoopOperation>().FirstOrDefault() is not { } drain || loop.ShowsOrderIn(drain)));

    /// <summary><c>if (stock[line.Sku] >= line.Count) stock[line.Sku] -= line.Count</c>: first come, first served. To give up altogether, or to empty the entry otherwise, is the same in any order.</summary>
    private bool IsServed(IOperation change, IOperation target)
    {
        if (target is ILocalReferenceOperation || EntryOf(target) is not var (table, key) || loop.MayEndEarly)
        {
            return false;
        }

        IOperation? share = change is ICompoundAssignmentOperation compound ? compound.Value
            : (change as ISimpleAssignmentOperation)?.Value is IBinaryOperation rest && ReadsEntry(rest.LeftOperand) ? rest.RightOperand
            : null;
        return (share is not null || change is IIncrementOrDecrementOperation)
            && ((share is ILocalReferenceOperation && ReadsEntry(variables.OnlyValueOf(share)) && Inside.Any(step => MarksItem(step) && TakesShare(step))) || Inside.OfType<IConditionalOperation>().Any(test =>
                Decides(test, change) && test.Condition.DescendantsAndSelf().Any(part => IsComparison(part) && ReadsEntry(part))
                && ((TellsMoreThan(key, share) && TellsMoreThan(key, test.Condition) && !HasOtherWay(test)) || Inside.Any(step => Decides(test, step) && MarksItem(step)))));

        bool TakesShare(IOperation mark) => (mark.Assignment() ?? mark).Descendants().Any(part => part.Symbol().IsSame(share.Symbol()));

        bool ReadsEntry(IOperation value) => value.DescendantsAndSelf().Any(part =>
            part.Type.IsSame(target.Type) && (target.Symbol() is null or IPropertySymbol { IsIndexer: true } || part.Symbol().IsSame(target.Symbol())) && EntryOf(part)?.Table.Symbol().IsSame(table.Symbol()) == true);

        bool HasOtherWay(IConditionalOperation test) =>
            (test.WhenTrue.Contains(change) ? test.WhenFalse : test.WhenTrue)?.DescendantsAndSelf().Any(part => part.Symbol().IsSame(table.Symbol()) || (part.Assignment() is not null && ReadsEntry(part))) == true;
    }

    /// <summary>Whether a step leaves behind which item it was: it changes that, or notes it or its id.</summary>
    private bool MarksItem(IOperation step) => step switch
    {
        IInvocationOperation { Parent: IExpressionStatementOperation } call when EntryOf(call.Instance) is null =>
            call.ChildOperations.Select(part => ((part as IArgumentOperation)?.Value ?? part).Unconverted()).Any(IsItemOrItsId),
        IMemberReferenceOperation { Member: not IPropertySymbol { IsIndexer: true } } => step.Assignment() is not null && step.Descendants().OfType<ILocalReferenceOperation>().FirstOrDefault() is { } owner
            && IsItemOrItsId(owner) && EntryOf(step) is null,
        _ => false,
    };

    private bool IsItemOrItsId(IOperation value) => value is ILocalReferenceOperation local
        ? each.Declares(local.Local) && !each.Body.Declares(local.Local) && !(Mutability.IsPlain(local.Type) && IsOfValue(local))
        : value is IMemberReferenceOperation { Member.Name: "Id" or "Key" } && loop.DependsOnItem(value) && EntryOf(value) is null;

    /// <summary>What only depends on the key is the same for all items that meet there.</summary>
    private bool TellsMoreThan(IOperation key, IOperation? value) => value is not null && value.DescendantsAndSelf().Any(part => part is ILocalReferenceOperation && loop.DependsOnItem(part) && EntryOf(part) is null
        && !part.Ancestors().Prepend(part).TakeWhile(outer => outer != value.Parent).Any(outer => variables.OnlyValueOf(outer).Syntax.IsEquivalentTo(variables.OnlyValueOf(key).Syntax, topLevel: false)));

    /// <summary>The table and the key of an entry in which items may meet, or of a part of it.</summary>
    private (IOperation Table, IOperation Key)? EntryOf(IOperation? place) => place?.Unconverted() switch
    {
        IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } table, Arguments.Length: 1 } entry => At(table, entry.Arguments[0].Value),
        IArrayElementReferenceOperation { Indices.Length: 1 } entry => At(entry.ArrayReference, entry.Indices[0]),
        IInvocationOperation { TargetMethod.Name: "GetValueOrDefault", Arguments.Length: > 1 } entry => At(entry.Arguments[0].Value.Unconverted(), entry.Arguments[1].Value),
        IMemberReferenceOperation part => EntryOf(part.Instance),
        ILocalReferenceOperation local when each.Body.Declares(local.Local) => variables.UsesOf(local.Local, local).First() switch
        {
            IVariableDeclaratorOperation { Initializer.Value: var first } when first.Syntax.Span.End <= local.Syntax.SpanStart => EntryOf(first),
            { Parent.Parent.Parent: IInvocationOperation { TargetMethod.Name: "TryGetValue", Instance: { } table } found } => At(table, found.Arguments[0].Value),
            _ => null,
        },
        _ => null,
    };

    private (IOperation Table, IOperation Key)? At(IOperation table, IOperation key) => table.Symbol() is not null && loop.IsOutside(table) && MayMeet(key) ? (table, key) : null;

    private bool MayMeet(IOperation key) => loop.DependsOnItem(key) && !loop.Keys.IsOwn(key);

    /// <summary>Whether it is an item's value, or a part of it, as it stands: neither its key nor computed.</summary>
    private bool IsOfValue(IOperation value) => value switch
    {
        IMemberReferenceOperation { Member: not IPropertySymbol { IsIndexer: true } and { Name: not "Key" } } => loop.DependsOnItem(value),
        ILocalReferenceOperation { Local: var local } when each.LoopControlVariable is IVariableDeclaratorOperation only && only.Symbol.IsSame(local) => each.Collection.Unconverted().Symbol()?.Name == "Values",
        ILocalReferenceOperation { Local: var local } when each.LoopControlVariable.Declares(local) =>
            each.Collection.Unconverted().Type?.Name.Contains("Dictionary") == true && each.LoopControlVariable.DescendantsAndSelf().OfType<ITupleOperation>().FirstOrDefault()?.Elements.LastOrDefault()?.Declares(local) == true,
        _ => false,
    };
}
