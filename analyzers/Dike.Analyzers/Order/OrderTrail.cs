using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Follows items in hash order, through locals and helpers, until each use ends in a safe form. Any other use is refused.
/// A hash collection may be stored under a type that still says so, because <see cref="OrderFinder"/> starts again where it is read.
/// One instance per collection.
/// </summary>
internal sealed partial class OrderTrail(DeterminismEngine engine, OrderFinder finder, Variables variables)
{
    private const int MaxNesting = 400;

    private static readonly HashSet<string> Lookups =
    [
        "Count", "Length", "LongLength", "IsEmpty", "Comparer", "KeyComparer", "Capacity", "Key", "Contains", "ContainsKey", "ContainsValue",
        "TryGetValue", "GetValueOrDefault", "TryGetKey", "SetEquals", "Overlaps", "IsSubsetOf", "IsSupersetOf", "IsProperSubsetOf",
        "IsProperSupersetOf", "GetAlternateLookup", "TryGetAlternateLookup", "GetValueRefOrAddDefault", "GetValueRefOrNullRef", "GetType",
        "Equals", "ReferenceEquals", "GetHashCode", "ThrowIfNull",
    ];

    /// <summary>They take no order from their own collection, but an immutable one returns its successor.</summary>
    private static readonly HashSet<string> Changes =
    [
        "Add", "TryAdd", "AddRange", "GetOrAdd", "AddOrUpdate", "SetItem", "SetItems", "Remove", "TryRemove", "RemoveRange", "Clear", "UnionWith",
        "ExceptWith", "IntersectWith", "SymmetricExceptWith", "Union", "Except", "Intersect", "SymmetricExcept", "EnsureCapacity", "TrimExcess",
        "ToBuilder", "ToImmutable", "AsReadOnly",
    ];

    private readonly TotalOrders _orders = new(engine);
    private readonly Dictionary<(ISymbol Variable, IOperation Origin, string? Key, bool AreEntries, int Reads), ShownOrder?> _followed = [];
    private int _nesting;

    public ShownOrder? Follow(IOperation value, Items items)
    {
        if (_nesting == MaxNesting)
        {
            return ShownOrder.At(value);
        }

        bool isHashed = SequenceTypes.IsHashed(value.Type);
        items = isHashed && value is not IConversionOperation ? Enumerating(value, items.AreEntries)
            : items with { AreHashed = isHashed || (items.AreHashed && value.Type is ITypeParameterSymbol) };
        _nesting++;
        ShownOrder? shown = OfUse(value, items);
        _nesting--;
        return shown;
    }

    /// <summary>Checks each use of a variable that gets the items, up to a sort that must come in between.</summary>
    /// <param name="variable">A local or a parameter.</param>
    /// <param name="origin">What gives it the items; for a parameter, the body.</param>
    /// <param name="items">The items.</param>
    public ShownOrder? OfVariable(ISymbol variable, IOperation origin, Items items)
    {
        var question = (variable, origin, items.Key, items.AreEntries, items.Reads.Count);
        if (_followed.TryGetValue(question, out ShownOrder? known))
        {
            return known;
        }

        _followed[question] = null;
        IOperation[] uses = [.. variables.UsesOf(variable, origin).Where(use => use.Symbol() is not null && !engine.Types.IsInReply(use))];
        bool getsOthers = uses.Any(use => (origin.Parent is null || !origin.Contains(use))
            && (use.Assignment() is not null || (use.Parent is IInvocationOperation call && Mutators.Stores(call.TargetMethod))));
        Items held = getsOthers && !items.AreHashed ? items.Rekeyed() : items;
        IOperation? sort = uses.Select(use => SortOf(use, held)).FirstOrDefault(statement => statement is not null && Precedes(origin, statement));
        return _followed[question] = ShownOrder.Worst(
            uses.Where(use => sort is null || use.Syntax.SpanStart < sort.Syntax.SpanStart || !sort.Parent!.Contains(use)).Select(use =>
                Follow(use, held)));
    }

    private static bool Precedes(IOperation origin, IOperation statement) =>
        origin.Syntax.Span.End <= statement.Syntax.SpanStart ? origin.Function() == statement.Function() : origin == statement.Root();

    /// <summary>The statement <c>list.Sort()</c> or <c>Array.Sort(array)</c>, if it leaves no ties.</summary>
    private IOperation? SortOf(IOperation use, Items items) =>
        use.User() is IInvocationOperation { TargetMethod.Name: "Sort" } sort
        && sort.Parent is IExpressionStatementOperation { Parent: IBlockOperation } statement
        && sort.TargetMethod.IsOfFramework() && !items.AreHashed && TotalOrders.HasExactComparer(sort)
        && _orders.IsTotal(use.Type.Parts().FirstOrDefault())
        && sort.Arguments.Count(argument => argument.Parameter?.Type.Name != "IComparer") == (sort.Instance is null ? 1 : 0)
            ? statement
            : null;

    private Items Enumerating(IOperation table, bool areEntries)
    {
        ISymbol? name = new ItemRoles(engine, variables, Items.Unknown).NameOf(table);
        return new Items
        {
            Key = SequenceTypes.HasPairs(table.Type) ? "Key" : null,
            AreEntries = areEntries,
            AreHashed = true,
            Table = name,
            Reads = Items.Unknown.Reads.Add(new Access(name, table.Type, AccessMode.Keyed)),
        };
    }

    /// <summary>The text of a log line or of an exception is no part of the state.</summary>
    private static ShownOrder? Refuse(IOperation site, string why = ShownOrder.Unproven) => site.Ancestors().Prepend(site).Any(outer =>
        ItemCode.IsLogging(outer)
            || (outer is IObjectCreationOperation { Type: { } thrown } && outer.User() is IThrowOperation && thrown.IsOfFramework()))
        ? null
        : ShownOrder.At(site, why);

    private static ShownOrder? Store(IOperation site, Items items) => items.AreHashed ? null : Refuse(site, "this keeps the items in hash order");

    private ShownOrder? OfUse(IOperation value, Items items) => value.Parent switch
    {
        null or IExpressionStatementOperation or INameOfOperation or IIsTypeOperation or IMemberInitializerOperation => null,
        IDeclarationExpressionOperation or IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } => null,
        _ when value.Assignment() is { } and not IAssignmentOperation or IDeconstructionAssignmentOperation => null,
        IConversionOperation { OperatorMethod: not null } wrapper when !Mutability.IsWindow(wrapper.Type) => Store(value, items),
        IConversionOperation or ICoalesceOperation or IConditionalOperation or ITranslatedQueryOperation => Follow(value.Parent, items),
        ISwitchExpressionArmOperation arm => Follow(arm.Parent!, items),
        IConditionalAccessOperation access when access.Operation == value => ShownOrder.Worst(access.WhenNotNull.Descendants()
            .Where(part => (part as IConditionalAccessInstanceOperation)?.Accessed() == value).Select(receiver => Follow(receiver, items))),
        IConditionalAccessOperation access => Follow(access, items),
        IMemberReferenceOperation or IInvocationOperation => OfMember(value.Parent, items),
        IArgumentOperation { Parent: { } call, Parameter: { } parameter } => OfArgument(call, parameter, items),
        IForEachLoopOperation loop => OfItemCode(items, code => code.OfLoop(loop)),
        ISpreadOperation { Parent: ICollectionExpressionOperation collection } =>
            OfCopy(collection, collection.Elements.Length == 1 ? items : items.Rekeyed()),
        IIsPatternOperation or ISwitchOperation or ISwitchExpressionOperation => OfPatterns(value.Parent, items),
        IPropertySubpatternOperation => OfPatterns(value.Parent, items),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator } => OfVariable(declarator.Symbol, declarator, items),
        IAssignmentOperation assignment => OfAssignment(assignment, value, items),
        IReturnOperation { Kind: OperationKind.Return } => OfReturn(value, items),
        IReturnOperation or ISymbolInitializerOperation or ITupleOperation or IArrayInitializerOperation or ICollectionExpressionOperation =>
            Store(value, items),
        _ => Refuse(value.Parent),
    };

    private ShownOrder? OfAssignment(IAssignmentOperation assignment, IOperation value, Items items) => assignment.Target switch
    {
        var target when target == value => assignment is ICoalesceAssignmentOperation ? Follow(assignment, items) : null,
        IDiscardOperation => null,
        ILocalReferenceOperation { Local.IsRef: false } or IParameterReferenceOperation { Parameter.RefKind: RefKind.None }
            when assignment.Target.Symbol()!.ContainingSymbol is not IMethodSymbol { MethodKind: MethodKind.Constructor }
                || assignment.Target is ILocalReferenceOperation =>
            ShownOrder.Worst([OfVariable(assignment.Target.Symbol()!, assignment, items), Follow(assignment, items)]),
        _ when assignment.Parent is IObjectOrCollectionInitializerOperation or IAnonymousObjectCreationOperation => Store(value, items),
        _ => Store(value, items) ?? Follow(assignment, items),
    };

    private ShownOrder? OfPatterns(IOperation test, Items items) => ShownOrder.Worst(
        from pattern in test.Descendants().OfType<IPatternOperation>()
        where pattern.Ancestors().First(outer =>
            outer is not (IPatternOperation or ICaseClauseOperation or ISwitchCaseOperation or ISwitchExpressionArmOperation)) == test
        let declared = (pattern as IDeclarationPatternOperation)?.DeclaredSymbol ?? (pattern as IRecursivePatternOperation)?.DeclaredSymbol
            ?? (pattern as IListPatternOperation)?.DeclaredSymbol
        select pattern is IListPatternOperation { Patterns.Length: > 1 } ? Refuse(pattern)
            : declared is null || pattern.Parent is IListPatternOperation ? null
            : OfVariable(declared!, pattern, items));

    private ShownOrder? OfReturn(IOperation value, Items items)
    {
        if (value.Function() is IAnonymousFunctionOperation lambda)
        {
            return lambda.Parent!.User() is IInvocationOperation { TargetMethod.Name: "SelectMany" } query && query.TargetMethod.IsOfFramework()
                ? OfQuery(query, items.Rekeyed())
                : Store(value, items);
        }

        ISymbol? method = (value.Function() as ILocalFunctionOperation)?.Symbol ?? value.SemanticModel!.GetEnclosingSymbol(value.Syntax.SpanStart);
        return finder.IsFollowed(method)
            ? ShownOrder.At(value, "this returns the items in hash order") with { Returned = items } : Store(value, items);
    }

    private ShownOrder? OfMember(IOperation use, Items items)
    {
        ISymbol member = use.Symbol()!;
        if (!member.IsOfFramework())
        {
            return member.ContainingType.OriginalDefinition.ExtensionParameter is { } receiver ? OfHelper(use, receiver, items) : Store(use, items);
        }

        return member.Name switch
        {
            _ when Lookups.Contains(member.Name) => null,
            _ when member is IPropertySymbol { IsIndexer: true } && SequenceTypes.IsKeyed(use.Receiver()!.Type) => null,
            "Keys" or "Items" or "UnorderedItems" => Follow(use, items with { Key = null }),
            "Values" => Follow(use, items.Rekeyed(items.AreEntries)),
            "RemoveRange" when !items.AreHashed => Refuse(use),
            _ when Changes.Contains(member.Name) =>
                use.Type.IsSame(use.Receiver()!.Type) || member.Name is "ToBuilder" or "ToImmutable" or "AsReadOnly"
                    ? Follow(use, items.Rekeyed()) : null,
            _ => use is IInvocationOperation call ? OfQuery(call, items) : Refuse(use),
        };
    }

    private ShownOrder? OfArgument(IOperation call, IParameterSymbol parameter, Items items)
    {
        ISymbol taker = call.Symbol()!;
        if (ItemCode.IsLogging(call))
        {
            return null;
        }

        if (!taker.IsOfFramework())
        {
            return OfHelper(call, parameter, items);
        }

        return call switch
        {
            _ when Lookups.Contains(taker.Name) && call.Given("Func") is null => null,
            _ when parameter.OriginalDefinition.Type is ITypeParameterSymbol
                && (!taker.IsStatic || taker.ContainingType.Name is "Reply" or "KeyValuePair"
                or "CollectionExtensions") => Store(call, items),
            IObjectCreationOperation => OfCopy(call, items),
            IInvocationOperation when parameter.Ordinal == 0 && taker is { ContainingType.Name: "CollectionExtensions" } =>
                taker.Name == "AsReadOnly" ? Follow(call, items) : Changes.Contains(taker.Name) ? null : Refuse(call),
            IInvocationOperation { Instance: { } target } when Changes.Contains(taker.Name) => OfBulkChange(call, target, items),
            IInvocationOperation when parameter.Ordinal == 1 && taker.Name is "Except" or "ExceptBy" or "Intersect" or "IntersectBy" => null,
            IInvocationOperation { Instance: null } query when parameter.Ordinal == 0 || taker.Name is "Concat" or "Union" => OfQuery(query, items),
            _ => Refuse(call),
        };
    }

    /// <summary>A helper whose callers are not all known checks a hash collection where it reads its parameter.</summary>
    private ShownOrder? OfHelper(IOperation call, IParameterSymbol parameter, Items items)
    {
        if (CallAliases.MethodOf(call)?.Definition() is not IMethodSymbol helper)
        {
            return Store(call, items);
        }

        if (engine.Catalogue.Find(helper) is { Verdict: Verdict.Allowed })
        {
            return null;
        }

        bool isGenerated = helper.IsExtensionMethod && helper.Parameters[0].Type.ContainingAssembly?.Name == "Dike"
            && !KnownTypes.HasDraws(helper.Parameters[0].Type);
        if (isGenerated || helper.MethodKind is MethodKind.Constructor or MethodKind.DelegateInvoke
            || (engine.Reads(helper) && !finder.IsFollowed(helper)))
        {
            return Store(call, items);
        }

        IParameterSymbol? own = parameter.ContainingSymbol is ITypeSymbol ? parameter
            : helper.Parameters.FirstOrDefault(one => one.Name == parameter.Name) ?? helper.ContainingType.ExtensionParameter;
        if (own is null || !engine.Reads(helper) || engine.BodyOf(helper).LastOrDefault() is not { } body)
        {
            return Refuse(call, "the code of this call cannot be read");
        }

        ShownOrder? inside = OfVariable(own, body, items);
        return inside?.Returned is { } returned ? Follow(call, returned) : inside?.Behind(call);
    }

    private ShownOrder? OfItemCode(Items items, Func<ItemCode, ShownOrder?> check)
    {
        var code = new ItemCode(engine, variables, items);
        return check(code) ?? ShownOrder.Worst(code.Filled.Select(one => OfFilled(one.Collection, one.Change, one.Items, one.Shown)));
    }

    /// <summary><c>set.UnionWith(items)</c>, <c>list.AddRange(items)</c> and their like.</summary>
    private ShownOrder? OfBulkChange(IOperation call, IOperation target, Items items)
    {
        string name = call.Symbol()!.Name;
        var roles = new ItemRoles(engine, variables, items);
        bool removes = name is "ExceptWith" or "IntersectWith" or "Except" or "RemoveRange";
        if (name == "SetItems" ? items.Key != "Key" : !removes && !roles.KeepsKeysApart(target))
        {
            return Refuse(call, "two items may meet in one entry");
        }

        if (SequenceTypes.IsCollection(call.Type))
        {
            return SequenceTypes.IsSorted(call.Type) ? null : Follow(call, Items.Unknown);
        }

        return new ItemCode(engine, variables, items).OfChange(target, call, AccessMode.Add)
            ?? OfFilled(roles.Resolve(target), call, Items.Unknown, ShownOrder.At(call));
    }

    /// <summary>A collection that was changed in hash order has that order now, unless it sorts its items.</summary>
    private ShownOrder? OfFilled(IOperation collection, IOperation change, Items items, ShownOrder shown)
    {
        if (SequenceTypes.SortsItself(collection.Type) || finder.IsSource(collection))
        {
            return null;
        }

        bool isOwnVariable = collection switch
        {
            ILocalReferenceOperation => variables.ValuesOf(collection).ToArray() is { Length: > 0 } values
                && Array.TrueForAll(values, value => value.IsNull() || SequenceTypes.IsNew(value)),
            IParameterReferenceOperation sent => engine.Types.IsHandler(sent.Parameter.ContainingSymbol),
            _ => false,
        };
        return isOwnVariable && SequenceTypes.IsCollection(collection.Type)
            ? OfVariable(collection.Symbol()!, change.Root() == collection.Root() ? change : collection, items)
            : shown with { Why = "this fills a collection in hash order" };
    }
}
