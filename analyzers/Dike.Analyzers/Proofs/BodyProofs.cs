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
    public static bool HasBody(ISymbol member, Compilation compilation) =>
        member.IsOf(compilation) && !member.IsNestedFunction() && !SymbolNames.IsOfSchedule(member) && !WritesLog(member)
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
    /// <param name="operation">The operation.</param>
    /// <param name="named">What it names or calls.</param>
    public string? FlawOf(IOperation operation, ISymbol? named)
    {
        ITypeSymbol? type = operation.Type;
        return operation.Kind switch
        {
            OperationKind.Invalid => Flaws.Unseen,
            OperationKind.Branch when operation is IBranchOperation { BranchKind: BranchKind.GoTo } => Flaws.Unseen,
            _ when type?.TypeKind is TypeKind.Pointer or TypeKind.FunctionPointer or TypeKind.Dynamic => Flaws.Unseen,
            _ when !isSetUp && state.IsOpaque(type) => Flaws.Opaque,
            OperationKind.TypeParameterObjectCreation when state.WatchesAny => Flaws.Unwritable,
            OperationKind.CollectionExpression when state.IsWatched(type) && !Foreign.HasRightDefault(type!) => Flaws.Unwritable,
            _ when state.HoldsHeir(type) && !operation.IsThis() => Flaws.Unwritable,
            _ when !isSetUp && Foreign.ComparesByChance(operation) => Flaws.Identity,

            // Where the items of a tuple are converted, no operation shows the operators.
            _ when IsTupleWithOperators(type) => Flaws.Unseen,
            _ => (named ?? OperatorOf(operation)) is { Kind: not (SymbolKind.Local or SymbolKind.Parameter) } used ? FlawOfUsing(used, operation) : null,
        };
    }

    /// <summary>The same for a member, however it is reached.</summary>
    public string? FlawOfTouching(ISymbol member) => isSetUp ? null
        : state.IsLeftOut((member as IMethodSymbol)?.AssociatedSymbol ?? member) ? Flaws.Transient
        : !member.IsStatic && state.IsOpaque(member.ContainingType) ? Flaws.Opaque
        : null;

    private string? FlawOfUsing(ISymbol used, IOperation operation) => used switch
    {
        _ when used.IsNestedFunction() || SymbolNames.IsOfSchedule(used) || WritesLog(used) => null,
        _ when FlawOfTouching(used) is { } why => why,
        IFieldSymbol when SymbolNames.HasAttribute(used, "System.Runtime.InteropServices.FieldOffsetAttribute") => Flaws.Unseen,
        IMethodSymbol { MethodKind: MethodKind.Constructor, IsImplicitlyDeclared: true } copy when ConstructorSteps.IsCopyConstructor(copy) && state.IsUnique(copy.ContainingType) => Flaws.Borrowed,
        IMethodSymbol method when engine.Types.IsReplyCode(method) => Flaws.Unseen,
        { IsStatic: true } when used.IsStored() && !used.IsFixed() && (state.IsUnique(operation.Type) || state.HoldsWatched(operation.Type)) => Flaws.Static,
        _ when HasBody(used) || used.ContainingType.IsAnonymousType => null,
        IMethodSymbol method when operation.Kind == OperationKind.MethodReference && ForeignCode.Stores(method) && method.Parameters.Any(one => state.IsUnique(one.Type)) => Flaws.Borrowed,
        _ => Foreign.Flaw(used, operation),
    };

    private static bool WritesLog(ISymbol member) =>
        member is IMethodSymbol { MethodKind: not MethodKind.DelegateInvoke, ContainingType: not null } method && LoggerCalls.Writes(method);

    private static bool IsTupleWithOperators(ITypeSymbol? type, bool isInTuple = false) => type is not (null or { SpecialType: >= SpecialType.System_Void and <= SpecialType.System_String })
        && ((isInTuple && !type.IsOfFramework() && type.Levels().Any(level => level.GetMembers().Any(member => member is IMethodSymbol { MethodKind: MethodKind.Conversion })))
            || type.Parts().Any(part => IsTupleWithOperators(part, isInTuple || type.IsTupleType)));

    private static IMethodSymbol? OperatorOf(IOperation operation) => operation.Kind switch
    {
        OperationKind.Conversion => ((IConversionOperation)operation).OperatorMethod,
        OperationKind.Coalesce => ((ICoalesceOperation)operation).ValueConversion.MethodSymbol,
        OperationKind.Binary => ((IBinaryOperation)operation).OperatorMethod,
        OperationKind.Unary => ((IUnaryOperation)operation).OperatorMethod,
        OperationKind.CompoundAssignment => ((ICompoundAssignmentOperation)operation).OperatorMethod,
        OperationKind.Increment or OperationKind.Decrement => ((IIncrementOrDecrementOperation)operation).OperatorMethod,
        _ => null,
    };
}
