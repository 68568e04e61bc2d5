using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Uses = System.Linq.ILookup<Microsoft.CodeAnalysis.ISymbol?, Microsoft.CodeAnalysis.IOperation>;

namespace Dike.Analyzers.State;

/// <summary>Tells a transient member that is a cache or a buffer from one that carries something to a command which not every replica has.</summary>
internal sealed class TransientUses(INamedTypeSymbol machine, Uses restore, Uses commands, Uses[] eachCommand, Uses? queries, Uses? replies)
{
    private const string Rebuild = "; rebuild it in OnRestored, or remove [Transient]";

    /// <summary>Null where its commands or its restore reach too much to be looked at.</summary>
    public static TransientUses? Of(INamedTypeSymbol machine, MemberUses uses) => uses.InRestore() is { } restore && uses.InCommands() is { } commands
        ? new TransientUses(machine, restore, commands, [.. uses.InEachCommand().OfType<Uses>()], uses.InQueries(), uses.InReplies())
        : null;

    public (DiagnosticSeverity Severity, string Fault)? FaultOf(ISymbol member)
    {
        // What goes through a span or an alternate lookup ends up in the collection behind it.
        bool isLost = !restore[machine].Any(IsHandedOutOfSight) && !restore.Contains(member) && !commands[member].Any(use => Mutability.IsWindow(use.Type));
        bool isRead = commands[member].Any(IsReliedOn);
        return isLost && AddsUpHistory([.. commands[member].Where(use => !IsOldSum(use))]) ? (DiagnosticSeverity.Error, "commands add to it and read it" + Rebuild)
            : isLost && commands[member].Any(Matters) && commands[member].All(use => use.Assignment() is null || IsCounted(use)) && eachCommand.Any(one => CountsOneWay(one[member]))
                ? (DiagnosticSeverity.Error, "some commands count it up and others down" + Rebuild)
            : isLost && commands[member].Any(IsFilledByKey) && eachCommand.Any(one => one[member].Any(IsLookedUp) && !one[member].Any(MayKeepUp))
                ? (DiagnosticSeverity.Warning, "a command looks up what only others put into it" + Rebuild)
            : isLost && commands[member].Any(IsStoredInto) && eachCommand.Any(one => one[member].Any(IsTakenFrom) && !one[member].Any(use => IsStoredInto(use) || use.Assignment() is not null))
                ? (DiagnosticSeverity.Error, "a command takes out what only others put into it" + Rebuild)
            : isLost && IsTally([.. commands[member]])
                ? (DiagnosticSeverity.Error, "commands count in its entries and read them" + Rebuild)
            : isLost && Mutability.IsPlain(member.TypeOfValue()) && commands[member].Any(IsChosen) && !commands[member].Concat(queries?[member] ?? []).Any(IsSetWithOthers)
                && eachCommand.Any(one => one[member].Any(Matters) && !one[member].Any(MayRenew))
                ? (DiagnosticSeverity.Error, "a command reads what only others assign to it" + Rebuild)
            : isRead && replies is not null && replies[member].Any(IsSet)
                ? (DiagnosticSeverity.Error, "commands read what a reply delegate assigns to it, which runs on one replica alone; "
                    + "send a command from the delegate")
            : isRead && queries is not null && queries[member].Except(commands[member]).Any(IsCounted) && !queries[member].Any(use => use.IsOverwritten())
                ? (DiagnosticSeverity.Error, "commands read what a query counts in it, which runs on one replica alone; make that a command")
            : null;
    }

    /// <summary>What code of the project does with the machine is among the uses.</summary>
    private bool IsHandedOutOfSight(IOperation self) =>
        self.User().Symbol() is not IMethodSymbol { MethodKind: not MethodKind.DelegateInvoke, IsAbstract: false } taker || !taker.ContainingAssembly.IsSame(machine.ContainingAssembly)
        || self.Parent is not IArgumentOperation;

    /// <summary>The second <c>sum</c> of <c>sum = sum + n</c>.</summary>
    private static bool IsOldSum(IOperation use) => use.Parent is IBinaryOperation { OperatorKind: BinaryOperatorKind.Add, Parent: ISimpleAssignmentOperation total } && use.Syntax.IsEquivalentTo(total.Target.Syntax);

    private static bool IsNewSum(IOperation use) => use.Assignment() is ISimpleAssignmentOperation total && total.Value.ChildOperations.Any(IsOldSum);

    /// <summary>To forget it, as one does a cache, is not to set it.</summary>
    private static bool IsSet(IOperation use) => use.Assignment() is { } assignment && !(assignment is ISimpleAssignmentOperation simple && simple.Value.IsNull());

    private static bool IsCounted(IOperation use) => use.Assignment()?.Kind is OperationKind.Increment or OperationKind.Decrement or OperationKind.CompoundAssignment;

    /// <summary>Another value than a restore gives it, as far as that can be seen.</summary>
    private static bool IsChosen(IOperation use) => use.Assignment() is ISimpleAssignmentOperation { Value: var value } && value.Unconverted() is not (IDefaultValueOperation or { ConstantValue: { HasValue: true, Value: null or 0 or 0L or false } });

    /// <summary>A flag that is set together with another transient member guards a cache, and one that is set twice lasts for one command.</summary>
    private static bool IsSetWithOthers(IOperation use) => use.Assignment() is not null && use.Root().Descendants().Any(other => other != use && other is IMemberReferenceOperation { Member: var named } && named.IsTransient() && other.Assignment() is not null);

    /// <summary>Whether what is read evidently gets into the state or a result. One of two ways, or a size, may be only a hint.</summary>
    private static bool Matters(IOperation use) => !use.IsOverwritten() && use.Ancestors().FirstOrDefault(
        outer => outer is IConditionalOperation or IReturnOperation or IExpressionStatementOperation or IVariableDeclaratorOperation or IObjectCreationOperation { Type.ContainingNamespace.Name: "Generic" }) switch
    {
        IConditionalOperation { WhenFalse: null } test => test.WhenTrue.DescendantsAndSelf().Any(step => step is IReturnOperation or IThrowOperation || ChangesState(step)),
        IExpressionStatementOperation statement => ChangesState(statement.Operation),
        var other => other is IReturnOperation,
    };

    private static bool ChangesState(IOperation step) => step is IAssignmentOperation or IIncrementOrDecrementOperation or IInvocationOperation { Instance: not null }
        && step.ChildOperations.First().DescendantsAndSelf().Any(part => part.IsThis()) && !step.ChildOperations.First().DescendantsAndSelf().Any(part => part.Symbol()?.IsTransient() == true);

    /// <summary>Who assigns it, or asks first whether it is there, may be using a cache.</summary>
    private static bool MayRenew(IOperation use) => use.Assignment() is not null || use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref } || use.IsTestedForNull()
        || use.Parent.Symbol()?.Name == "HasValue" || use.User() is IIsPatternOperation { Pattern: IDeclarationPatternOperation or IRecursivePatternOperation }
        || (use.User() is ICoalesceOperation { WhenNull: var otherwise } && !otherwise.Unconverted().ConstantValue.HasValue);

    /// <summary><c>tries[key] = tries.GetValueOrDefault(key) + 1</c> in a table of which nothing is ever removed. A cache makes an entry of others, or of none.</summary>
    private static bool IsTally(IOperation[] uses) =>
        uses.Any(use => use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } entry && CountsInEntry(entry.Assignment()))
        && !uses.Any(use => use.Assignment() is not null || (use.User() is IInvocationOperation call && (!call.TargetMethod.IsOfFramework() || Mutators.TakesOut(call.TargetMethod))))
        && uses.Any(use => IsLookedUp(use) && Matters(use));

    private static bool CountsInEntry(IOperation? change) => change is ISimpleAssignmentOperation { Target: var entry, Value: IBinaryOperation { OperatorKind: BinaryOperatorKind.Add } sum }
        && sum.LeftOperand is IInvocationOperation { TargetMethod.Name: "GetValueOrDefault", Arguments.Length: > 1 } old
        && old.Arguments[0].Value.Unconverted().Symbol().IsSame(entry.Receiver().Symbol()) && old.Arguments[1].Value.Syntax.IsEquivalentTo(entry.Arguments()[0].Value.Syntax, topLevel: false);

    /// <summary>What one command counts up and down again may be a depth.</summary>
    private static bool CountsOneWay(IEnumerable<IOperation> uses) => uses.Select(use => use.Assignment()?.Kind).OfType<OperationKind>().Distinct().ToArray() is { Length: 1 } ways && ways[0] != OperationKind.CompoundAssignment;

    /// <summary>Whether something comes out of it, unlike out of <c>hits++;</c> or <c>hits = hits + 1;</c>.</summary>
    private static bool IsReliedOn(IOperation use) => !use.IsOverwritten() && use.Assignment()?.Parent is not IExpressionStatementOperation
        && !use.Ancestors().Any(outer => outer is IAssignmentOperation { Parent: IExpressionStatementOperation } copy && copy.Target.Symbol()?.IsTransient() == true);

    /// <summary>A cache is filled by whoever misses something in it; an index is not.</summary>
    private static bool IsFilledByKey(IOperation use) =>
        (use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } item && item.Instance == use && item.Assignment() is not null)
        || (use.Parent is IInvocationOperation { Arguments.Length: 2 } call && Mutators.Stores(call.TargetMethod))
        || use.User().Symbol()?.Name == "GetValueRefOrAddDefault";

    /// <summary>Who takes out of a cache, or hands it on, does not rely on what is in it.</summary>
    private static bool MayKeepUp(IOperation use) => IsFilledByKey(use) || use.Assignment() is not null
        || (use.User() is IInvocationOperation call && (!call.TargetMethod.IsOfFramework() || Mutators.TakesOut(call.TargetMethod)));

    /// <summary>Code of the project that gets the collection may fill it.</summary>
    private static bool IsStoredInto(IOperation use) => use.User() is IInvocationOperation call && (!call.TargetMethod.IsOfFramework() || Mutators.Stores(call.TargetMethod));

    /// <summary>An item of a queue or stack is work that waits, unless the same code can make a new one, as with a pool.</summary>
    private static bool IsTakenFrom(IOperation use) =>
        use.Parent is IInvocationOperation { TargetMethod: { Name: "Dequeue" or "TryDequeue" or "Pop" or "TryPop" or "TryTake" or "RemoveFirst" or "RemoveLast" } method } call && method.IsOfFramework()
        && !call.Root().Descendants().Any(made => made is IObjectCreationOperation or IArrayCreationOperation or ICollectionExpressionOperation && use.Type.Parts().Any(made.Type.IsSame));

    private static bool IsLookedUp(IOperation use) =>
        use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } || use.User().Symbol()?.Name is "TryGetValue" or "ContainsKey" or "GetValueOrDefault";

    /// <summary>What is ever assigned or emptied may be a cache or a buffer, and so may what has entries under keys.</summary>
    private static bool AddsUpHistory(IOperation[] uses) =>
        uses.Any(IsAddedTo)
        && uses.Any(use => !IsAddedTo(use) || use.Parent!.Parent is not IExpressionStatementOperation)
        && !uses.Any(use => (use.IsOverwritten() && !IsNewSum(use)) || use.Assignment()?.Kind is OperationKind.Decrement or OperationKind.CoalesceAssignment || (use.Parent is IInvocationOperation call && Mutators.TakesOut(call.TargetMethod))
            || use.Parent is IPropertyReferenceOperation { Property.Name: "Length", Parent: ISimpleAssignmentOperation });

    private static bool IsAddedTo(IOperation use) =>
        use.Assignment()?.Kind is OperationKind.Increment or OperationKind.CompoundAssignment || IsNewSum(use) || (use.Parent is IInvocationOperation { Arguments.Length: 1 } call && Mutators.Stores(call.TargetMethod));
}
