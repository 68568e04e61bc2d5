using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>The safe forms of LINQ, and of the like methods of lists and sets. Their lambdas may only read.</summary>
internal sealed partial class OrderTrail
{
    private const string Ties = "items may tie here, and then stay in hash order";

    private ShownOrder? OfQuery(IInvocationOperation call, Items items)
    {
        string name = call.TargetMethod.Name;
        IOperation[] callbacks = [.. call.Arguments.Select(given => given.Value).Where(given => given.Type?.TypeKind == TypeKind.Delegate)];
        if (callbacks.Length == 0 && name is "ForEach" or "Select")
        {
            // The code does not compile, or the method takes an expression.
            return Refuse(call);
        }

        if (name == "ForEach")
        {
            return OfItemCode(items, code => code.OfCallback(callbacks[0], mayWrite: true));
        }

        // A second parameter is the position of the item.
        if (callbacks.FirstOrDefault()?.Type is INamedTypeSymbol { DelegateInvokeMethod.Parameters.Length: > 1 })
        {
            return Refuse(call);
        }

        ItemRoles? roles = null;
        foreach (IOperation callback in callbacks)
        {
            var code = new ItemCode(engine, variables, items);
            if (code.OfCallback(callback) is { } impure)
            {
                return impure;
            }

            roles ??= code.Roles;
            items = items with { Reads = items.Reads.Union(code.Accesses) };
        }

        return name == "Select" ? Follow(call, Selected(TotalOrders.SelectedBy(call), roles!, items)) : OfPureQuery(call, items);
    }

    private ShownOrder? OfPureQuery(IInvocationOperation call, Items items) => call.TargetMethod.Name switch
    {
        "Count" or "LongCount" or "Any" or "All" or "Exists" or "TrueForAll" or "Single" or "SingleOrDefault" => null,
        "Sum" or "Average" => Commutations.IsExact(call.TargetMethod.Parameters.Last().Type.Parts().LastOrDefault())
            ? null
            : Refuse(call, "floating-point sums round in the order of their parts"),
        "Min" or "Max" => TotalOrders.HasExactComparer(call) && _orders.IsTotal(call.Type) ? null : Refuse(call, Ties),
        "MinBy" or "MaxBy" => _orders.RanksByKey(call, items) ? null : Refuse(call, Ties),
        "Order" or "OrderDescending" =>
            TotalOrders.HasExactComparer(call) && _orders.IsTotal(call.TargetMethod.TypeArguments[0]) ? null : Tied(call, items),
        "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" => _orders.RanksByKey(call, items) ? null : Tied(call, items),
        "RemoveWhere" or "RemoveAll" => new ItemCode(engine, variables, items).OfChange(call.Instance!, call, AccessMode.Keyed),
        "Where" or "OfType" or "Cast" or "AsEnumerable" or "Reverse" => Follow(call, items),
        "Distinct" or "Except" or "Intersect" when TotalOrders.HasExactComparer(call) => Follow(call, items),
        "SelectMany" or "Append" or "Prepend" or "DefaultIfEmpty" => Follow(call, items.Rekeyed()),
        "Concat" or "Union" when SequenceTypes.IsCollection(call.Type) && TotalOrders.HasExactComparer(call) => Follow(call, items.Rekeyed()),
        "CountBy" when TotalOrders.HasExactComparer(call) => Follow(call, Items.Unknown with { Key = "Key" }),
        "GroupBy" when TotalOrders.HasExactComparer(call) && call.Type.Parts()[0] is { Name: "IGrouping" } group =>
            OfGroups(call, group) ?? Follow(call, Items.Unknown with { Key = "Key" }),
        "ToFrozenDictionary" when call.Given("Func") is null && items.Key != "Key" => Refuse(call),
        "ToList" or "ToArray" or "ToImmutableArray" or "ToImmutableList" or "FindAll" or "CreateRange" or "ToHashSet" or "ToFrozenSet"
            or "ToImmutableHashSet" or "ToImmutableSortedSet" or "ToDictionary" or "ToFrozenDictionary" or "ToImmutableDictionary"
            or "ToImmutableSortedDictionary" => OfCopy(call, items),
        _ => Refuse(call),
    };

    private ShownOrder? Tied(IOperation ranking, Items items) =>
        Follow(ranking, items) is { } shown ? shown with { Why = Ties } : null;

    /// <summary>A new dictionary throws if two items have one key. A new set keeps the first.</summary>
    private ShownOrder? OfCopy(IOperation copy, Items items)
    {
        if (!SequenceTypes.IsCollection(copy.Type) && !Mutability.IsWindow(copy.Type))
        {
            return Refuse(copy);
        }

        bool isDictionary = SequenceTypes.IsKeyed(copy.Type) && SequenceTypes.HasPairs(copy.Type);
        if (!isDictionary && SequenceTypes.IsKeyed(copy.Type) && !_orders.KeepsKeysApart(copy))
        {
            return Refuse(copy, "the comparer may take two items for one");
        }

        return SequenceTypes.SortsItself(copy.Type)
            ? null : Follow(copy, copy.Given("Func") is not null && isDictionary ? Items.Unknown : items.Copied());
    }

    private static Items Selected(IOperation? result, ItemRoles roles, Items items)
    {
        bool areEntries = roles.Of(result).HasFlag(ItemRole.Own) && result.Symbol() is IParameterSymbol or { ContainingType.Name: "KeyValuePair" };
        if (roles.Of(result).HasFlag(ItemRole.Key))
        {
            return items with { Key = roles.Of(result).HasFlag(ItemRole.Whole) ? items.Key : null, AreEntries = areEntries };
        }

        IEnumerable<(string Name, IOperation Value)> parts = result switch
        {
            ITupleOperation tuple => tuple.Elements.Select((part, index) => ($"Item{index + 1}", part)),
            IAnonymousObjectCreationOperation made =>
                made.Initializers.OfType<IAssignmentOperation>().Select(part => (part.Target.Symbol()!.Name, part.Value)),
            { Type.Name: "KeyValuePair" } when result.Symbol()?.ContainingType.Name == "KeyValuePair" =>
                result.Arguments().Take(1).Select(key => ("Key", key.Value)),
            _ => [],
        };
        return parts.FirstOrDefault(part => roles.Of(part.Value).HasFlag(ItemRole.Key)).Name is { } name
            ? items with { Key = name, AreEntries = false }
            : items.Rekeyed(areEntries);
    }

    /// <summary>The items of each group keep their hash order, also if the groups are sorted. So the groups must stay in this body.</summary>
    private ShownOrder? OfGroups(IOperation grouping, ITypeSymbol kind) => ShownOrder.Worst(
        from use in grouping.Root().Descendants()
        where use.Type.Mentions(kind) && use is not (IConversionOperation or IDelegateCreationOperation) && !engine.Types.IsInReply(use)
        let user = use.User()
        select use.Type.IsSame(kind) ? Follow(use, Items.Unknown) is { } shown ? shown with { Returned = null } : null
            : user is IForEachLoopOperation or IVariableInitializerOperation or ITranslatedQueryOperation
                || user.Symbol()?.IsOfFramework() == true ? null
            : Refuse(use));
}
