using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Finds where several items of a loop may write one entry of a table, so that the first or the last of them wins: <c>inverse[pair.Value] =
/// pair.Key</c>.
/// Exact sums, maxima and values that follow from the entry's key are the same in any order. So is an <c>Add</c>, which throws for a second item.
/// </summary>
internal sealed class Collisions(OrderedLoop loop, Variables variables)
{
    private const string Advice = "several items may write this entry; OrderBy on the key first, or use Add if no two items can have its key";

    private const int MostLocals = 4;

    public ShownOrder? Find() =>
        loop.Inside.FirstOrDefault(Collides) is { } write ? ShownOrder.At(write, isSearch: true) with { Advice = Advice }
        : loop.Inside.FirstOrDefault(ReadsWhatOthersWrite) is { } read ? ShownOrder.At(read)
        : null;

    private static bool IsSameCode(IOperation one, IOperation other) => one.Syntax.IsEquivalentTo(other.Syntax, topLevel: false);

    private bool Collides(IOperation step) => step switch
    {
        ISimpleAssignmentOperation put when Shared(put.Target) is { } entry =>
            BringsItem(put.Value, entry) && !IsAccumulated(put.Value, entry) && !IsChosenByValue(put, entry) && !BeginsASum(put, put.Value, entry),
        ICoalesceAssignmentOperation first when Shared(first.Target) is { } entry => BringsItem(first.Value, entry),
        ICompoundAssignmentOperation sum when Shared(sum.Target) is { } entry => OrderedLoop.IsInexact(sum.Type) && BringsItem(sum.Value, entry),
        IInvocationOperation { TargetMethod.Name: "TryAdd" or "Add", Arguments.Length: 2, Instance: { } table } add
            when add.TargetMethod.IsOfFramework() && new Entry(table, add.Arguments[0].Value) is var entry && IsShared(entry) =>
            SkipsLaterItems(add, entry) && BringsItem(add.Arguments[1].Value, entry) && !BeginsASum(add, add.Arguments[1].Value, entry),
        _ => false,
    };

    /// <summary><c>depth[id] = depth[parent] + 1</c> reads the old or the new value, as the order has it.</summary>
    private bool ReadsWhatOthersWrite(IOperation step) =>
        step is IAssignmentOperation { Target: IPropertyReferenceOperation { Property.IsIndexer: true } } put
        && EntryOf(put.Target, MostLocals) is { } written && loop.IsOutside(written.Table) && loop.DependsOnItem(written.Key)
        && put.Value.DescendantsAndSelf().Select(part => EntryOf(part, MostLocals)).Any(read =>
            read is not null && IsSameCode(read.Table, written.Table) && loop.DependsOnItem(read.Key) && !IsSameKey(read.Key, written.Key));

    /// <summary>A <c>TryAdd</c> or a guarded <c>Add</c> keeps the first item, unless a second one ends the loop.</summary>
    private bool SkipsLaterItems(IInvocationOperation add, Entry entry) => !loop.MayEndEarly && (add.TargetMethod.Name == "TryAdd"
        || loop.Inside.Any(test => test.Symbol()?.Name is "ContainsKey" or "TryGetValue"
            && test.Receiver() is { } table && IsSameCode(table, entry.Table)));

    /// <summary>Whether a value says more of the item than the entry's key does.</summary>
    private bool BringsItem(IOperation value, Entry entry, int locals = MostLocals)
    {
        if (IsSameKey(value, entry.Key) || Reads(value, entry))
        {
            return false;
        }

        if (value is ILocalReferenceOperation && locals > 0 && loop.DependsOnItem(value)
            && variables.OnlyValueOf(value) is var first && first != value)
        {
            return BringsItem(first, entry, locals - 1);
        }

        return value.ChildOperations.Count == 0
            ? value is ILocalReferenceOperation or IParameterReferenceOperation && loop.DependsOnItem(value)
            : value.ChildOperations.Any(part => BringsItem(part, entry, locals));
    }

    /// <summary><c>sum[key] = sum.GetValueOrDefault(key) + amount</c>, or <c>Math.Max</c> of the two.</summary>
    private bool IsAccumulated(IOperation value, Entry entry) => variables.OnlyValueOf(value) is var sum && sum is not ICoalesceOperation
        && (!OrderedLoop.IsInexact(sum.Type) || sum.Symbol()?.Name is "Max" or "Min") && !SequenceTypes.KeepsOrderOfArrival(sum.Type)
        && sum.Descendants().Any(part => Reads(part, entry));

    /// <summary><c>if (score > best[key]) best[key] = score</c>. Whoever ties brings the same value.</summary>
    private bool IsChosenByValue(ISimpleAssignmentOperation put, Entry entry) => loop.Inside.OfType<IBinaryOperation>().Any(test =>
        test.OperatorKind is BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual
            or BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual
        && test.Syntax.SpanStart < put.Syntax.SpanStart && test.Descendants().Any(part => Reads(part, entry))
        && test.Descendants().Any(part => IsSameCode(part, put.Value) && (part.User() is not IMemberReferenceOperation rank || Ties.IsUnique(rank))));

    /// <summary>
    /// <c>if (!sum.TryAdd(key, amount)) sum[key] += amount</c>: the first item is treated like the others, which are judged by themselves.
    /// </summary>
    private bool BeginsASum(IOperation first, IOperation value, Entry entry) => loop.Inside.Any(later => later != first && later switch
    {
        ICompoundAssignmentOperation or IIncrementOrDecrementOperation => Reads(later.ChildOperations.First(), entry),
        ISimpleAssignmentOperation put => Reads(put.Target, entry) && IsAccumulated(put.Value, entry),
        IInvocationOperation add => Mutators.Stores(add.TargetMethod) && add.Instance is { } set && Reads(set, entry)
            && !SequenceTypes.KeepsOrderOfArrival(value.Type),
        _ => false,
    });

    private bool Reads(IOperation value, Entry entry) =>
        EntryOf(value, MostLocals) is { } read && IsSameCode(read.Table, entry.Table) && IsSameKey(read.Key, entry.Key);

    private bool IsSameKey(IOperation one, IOperation other) => IsSameCode(variables.OnlyValueOf(one), variables.OnlyValueOf(other));

    private Entry? Shared(IOperation target) =>
        target is not ILocalReferenceOperation && EntryOf(target, MostLocals) is { } entry && IsShared(entry) ? entry : null;

    private bool IsShared(Entry entry) =>
        entry.Table.Symbol() is not null && loop.IsOutside(entry.Table) && loop.DependsOnItem(entry.Key) && !loop.Keys.IsOwn(entry.Key);

    /// <summary>The entry that a value is, or is a part of.</summary>
    private Entry? EntryOf(IOperation? place, int locals) => place?.Unconverted() switch
    {
        IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } table, Arguments.Length: 1 } item =>
            new(table, item.Arguments[0].Value),
        IArrayElementReferenceOperation { Indices.Length: 1 } item => new(item.ArrayReference, item.Indices[0]),
        IInvocationOperation { TargetMethod.Name: "GetValueOrDefault", Arguments.Length: > 1 } item =>
            new(item.Arguments[0].Value.Unconverted(), item.Arguments[1].Value),
        IMemberReferenceOperation part => EntryOf(part.Instance, locals),
        ILocalReferenceOperation local when locals > 0 => variables.UsesOf(local.Local, local).Select(use => use switch
        {
            IVariableDeclaratorOperation { Initializer.Value: var first } => EntryOf(first, locals - 1),
            _ when (use.Parent is IDeclarationExpressionOperation declared ? declared : use).Parent
                is IArgumentOperation { Parameter.Ordinal: 1 } found
                && found.Parent is IInvocationOperation { TargetMethod.Name: "TryGetValue", Instance: { } table } search =>
                new Entry(table, search.Arguments[0].Value),
            _ => null,
        }).FirstOrDefault(entry => entry is not null),
        _ => null,
    };

    private sealed record Entry(IOperation Table, IOperation Key);
}
