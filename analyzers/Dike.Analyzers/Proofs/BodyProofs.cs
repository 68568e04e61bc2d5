using Dike.Analyzers.Engine;
using Dike.Analyzers.Faults;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Proofs;

/// <summary>The proofs of all bodies for one state, each made once, and what is a flaw in any body. Used by one thread.</summary>
/// <param name="engine">The engine.</param>
/// <param name="state">The state.</param>
/// <param name="isSetUp">Whether the bodies make or restore a machine: they may touch everything, for no undo passes over them.</param>
internal sealed class BodyProofs(DeterminismEngine engine, StateGraph state, bool isSetUp)
{
    /// <summary>How many operations may be walked inside each other, over all calls: the walk uses the stack.</summary>
    public const int MostDepth = 200;

    private readonly Dictionary<ISymbol, BodyProof?> _proofs = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _assumedIdle = new(SymbolEqualityComparer.Default);

    public DeterminismEngine Engine => engine;

    public StateGraph State => state;

    public ForeignCode Foreign { get; } = new(state);

    public int Depth { get; set; }

    /// <summary>Whether all that a member does can be read here.</summary>
    public static bool HasBody(ISymbol member, Compilation compilation) => member.IsOf(compilation) && !member.IsNestedFunction() && !GeneratedMembers.IsSchedule(member)
        && member.Definition() is not (IMethodSymbol { IsExtern: true } or IMethodSymbol { IsPartialDefinition: true } or IPropertySymbol { IsPartialDefinition: true });

    public bool HasBody(ISymbol member) => HasBody(member, engine.Compilation);

    public BodyProof Of(ISymbol member)
    {
        member = member.Definition();
        if (_proofs.TryGetValue(member, out BodyProof? known))
        {
            _assumedIdle.UnionWith(known is null ? [member] : []);
            return known ?? BodyProof.Idle;
        }

        _proofs.Add(member, null);
        BodyProof proof = new OwnershipWalk(this, member).Run();
        return _proofs[member] = proof is { Flaw: null, Stored.Parameters: not 0 } && _assumedIdle.Contains(member) ? proof with { Flaw = new Flaw(null, Flaws.Borrowed) } : proof;
    }

    /// <summary>What a constructor runs before its body.</summary>
    public IEnumerable<IOperation> InitializersOf(ISymbol member) => member is IMethodSymbol { MethodKind: MethodKind.Constructor } constructor && !ConstructorSteps.IsCopyConstructor(constructor)
        && !member.DeclaringSyntaxReferences.Any(one => one.GetSyntax() is ConstructorDeclarationSyntax { Initializer: { } next } && next.IsKind(SyntaxKind.ThisConstructorInitializer))
        ? member.ContainingType.GetMembers().Where(own => own is { IsStatic: false } and (IFieldSymbol or IPropertySymbol)).SelectMany(own => engine.BodyOf(own))
        : [];

    /// <summary>Why an operation by itself may spoil the state, or may do something else when it runs again on an import; null if it cannot.</summary>
    public string? FlawOf(IOperation operation)
    {
        ISymbol? used = operation.Symbol() ?? OperatorOf(operation);
        return operation switch
        {
            { Type: IPointerTypeSymbol or IFunctionPointerTypeSymbol or IDynamicTypeSymbol } or IBranchOperation { BranchKind: BranchKind.GoTo } or IInvalidOperation => Flaws.Unseen,
            _ when !isSetUp && state.IsOpaque(operation.Type) => Flaws.Opaque,
            ITypeParameterObjectCreationOperation when state.WatchesAny => Flaws.Unwritable,
            ICollectionExpressionOperation { Type: { } made } when state.IsWatched(made) && !Foreign.HasRightDefault(made) => Flaws.Unwritable,
            _ when !operation.IsThis() && state.HoldsHeir(operation.Type) => Flaws.Unwritable,
            _ when !isSetUp && Foreign.ComparesByChance(operation) => Flaws.Identity,

            // Where the items of a tuple are converted, no operation shows the operators.
            _ when IsTupleWithOperators(operation.Type) => Flaws.Unseen,
            _ when used is null or ILocalSymbol or IParameterSymbol || used.IsNestedFunction() || GeneratedMembers.IsSchedule(used) => null,
            _ when FlawOfTouching(used) is { } why => why,
            _ when used is IFieldSymbol && SymbolNames.HasAttribute(used, "System.Runtime.InteropServices.FieldOffsetAttribute") => Flaws.Unseen,
            _ when used is IMethodSymbol { MethodKind: MethodKind.Constructor, IsImplicitlyDeclared: true } copy && ConstructorSteps.IsCopyConstructor(copy) && state.IsUnique(copy.ContainingType) => Flaws.Borrowed,
            _ when used is IMethodSymbol method && engine.Types.IsReplyCode(method) => Flaws.Unseen,
            _ when used.IsStatic && used.IsStored() && !used.IsFixed() && (state.IsUnique(operation.Type) || state.HoldsWatched(operation.Type)) => Flaws.Static,
            _ when HasBody(used) || used.ContainingType.IsAnonymousType => null,
            IMethodReferenceOperation { Method: var method } when ForeignCode.Stores(method) && method.Parameters.Any(one => state.IsUnique(one.Type)) => Flaws.Borrowed,
            _ => Foreign.Flaw(used, operation),
        };
    }

    /// <summary>The same for a member, however it is reached.</summary>
    public string? FlawOfTouching(ISymbol member) => isSetUp ? null
        : state.IsLeftOut((member as IMethodSymbol)?.AssociatedSymbol ?? member) ? Flaws.Transient
        : !member.IsStatic && state.IsOpaque(member.ContainingType) ? Flaws.Opaque
        : null;

    private static bool IsTupleWithOperators(ITypeSymbol? type, bool isInTuple = false) => type is not null
        && ((isInTuple && !type.IsOfFramework() && type.Levels().Any(level => level.GetMembers().Any(member => member is IMethodSymbol { MethodKind: MethodKind.Conversion })))
            || type.Parts().Any(part => IsTupleWithOperators(part, isInTuple || type.IsTupleType)));

    private static IMethodSymbol? OperatorOf(IOperation operation) => operation switch
    {
        IConversionOperation conversion => conversion.OperatorMethod,
        ICoalesceOperation either => either.ValueConversion.MethodSymbol,
        IBinaryOperation binary => binary.OperatorMethod,
        IUnaryOperation unary => unary.OperatorMethod,
        ICompoundAssignmentOperation compound => compound.OperatorMethod,
        IIncrementOrDecrementOperation increment => increment.OperatorMethod,
        _ => null,
    };
}
