using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.State;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>
/// Follows items that come in no order, through conversions, LINQ, locals and helpers, to where they are sorted, counted or kept: in a list, a text, a result, or by taking the first.
/// Counting, looking up, and loops whose outcome is the same in any order are no fault; where it loses the track it is silent. One instance per collection.
/// </summary>
internal sealed class OrderTrail(DeterminismEngine engine, AliasFinder aliases, OrderedTables tables)
{
    private const int MaxVariables = 64;
    private const string NotFollowed = "the order cannot be followed into this call; OrderBy on the key first";

    public static readonly HashSet<string> StillUnordered =
    [
        "Where", "Select", "SelectMany", "Cast", "OfType", "Distinct", "DistinctBy", "Concat", "Union", "UnionBy", "Except", "ExceptBy", "Intersect", "IntersectBy", "Append", "Prepend",
        "DefaultIfEmpty", "AsEnumerable", "Reverse", "GroupBy", "CountBy", "AggregateBy", "Join", "LeftJoin", "RightJoin", "GroupJoin", "ToList", "ToArray",
        "ToImmutableArray", "ToImmutableList", "Create", "CreateRange", "ToHashSet", "ToDictionary", "ToLookup",
    ];

    private static readonly HashSet<string> ByPosition =
    [
        "First", "FirstOrDefault", "Last", "LastOrDefault", "ElementAt", "ElementAtOrDefault", "Take", "TakeLast", "TakeWhile", "Skip", "SkipLast", "SkipWhile", "Zip", "Chunk", "Index", "SequenceEqual",
    ];

    private readonly HashSet<ISymbol> _followed = new(SymbolEqualityComparer.Default);
    private ISymbol[] _groupedBy = [];

    public OrderedTables Tables { get; } = tables;

    public Variables Variables => aliases.Variables;

    /// <param name="items">The collection.</param>
    /// <param name="type">What it is to whoever takes it.</param>
    public ShownOrder? Follow(IOperation items, ITypeSymbol? type) => items.Parent switch
    {
        IConversionOperation { OperatorMethod: null } conversion => Follow(conversion, conversion.Type),
        IConversionOperation or ICoalesceOperation or IConditionalOperation or ITupleOperation or ITranslatedQueryOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation => Follow(items.Parent, type),
        IConditionalAccessOperation access => Follow(access.Operation == items ? access.WhenNotNull.Descendants().FirstOrDefault(part => part is IConditionalAccessInstanceOperation) ?? access : access, type),
        IPropertyReferenceOperation { Property: { GetMethod: not null, ContainingType.OriginalDefinition.ExtensionParameter: { } receiver } } extension => OfHelper(extension, receiver),
        IPropertyReferenceOperation { Property: { Name: "Keys" or "Values" or "UnorderedItems" } or { Name: "Items", ContainingType.Name: "FrozenSet" } } part => Follow(part, part.Type),
        IPropertyReferenceOperation part when IsUnwrapped(part) => Follow(part, part.Type),
        IPropertyReferenceOperation { Property.IsIndexer: true } when SequenceTypes.IsOrderedDictionary(type) => null,
        IPropertyReferenceOperation { Property.IsIndexer: true } or IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation => SequenceTypes.KeepsOrderOfArrival(type) ? OfElement(items.Parent) : null,
        IInvocationOperation call => OfOwnMethod(call),

        // A helper that knows it for a hash collection says in its own summary what it does with it.
        IArgumentOperation { Parent: IInvocationOperation, Parameter.OriginalDefinition: var parameter }
            when !parameter.IsOfFramework() && engine.Catalogue.OfType(parameter.Type)?.Condition == Condition.ByHistory && aliases.Of(items).Any(alias => alias.IsItself) => null,
        IArgumentOperation { Parent: IInvocationOperation call, Parameter: { } parameter } => call.TargetMethod.IsOfFramework() ? OfCall(call, parameter, type) : OfHelper(call, parameter),
        IArgumentOperation { Parent: IObjectCreationOperation creation, Parameter: { } parameter } => OfCreation(creation, parameter, type),
        IIsPatternOperation test => OfPattern(test.Pattern),
        ISwitchOperation choice => ShownOrder.Worst(choice.Cases.SelectMany(one => one.Clauses).Select(clause => clause is IPatternCaseClauseOperation { Pattern: IListPatternOperation list } ? OfPattern(list) : null)),
        IForEachLoopOperation loop => new OrderedLoop(engine, this, loop).Find(),
        ISpreadOperation { Parent: { } collection } => SequenceTypes.IsSorted(collection.Type) ? null : Follow(collection, collection.Type),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator } => OfVariable(declarator.Symbol, items),
        IAssignmentOperation assignment when assignment.Target == items || assignment.Target is IDiscardOperation || assignment.Parent is IAnonymousObjectCreationOperation => null,
        IDeconstructionAssignmentOperation { Target: IDeclarationExpressionOperation declared } =>
            ShownOrder.Worst(declared.Descendants().OfType<ILocalReferenceOperation>().Where(local => local.Type.IsSame(type)).Select(local => OfVariable(local.Local, local))),
        IAssignmentOperation { Target: ILocalReferenceOperation or IParameterReferenceOperation { Parameter.RefKind: RefKind.None } } assignment => OfVariable(assignment.Target.Symbol()!, items),
        IAssignmentOperation assignment => SequenceTypes.KeepsOrderOfArrival(type) && !IsSortedLater(assignment.Target) ? Kept(items) : null,
        IReturnOperation when items.Function() is IAnonymousFunctionOperation { Parent: { } selector } => OfSelected(items, selector.User() as IInvocationOperation),

        // A wrapper in a variable may be returned only where it has no value.
        IReturnOperation or ISymbolInitializerOperation => SequenceTypes.KeepsOrderOfArrival(type) || (items is IInvocationOperation && SequenceTypes.WrapsAList(type))
            ? ShownOrder.At(items, isInResult: items.Parent is IReturnOperation)
            : null,
        _ => null,
    };

    /// <summary>Items are put at the end of a list or text.</summary>
    public ShownOrder? OfAppended(IOperation call, IOperation? list = null) => (list ??= OrderedLoop.ListOf(call)) switch
    {
        ILocalReferenceOperation local when SequenceTypes.IsCollection(local.Type) && !aliases.Of(local).Any(alias => alias.IsItself) => OfVariable(local.Local, call),
        IParameterReferenceOperation { Parameter: { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Ordinary } or ITypeSymbol } output } when SequenceTypes.IsCollection(output.Type) && !IsSortedLater(list!) =>
            ShownOrder.At(call, isInResult: true) with { Output = output },
        _ => list is not null && (IsSortedLater(list) || (SequenceTypes.IsCollection(list.Type) && !SequenceTypes.KeepsOrderOfArrival(list.Type))) ? null : ShownOrder.At(call),
    };

    /// <summary>Items are put into a priority queue. Its layout shows if it is stored, or through <c>UnorderedItems</c>.</summary>
    public ShownOrder? OfEnqueued(IOperation call)
    {
        IOperation? heap = OrderedLoop.ListOf(call);
        IOperation[] uses = heap is ILocalReferenceOperation local ? [.. Variables.UsesOf(local.Local, local)] : [];
        bool isStored = aliases.Of(heap).Concat(uses.SelectMany(Variables.KeptBy)).Any(alias => alias.IsItself
            && alias.Hops.FirstOrDefault()?.Member is { } member && engine.States.IsExported(member.ContainingType)
            && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true));
        bool isListed = uses.Any(use => use.Parent.Symbol()?.Name == "UnorderedItems" && Enters(use.Symbol()!) && Follow(use, use.Type) is not null);
        return isStored || isListed ? ShownOrder.At(call).InLayout() : null;
    }

    /// <summary>Whether a local is only used inside the loop, and given a value there first.</summary>
    public bool IsScratch(ILocalReferenceOperation local, IOperation loop) =>
        aliases.Variables.UsesOf(local.Local, local).Skip(1).ToArray() is { Length: > 0 } uses && uses.All(loop.Contains)
        && uses[0].IsOverwritten() && uses.Count(uses[0].Assignment()!.Contains) == 1 && (uses[0].Parent is IArgumentOperation || uses[0].Parent!.Parent?.Parent?.Parent == loop);

    /// <summary>What a helper only hands back is judged by what its caller does with it.</summary>
    public ShownOrder? Leaving(ShownOrder? inside, IOperation call) => inside switch
    {
        { Output.ContainingSymbol: ITypeSymbol } => OfAppended(call, call.Receiver() is null ? call.Subject()?.Unconverted() : OrderedLoop.ListOf(call)?.Unconverted()),
        { Output.Ordinal: var ordinal } => OfAppended(call, call.Arguments().FirstOrDefault(argument => argument.Parameter?.Ordinal == ordinal)?.Value.Unconverted()),
        { IsInResult: true } => Follow(call, call.Type),
        _ => inside?.Behind(call),
    };

    /// <summary>Whether the helper is entered for the first time, and may be.</summary>
    public bool Enters(ISymbol helper) => _followed.Count < MaxVariables && _followed.Add(helper);

    private static bool IsSortedLater(IOperation list) =>
        list.Root().Descendants().Any(use => use.Symbol().IsSame(list.Symbol()) && use.Syntax.SpanStart > list.Syntax.SpanStart && IsSorted(use));

    private static bool IsSorted(IOperation list) => list.User() switch
    {
        IInvocationOperation { TargetMethod.Name: var name } call => (name.StartsWith("Sort", StringComparison.Ordinal) && call.TargetMethod.ReturnsVoid) || (name == "AsSpan" && IsSorted(call)),
        IPropertyReferenceOperation part => IsUnwrapped(part) && IsSorted(part),
        _ => false,
    };

    private static IAnonymousFunctionOperation? LambdaOf(IInvocationOperation call) =>
        call.Arguments.Select(argument => (argument.Value as IDelegateCreationOperation)?.Target).OfType<IAnonymousFunctionOperation>().FirstOrDefault();

    /// <summary>Items that are only looked up: the right side of <c>Except</c>, or of a join on their keys.</summary>
    private static bool IsLookedUp(IInvocationOperation call, IParameterSymbol parameter) => (call.TargetMethod.Name, parameter.Ordinal) switch
    {
        ("Except" or "ExceptBy" or "Intersect" or "IntersectBy", 1) => true,
        ("Join" or "GroupJoin" or "LeftJoin", 1) or ("RightJoin", 0) => Ties.SelectedBy(call, parameter.Ordinal + 2) is { } key
            && (Ties.IsUnique(key) || (call.TargetMethod.Name == "GroupJoin" && (Ties.IsForeignKey(key) || key.Type?.IsReferenceType == true))),
        _ => false,
    };

    /// <summary>The value of a generic wrapper, such as a result, into which the items were converted. That cannot have sorted them.</summary>
    private static bool IsUnwrapped(IPropertyReferenceOperation part) =>
        part.Property.OriginalDefinition.Type is ITypeParameterSymbol && SequenceTypes.WrapsAList(part.Instance?.Type) && SequenceTypes.KeepsOrderOfArrival(part.Type);

    /// <summary>The body has made sure that there is no second item.</summary>
    private static bool IsAlone(IOperation? items) => items?.Unconverted() is IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } part
        ? IsAlone(part.Instance)
        : items?.Unconverted().Symbol() is { } name && items.Root().Descendants().OfType<IBinaryOperation>().Any(test =>
            test is { RightOperand.ConstantValue.Value: 1, LeftOperand: var size } && size.Symbol()?.Name is "Count" or "Length" && size.Arguments().Length <= 1 && size.Subject()?.Unconverted().Symbol().IsSame(name) == true && Guards(test, items));

    private static bool Guards(IBinaryOperation test, IOperation use)
    {
        bool saysOne = test.OperatorKind is BinaryOperatorKind.Equals or BinaryOperatorKind.LessThanOrEqual;
        BinaryOperatorKind joint = saysOne ? BinaryOperatorKind.ConditionalAnd : BinaryOperatorKind.ConditionalOr;
        return test.Ancestors().FirstOrDefault(outer => (outer as IBinaryOperation)?.OperatorKind != joint) is IConditionalOperation choice && (saysOne
            ? choice.WhenTrue.Contains(use)
            : test.OperatorKind is BinaryOperatorKind.NotEquals or BinaryOperatorKind.GreaterThan
                && (choice.WhenFalse?.Contains(use) == true || (DeadBranches.Leaves(choice.WhenTrue) && choice.Syntax.Span.End <= use.Syntax.SpanStart)));
    }

    /// <summary>Floating-point sums depend on the order of the summands, and so does any fold other than an exact sum.</summary>
    private static bool IsFoldedInOrder(IInvocationOperation call) => call.TargetMethod.Name switch
    {
        "Sum" or "Average" => OrderedLoop.IsInexact(call.TargetMethod.Parameters.Last().Type.Parts().LastOrDefault()),
        "Aggregate" when (call.Given("Func") as IDelegateCreationOperation)?.Target.Symbol() is { Name: "Max" or "Min" or "Add" } => false,
        "Aggregate" => LambdaOf(call) is not { Symbol.Parameters: { IsEmpty: false } parameters } fold || !fold.Returns().All(exit => OrderedLoop.Accumulates(exit.ReturnedValue, parameters[0])),
        "AggregateBy" => call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == "func")?.Value is IDelegateCreationOperation { Target: IAnonymousFunctionOperation step }
            && OrderedLoop.IsInexact(step.Symbol.ReturnType) && step.Descendants().Any(part => part.Symbol().IsSame(step.Symbol.Parameters[1]))
            && !step.Returns().All(exit => OrderedLoop.Accumulates(exit.ReturnedValue, step.Symbol.Parameters[0])),
        _ => LambdaOf(call) is { Symbol.Parameters: { Length: 2 } parameters } && call.TargetMethod.Name is "Select" or "Where" && parameters[1].Type.SpecialType == SpecialType.System_Int32,
    };

    /// <summary>A value that shows the order, unless nobody looks at it but a test for null, an exception or a reply delegate.</summary>
    private ShownOrder? Kept(IOperation value, bool isSearch = false)
    {
        IOperation whole = value.User()?.Parent is IObjectOrCollectionInitializerOperation { Parent: { } made } ? made
            : value.Ancestors().TakeWhile(outer => outer is IInterpolationOperation or IInterpolatedStringOperation or IBinaryOperation).LastOrDefault() ?? value;
        IEnumerable<IOperation> uses = whole.User() is IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } ? aliases.Variables.UsesOf(local.Symbol, value).Skip(1) : [value];
        return uses.All(use => use.IsTestedForNull() || engine.Types.IsInReply(use) || use.Ancestors().Any(outer => outer.Kind == OperationKind.Throw)) ? null : ShownOrder.At(value, isSearch);
    }

    /// <summary>A counting loop over a copy is a foreach by other means.</summary>
    private ShownOrder? OfElement(IOperation element) =>
        element.Ancestors().OfType<IForLoopOperation>().FirstOrDefault(loop => element.Descendants().Any(index => index is ILocalReferenceOperation local && loop.Locals.Any(local.Local.IsSame))) is { } each
            ? new OrderedLoop(engine, this, each).Find()
            : IsAlone(element.ChildOperations.First()) ? null : Kept(element);

    private ShownOrder? OfPattern(IPatternOperation pattern) =>
        pattern is IListPatternOperation { Patterns.Length: > 1 } && pattern.Descendants().Any(part => part is IDeclarationPatternOperation) ? ShownOrder.At(pattern)
        : ((pattern as IRecursivePatternOperation)?.DeclaredSymbol ?? (pattern as IDeclarationPatternOperation)?.DeclaredSymbol) is { } local ? OfVariable(local, pattern)
        : null;

    /// <summary>What a lambda makes for each item of another sequence.</summary>
    private ShownOrder? OfSelected(IOperation items, IInvocationOperation? query) => query?.TargetMethod.Name switch
    {
        "SelectMany" => Follow(query, query.Type),
        "ToDictionary" when query.User() is IReturnOperation or IAssignmentOperation { Target: IMemberReferenceOperation } && SequenceTypes.KeepsOrderOfArrival(items.Type) => ShownOrder.At(items),
        _ => null,
    };

    private ShownOrder? OfOwnMethod(IInvocationOperation call) => call.TargetMethod.Name switch
    {
        "ToArray" or "AsReadOnly" or "FindAll" or "ConvertAll" => Follow(call, call.Type),
        "CopyTo" when call.Arguments.FirstOrDefault()?.Value is ILocalReferenceOperation copy => OfVariable(copy.Local, call),
        _ when OrderedLoop.Draining(call) is { } each => new OrderedLoop(engine, this, each).Find(),
        "GetEnumerator" => ShownOrder.At(call, isInResult: call.User() is IReturnOperation),
        "CopyTo" or "GetAt" or "GetRange" or "IndexOf" or "FindIndex" or "Dequeue" or "TryDequeue" or "Peek" or "TryPeek" or "Pop" or "TryPop" or "TryTake" => ShownOrder.At(call),
        "Slice" when !Mutability.IsWindow(call.Type) => ShownOrder.At(call),
        "Find" or "FindLast" => Kept(call, isSearch: true),
        "ForEach" or "RemoveWhere" when OrderedLoop.OfDelegate(engine, this, call) is { } shown => shown,
        "ForEach" when call.Given("Action") is IDelegateCreationOperation { Target: IMethodReferenceOperation add } && Mutators.Stores(add.Method) && SequenceTypes.KeepsOrderOfArrival(add.Instance?.Type) =>
            OfAppended(add),
        _ when call.TargetMethod.ContainingType.OriginalDefinition.ExtensionParameter is { } receiver => OfHelper(call, receiver),
        _ => null,
    };

    private ShownOrder? OfCall(IInvocationOperation call, IParameterSymbol parameter, ITypeSymbol? type) => call.TargetMethod.Name switch
    {
        _ when call.TargetMethod is { IsStatic: true, ContainingType.Name: "Enumerable" or "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack" or "ImmutableArrayExtensions" } =>
            IsLookedUp(call, parameter) ? null : OfQuery(call),
        "AsSpan" or "AsMemory" => Follow(call, call.Type),
        "EnqueueRange" => OfEnqueued(call),
        "Invoke" when SequenceTypes.KeepsOrderOfArrival(type) => ShownOrder.At(call) with { Advice = NotFollowed },
        "Join" or "Concat" or "AppendJoin" or "Serialize" or "SerializeToUtf8Bytes" or "IndexOf" => Kept(call),
        "AddRange" or "InsertRange" => SequenceTypes.KeepsOrderOfArrival(call.Subject()!.Type) && (call.Instance is not null || parameter.Ordinal > 0) ? OfAppended(call, call.Instance is null ? call.Subject() : null) : null,
        "UnionWith" when call.Instance is ILocalReferenceOperation set && !SequenceTypes.IsSorted(set.Type) => OfVariable(set.Local, call),
        "With" or "Complete" when SequenceTypes.IsSentSorted(type) => null,
        "With" or "Complete" or "Add" or "TryAdd" or "Enqueue" or "Push" => SequenceTypes.KeepsOrderOfArrival(type) ? ShownOrder.At(call) : null,
        _ => null,
    };

    private ShownOrder? OfQuery(IInvocationOperation call) => call.TargetMethod.Name switch
    {
        "First" or "FirstOrDefault" or "Last" or "LastOrDefault" =>
            IsAlone(call.Subject()) || IsAlikeInItsGroup(call) || Ties.IsSoughtById(call) ? null : Kept(call, isSearch: call.Given("Func") is not null || call.Subject()?.Unconverted().Symbol()?.Name == "Where"),
        "Skip" or "Take" when call.User() is IInvocationOperation { TargetMethod.Name: "Any" or "Count", Arguments.Length: 1 } => null,
        "DistinctBy" when Ties.AreDroppedBy(call) => Kept(call, isSearch: true),
        "MinBy" or "MaxBy" => Ties.AreLeftBy(call, engine) ? Kept(call, isSearch: true) : null,
        _ when Ties.AreLeftBy(call, engine) => Follow(call, call.Type) is { } ranked ? ranked with { IsSearch = true } : null,
        var name when ByPosition.Contains(name) || IsFoldedInOrder(call) => Kept(call),
        _ when OrderedLoop.OfDelegate(engine, this, call) is { } shown => shown,
        "GroupBy" or "ToLookup" => OfGrouping(call),
        var name => OfGroups(call) ?? (StillUnordered.Contains(name) ? Follow(call, call.Type) : null),
    };

    private static bool IsGroup(ITypeSymbol? type) => type?.Name == "IGrouping";

    private static IEnumerable<ISymbol> MembersOf(IOperation? key) => key?.Unconverted() switch
    {
        IAnonymousObjectCreationOperation several => several.Initializers.OfType<IAssignmentOperation>().SelectMany(part => MembersOf(part.Value)),
        ITupleOperation several => several.Elements.SelectMany(MembersOf),
        IMemberReferenceOperation one => [one.Member],
        _ => [],
    };

    /// <summary>The body has kept only the groups of one item.</summary>
    private static bool HasOnlySingles(IOperation group) => group.Root().Descendants().OfType<IBinaryOperation>().Any(test =>
        test is { OperatorKind: BinaryOperatorKind.Equals, RightOperand.ConstantValue.Value: 1, Parent: IReturnOperation, LeftOperand: IInvocationOperation { TargetMethod.Name: "Count", Arguments.Length: 1 } size }
        && size.Subject()!.Unconverted().Type.IsSame(group.Type) && test.Function()?.Parent?.User().Symbol()?.Name == "Where");

    /// <summary><c>GroupBy(order => order.Buyer).Select(same => same.First().Buyer)</c>.</summary>
    private bool IsAlikeInItsGroup(IInvocationOperation pick) =>
        pick.Subject()?.Unconverted() is { } group && IsGroup(group.Type) && (HasOnlySingles(group) || (pick.User() is IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local }
            ? aliases.Variables.UsesOf(local.Symbol, pick).Skip(1).All(LeadsToKey)
            : LeadsToKey(pick)));

    private bool LeadsToKey(IOperation item) => item.User() is IMemberReferenceOperation part && (_groupedBy.Any(part.Member.IsSame) || LeadsToKey(part));

    /// <summary>Neither the groups have an order, nor the items of each. Those that are grouped by themselves are all the same.</summary>
    private ShownOrder? OfGrouping(IInvocationOperation call)
    {
        (IOperation? key, ISymbol[] outer) = (Ties.SelectedBy(call), _groupedBy);
        _groupedBy = [.. MembersOf(key)];
        ShownOrder? shown = ShownOrder.Worst([OfGroups(call) ?? Follow(call, call.Type), key is IParameterReferenceOperation && call.Arguments.Length == 2 ? null : InsideGroups(call)]);
        _groupedBy = outer;
        return shown;
    }

    /// <summary>To sort groups, or to pick one, leaves the items of each as they came.</summary>
    private ShownOrder? InsideGroups(IOperation groups) => groups.User() switch
    {
        IInvocationOperation { TargetMethod.ContainingType.Name: "Enumerable" } query when query.Subject()!.Contains(groups) => OfGroups(query)
            ?? (IsGroup(query.Type) ? Follow(query, query.Type) : IsGroup(query.Type!.Parts().FirstOrDefault()) ? InsideGroups(query) : null),
        IPropertyReferenceOperation { Property: { IsIndexer: true, ContainingType.Name: "ILookup" } } group => Follow(group, group.Type),
        IForEachLoopOperation { LoopControlVariable: IVariableDeclaratorOperation { Symbol: var group } } loop when IsGroup(group.Type) => OfVariable(group, loop.Body),
        ITranslatedQueryOperation query => InsideGroups(query),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } =>
            ShownOrder.Worst(aliases.Variables.UsesOf(local.Symbol, groups).Where(use => use is ILocalReferenceOperation && !local.Contains(use) && !engine.Types.IsInReply(use)).Select(InsideGroups)),
        _ => null,
    };

    /// <summary>The items of a group are in the order of the sequence that was grouped.</summary>
    private ShownOrder? OfGroups(IInvocationOperation call) => ShownOrder.Worst(
        from argument in call.Arguments
        from given in ((argument.Value as IDelegateCreationOperation)?.Target as IAnonymousFunctionOperation)?.Symbol.Parameters ?? []
        where IsGroup(given.Type)
        select OfVariable(given, call));

    private ShownOrder? OfHelper(IOperation call, IParameterSymbol parameter)
    {
        var helper = (IMethodSymbol)((call.Symbol() as IPropertySymbol)?.GetMethod ?? call.Symbol()!).Definition();
        if (helper.IsExtensionMethod && SymbolNames.IsSchedule(helper.Parameters[0].Type))
        {
            return SequenceTypes.KeepsOrderOfArrival(parameter.Type) ? ShownOrder.At(call) : null;
        }

        Tables.Enter(call);
        if (engine.Catalogue.Find(helper) is not null)
        {
            return null;
        }

        IOperation? body = engine.BodyOf(helper).LastOrDefault();
        IParameterSymbol items = parameter.ContainingSymbol is ITypeSymbol ? parameter : helper.Parameters[parameter.Ordinal];
        if (SequenceTypes.KeepsOrderOfArrival(parameter.Type) && body is null && engine.Reads(helper)
            && (helper.IsAbstract || helper.MethodKind == MethodKind.DelegateInvoke))
        {
            return ShownOrder.At(call) with { Advice = NotFollowed };
        }

        ShownOrder? inside = body is not null ? OfVariable(items, body) : OrderFacts.TryGiven(helper, items, engine, out ShownOrder? said) ? said : null;
        return Leaving(inside, call)
            ?? (call is IInvocationOperation each && (body is null ? OrderFacts.CallsBackForEach(helper, items, engine) : CallsBackForEach(body, items)) ? OrderedLoop.OfDelegate(engine, this, each) : null);
    }

    /// <summary>A <c>ForEach</c> of the user's own: it runs a delegate that it is given for each item.</summary>
    public static bool CallsBackForEach(IOperation body, IParameterSymbol items) =>
        !body.Descendants().Any(use => use.Symbol().IsSame(items) && (IsSorted(use) || use.Assignment() is not null))
        && body.Descendants().OfType<IForEachLoopOperation>().Any(loop => loop.Collection.Unconverted().Symbol().IsSame(items)
            && loop.Body.DescendantsAndSelf().Any(step => step is IInvocationOperation { TargetMethod.MethodKind: MethodKind.DelegateInvoke, Instance: IParameterReferenceOperation, Parent: IExpressionStatementOperation }));

    private ShownOrder? OfCreation(IObjectCreationOperation creation, IParameterSymbol parameter, ITypeSymbol? type)
    {
        if (SequenceTypes.IsCollection(creation.Type))
        {
            return SequenceTypes.IsSorted(creation.Type) ? null : Follow(creation, creation.Type);
        }

        if (creation.Root().Descendants().Any(member => member.Symbol()?.Name == parameter.Name && member.Symbol()!.ContainingType.IsSame(creation.Type) && IsSorted(member)))
        {
            return null;
        }

        return creation.Constructor is { } written && (!engine.BodyOf(written).IsEmpty || OrderFacts.TryGiven(written, parameter, engine, out _)) ? OfHelper(creation, parameter)
            : SequenceTypes.KeepsOrderOfArrival(type) ? Kept(creation) : null;
    }

    /// <summary>A variable that holds the items, in a list perhaps: each of its uses counts until it is sorted.</summary>
    public ShownOrder? OfVariable(ISymbol variable, IOperation within)
    {
        if (!Enters(variable))
        {
            return null;
        }

        IOperation[] uses = [.. aliases.Variables.UsesOf(variable, within).Where(use => use.Symbol() is not null && !engine.Types.IsInReply(use))];
        IOperation[] sorts = [.. uses.Where(use => IsSorted(use) || IsReplacedBySorted(use))];
        IOperation? skipped = sorts.Length == 1 ? BranchAround(sorts[0], within) : null;
        return ShownOrder.Worst(uses.Where(use => sorts.Length == 0 || use.Syntax.SpanStart < sorts[0].Syntax.SpanStart || skipped?.Contains(use) == false).Select(use => Follow(use, use.Type)));
    }

    /// <summary>The <c>if</c> by which a sort can be left out, for another reason than that the list has no second item, after that was filled.</summary>
    private static IOperation? BranchAround(IOperation sorted, IOperation filling) => sorted.Ancestors().OfType<IConditionalOperation>().FirstOrDefault(choice =>
        choice.WhenFalse is null && !choice.Contains(filling)
        && (AsksForMany(choice.Condition) || !choice.Condition.Descendants().Any(part => part.Symbol().IsSame(sorted.Symbol()) || part.Symbol()?.Name is "Count" or "Length")));

    private static bool AsksForMany(IOperation test) =>
        test is IBinaryOperation { OperatorKind: BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual, RightOperand: var least } size
        && (!least.ConstantValue.HasValue || (least.ConstantValue.Value is int number && number > (size.OperatorKind == BinaryOperatorKind.GreaterThan ? 1 : 2)));

    private static bool IsReplacedBySorted(IOperation variable) =>
        variable.Assignment() is ISimpleAssignmentOperation assignment && assignment.Value.DescendantsAndSelf().Any(part => part.Type?.Name == "IOrderedEnumerable" || SequenceTypes.IsSorted(part.Type));
}
