using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Uses = System.Linq.ILookup<Microsoft.CodeAnalysis.ISymbol?, Microsoft.CodeAnalysis.IOperation>;

namespace Dike.Analyzers.State;

/// <summary>
/// Finds the ties that the constructor makes between the state and a transient member or a comparer, and that a restore cuts: it runs the constructor first, then fills in the state, and calls
/// <c>OnRestored</c> last. Also those that a command cuts, by giving a field another collection, and that a restore makes again.
/// </summary>
internal sealed class TransientLinks(Uses constructor, Uses restore, Lazy<Uses?> commands, MemberUses uses)
{
    private const string Replaced = "which a restore or an undo replaces by another object";
    private const string Assigned = "which a command assigns: it keeps the old one until a restore gives it the new one; make that member readonly, and clear and fill it";

    /// <summary>The sorted members of the state that the constructor gives a comparer, with what that is made of.</summary>
    private readonly (ISymbol Sorted, IOperation Comparer)[] _rankings =
    [
        .. from use in constructor.SelectMany(member => member)
           where use.Receiver().IsThis() && use.Type?.Name.Contains("Sorted") == true && use.Symbol()?.IsTransient() == false
           let made = use.Assignment() as ISimpleAssignmentOperation
           where made is not null
           from argument in made.Value.Descendants().OfType<IArgumentOperation>()
           where argument.Parameter?.Type.Name == "IComparer"
           from comparer in WithLocals(argument.Value)
           select (use.Symbol()!, comparer),
    ];

    public string? FaultOfTransient(ISymbol member)
    {
        if (restore[member].Any(use => use.Assignment() is not null || Mutability.CanChange(use.Type)) && Array.Find(_rankings, ranking => Reads(ranking.Comparer, member)).Sorted is { } sorted)
        {
            return $"'{sorted.Name}' is sorted by it, and a restore fills that before OnRestored rebuilds it; remove [Transient], or sort by the state";
        }

        // An OnRestored that uses both may tie them again.
        bool isMadeAgain = restore[member].Any(use => use.Assignment() is not null || use.Parent.Symbol()?.Name == "Clear");
        IOperation[] given =
        [
            .. constructor[member].Where(use => !isMadeAgain && use.Function() is not IAnonymousFunctionOperation).SelectMany(GivenTo)
                .Select(value => ((value.Unconverted() as IDelegateCreationOperation)?.Target as IMethodReferenceOperation)?.Instance ?? value),
        ];
        return given.SelectMany(ReplacedIn).FirstOrDefault(held => !restore.Contains(member) || !restore.Contains(held)) is { } cut ? $"the constructor gives it '{cut.Name}', {Replaced}; make it again in OnRestored"
            : given.SelectMany(AssignedIn).FirstOrDefault() is { } old && !IsAssignedByCommands(member) ? $"the constructor gives it '{old.Name}', {Assigned}"
            : null;
    }

    /// <summary>What the machine gives to a transient member or event of one of its objects goes with that object. A member that commands assign as well is a cache.</summary>
    /// <param name="member">Of a type in the state.</param>
    public string? FaultOfPart(ISymbol member)
    {
        IOperation[] inCommands = [.. commands.Value?[member] ?? []];
        IEnumerable<IOperation> given = member is IEventSymbol ? constructor[member].Concat(inCommands) : constructor[member];
        return !restore.Contains(member) && given.Any(use => IsGiven(use) && IsOfTheState(use.Receiver())) && Array.Exists(inCommands, use => use.Assignment() is null)
            && !Array.Exists(inCommands, use => use.Assignment() is not (null or IEventAssignmentOperation { Adds: true }))
                ? $"the machine {(member is IEventSymbol ? "subscribes to" : "sets")} it in an object of the state, {Replaced}; do that again in OnRestored"
                : null;

        // Nothing is lost with a default, or with a new buffer.
        static bool IsGiven(IOperation use) => use.Assignment() is IEventAssignmentOperation { Adds: true } || (use.Assignment() is ISimpleAssignmentOperation { Value: var value }
            && value.Unconverted() is not ({ ConstantValue: { HasValue: true, Value: null or 0 or 0L or false } } or IDefaultValueOperation) && !Mutability.IsChangedInPlace(use.Type!));
    }

    /// <summary>A restore replaces the entries that the constructor seeds, but not what it has put into an index of them.</summary>
    public string? FaultOfSeededIndex(ISymbol member)
    {
        bool isSeeded = constructor[member].Any(use => Fills(use) && use.Function() is null
            && use.Root().Descendants().Any(other => other is IMemberReferenceOperation && Fills(other) && IsInTheState(other)));
        bool isReset = restore[member].Any(use => use.IsOverwritten() || TransientBuffers.IsTakenFrom(use));
        bool addsTwice = restore[member].Any(use => Counts(use) || (TransientBuffers.IsAddedTo(use) && use.Parent!.Type?.Name == "Void"));
        return isSeeded && !isReset && restore[member].Any(Fills) && (addsTwice || commands.Value?[member].Any(TransientBuffers.IsTakenFrom) == true)
            ? "OnRestored adds to what the constructor has put into it; reset it first in OnRestored"
            : null;

        static bool Counts(IOperation use) => use.Assignment()?.Kind is OperationKind.Increment or OperationKind.CompoundAssignment;

        static bool Fills(IOperation use) => Counts(use) || TransientBuffers.IsAddedTo(use)
            || (use.Parent is IPropertyReferenceOperation { Property.IsIndexer: true } item && item.IsOverwritten());
    }

    /// <summary>A lambda that names a member looks at it when it is called.</summary>
    public IEnumerable<(ISymbol Sorted, string Fault)> FaultsOfComparers() =>
        from ranking in _rankings
        where ranking.Comparer.Unconverted() is IObjectCreationOperation { Type: { } type } && type.AllInterfaces.Any(role => role.Name == "IComparer")
        let held = ReplacedIn(ranking.Comparer).FirstOrDefault()
        let old = AssignedIn(ranking.Comparer).FirstOrDefault()
        where (held ?? old) is not null
        select (ranking.Sorted, held is null ? $"has a comparer that holds '{old.Name}', {Assigned}" : $"has a comparer that holds '{held.Name}', {Replaced}; use Comparer<T>.Create with a lambda that names '{held.Name}'");

    /// <summary>What is assigned to a member or to a part of it, or added to it.</summary>
    private static IEnumerable<IOperation> GivenTo(IOperation use) =>
        use.Assignment() is ISimpleAssignmentOperation made ? [made.Value]
        : use.Parent is IInvocationOperation { TargetMethod.Name: "Add" } call && call.Instance == use && Mutators.Stores(call.TargetMethod) ? call.Arguments.Select(argument => argument.Value)
        : use.Parent is IMemberReferenceOperation or IArrayElementReferenceOperation && use.Parent.ChildOperations.First() == use ? GivenTo(use.Parent)
        : [];

    private static IEnumerable<IOperation> WithLocals(IOperation value) => value.Root().Descendants().OfType<IVariableDeclaratorOperation>()
        .Where(declared => value.DescendantsAndSelf().OfType<ILocalReferenceOperation>().Any(use => use.Local.IsSame(declared.Symbol)))
        .Select(declared => declared.Initializer?.Value).OfType<IOperation>().Prepend(value);

    private bool Reads(IOperation comparer, ISymbol member) => comparer.DescendantsAndSelf().Any(part => part.Symbol() is { } named
        && (named.OriginalDefinition.IsSame(member) || (named is IMethodSymbol { IsStatic: false } method && !method.IsOfFramework() && uses.In(method)?.Contains(member) == true)));

    /// <summary>Whether code of the machine has the object from its state, or is making it for that.</summary>
    private bool IsOfTheState(IOperation? owner) => owner switch
    {
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver } =>
            owner.Ancestors().OfType<IObjectCreationOperation>().FirstOrDefault()?.User() switch
            {
                ISymbolInitializerOperation { Kind: not OperationKind.VariableInitializer } initial => uses.OwnMemberAround(initial.Value)?.IsTransient() == false,
                ISimpleAssignmentOperation { Target: IMemberReferenceOperation place } => IsInTheState(place),
                _ => false,
            },
        ILocalReferenceOperation { Local: var local } when owner.Root().Descendants().Any(use => use.Symbol().IsSame(local) && IsPutIn(use)) => true,
        _ => IsInTheState(owner),
    };

    private bool IsPutIn(IOperation value) => value.User() switch
    {
        IInvocationOperation call => Mutators.Stores(call.TargetMethod) && IsInTheState(call.Subject()),
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation place } => IsInTheState(place),
        _ => false,
    };

    private bool IsInTheState(IOperation? value) =>
        value is not null && uses.AliasesOf(value).Any(alias => alias is { Root: null, IsItself: true } && !alias.Hops.Any(hop => hop.Member?.IsTransient() == true));

    private IEnumerable<ISymbol> ReplacedIn(IOperation value) => uses.AliasesOf(value).Where(IsReplaced).Select(alias => alias.Hops[0].Member!);

    private IEnumerable<ISymbol> AssignedIn(IOperation value) =>
        uses.AliasesOf(value).Where(alias => alias is { Root: null, Hops.Length: 1, CanChange: true }).Select(alias => alias.Hops[0].Member).OfType<ISymbol>().Where(IsAssignedByCommands);

    private bool IsAssignedByCommands(ISymbol member) => commands.Value?[member.OriginalDefinition].Any(use => use.IsOverwritten()) == true;

    /// <summary>The collections of .NET that can be refilled are, but with new items.</summary>
    private static bool IsReplaced(Alias alias) => alias is { Root: null, Hops.Length: > 0 } && (alias.CanChange || alias.Hops[0].Type is ITypeParameterSymbol)
        && alias.Hops[0] is { Member: { } member, Type: var type } && !member.IsTransient()
        && (!(type is { TypeKind: TypeKind.Class, ContainingNamespace.Name: "Generic" } && type.IsOfFramework()) || alias is { Hops.Length: > 1, IsItself: true });
}
