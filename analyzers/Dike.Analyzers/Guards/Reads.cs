using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Faults;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Guards;

/// <summary>
/// The code of one command that writes nothing but variables and objects that it is just making. It is a list of what is allowed: whatever is not named here may write.
/// One thing is taken on trust, as each lookup of a query does: that <c>Equals</c>, <c>GetHashCode</c> and comparers which a collection or a record calls change nothing.
/// </summary>
internal sealed class Reads(IMethodSymbol command, BodyLocator bodies, CancellationToken cancellation)
{
    /// <summary>Each is bound once more than the compiler does, so a guard that takes more has its rejections undone instead.</summary>
    internal const int MostHelpers = 8;

    /// <summary>They run no code but that of their children.</summary>
    private static readonly ImmutableHashSet<OperationKind> Plain =
    [
        OperationKind.Block, OperationKind.ExpressionStatement, OperationKind.Empty, OperationKind.Return, OperationKind.Branch, OperationKind.Conditional,
        OperationKind.Switch, OperationKind.SwitchCase, OperationKind.CaseClause, OperationKind.SwitchExpression, OperationKind.SwitchExpressionArm,
        OperationKind.VariableDeclarationGroup, OperationKind.VariableDeclaration, OperationKind.VariableDeclarator, OperationKind.VariableInitializer, OperationKind.DeclarationExpression,
        OperationKind.ConstructorBody, OperationKind.FieldInitializer, OperationKind.PropertyInitializer, OperationKind.ObjectOrCollectionInitializer,
        OperationKind.LocalReference, OperationKind.ParameterReference, OperationKind.FieldReference, OperationKind.InstanceReference, OperationKind.ArrayElementReference,
        OperationKind.ConditionalAccess, OperationKind.ConditionalAccessInstance, OperationKind.DefaultValue, OperationKind.Discard, OperationKind.Tuple, OperationKind.Range,
        OperationKind.ArrayCreation, OperationKind.ArrayInitializer, OperationKind.DelegateCreation, OperationKind.MethodReference, OperationKind.IsType, OperationKind.IsPattern,
        OperationKind.ConstantPattern, OperationKind.RelationalPattern, OperationKind.DeclarationPattern, OperationKind.TypePattern, OperationKind.DiscardPattern,
        OperationKind.NegatedPattern, OperationKind.BinaryPattern, OperationKind.PropertySubpattern,
        OperationKind.InterpolatedString, OperationKind.InterpolatedStringText, OperationKind.InterpolatedStringAddition, OperationKind.InterpolatedStringHandlerCreation,
        OperationKind.InterpolatedStringAppendLiteral, OperationKind.InterpolatedStringAppendFormatted, OperationKind.InterpolatedStringHandlerArgumentPlaceholder,
    ];

    private readonly FrameworkReads _framework = new(command);
    private readonly HashSet<ISymbol> _bound = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<ISymbol, bool> _helpers = new(SymbolEqualityComparer.Default);

    public static IBlockOperation? BodyOf(ImmutableArray<IOperation> member) => member.FirstOrDefault() switch
    {
        IMethodBodyOperation method => method.BlockBody ?? method.ExpressionBody,
        ILocalFunctionOperation function => function.Body,
        var other => other as IBlockOperation,
    };

    /// <summary>Functions count where they are called. So does nothing in a <c>throw</c>: no <c>try</c> is allowed, so the command is undone.</summary>
    public bool OnlyReads(IOperation code) => OnlyReads(code, except: null);

    /// <summary>The same without one part of it.</summary>
    public bool OnlyReads(IOperation code, IOperation? except)
    {
        var open = new Stack<IOperation>([code]);
        while (open.Count > 0)
        {
            IOperation next = open.Pop();
            if (next == except || next is IThrowOperation or IAnonymousFunctionOperation or ILocalFunctionOperation || next.ConstantValue.HasValue)
            {
                continue;
            }

            if (next.Type?.TypeKind is TypeKind.Dynamic or TypeKind.Error || !(Plain.Contains(next.Kind) || IsAllowed(next)))
            {
                return false;
            }

            next.ChildOperations.ToList().ForEach(open.Push);
        }

        return true;
    }

    /// <summary>Whether it is <c>TryAdd</c>, <c>Remove</c> or the like, with operands that only read.</summary>
    public bool WritesOnlyIfTrue(IInvocationOperation call) => _framework.WritesOnlyIfTrue(call) && call.ChildOperations.All(OnlyReads);

    /// <summary>The body that a call runs; null if that is not certain.</summary>
    public IBlockOperation? Follow(IMethodSymbol method, IOperation use) =>
        method.IsAsync || MayBindAnew(method, use) || !MayBind(method.Definition()) ? null : BodyOf(bodies.OperationsOf(method.Definition(), cancellation));

    /// <summary>What generators add to a partial class, as an interface to each machine, is not there yet, and may make another overload the better one.</summary>
    private static bool MayBindAnew(IMethodSymbol method, IOperation use) => use.ChildOperations
        .Where(operand => operand is not IObjectOrCollectionInitializerOperation && (operand != use.Receiver() || method.ContainingType.IsExtension))
        .SelectMany(operand => operand is IArgumentOperation { ArgumentKind: ArgumentKind.ParamArray or ArgumentKind.ParamCollection } ? operand.Descendants() : [(operand as IArgumentOperation)?.Value ?? operand])
        .Any(operand => FrameworkReads.IsPartial(operand.Unconverted().Type));

    /// <summary>
    /// A variable, which a parameter of a primary constructor may not be. An <c>out</c> parameter stands for one, because nothing else may be given for it.
    /// A parameter that leads to objects keeps those which were sent.
    /// </summary>
    private static bool IsVariable(IOperation target) => target switch
    {
        IDeclarationExpressionOperation declaration => IsVariable(declaration.Expression),
        ILocalReferenceOperation local => local.Local.RefKind == RefKind.None,
        IParameterReferenceOperation { Parameter: var parameter } => parameter.RefKind == RefKind.Out
            || parameter is { RefKind: RefKind.None, ContainingSymbol: not IMethodSymbol { MethodKind: MethodKind.Constructor } } && FrameworkReads.IsInert(parameter.Type),
        _ => target is IDiscardOperation,
    };

    /// <summary>A member of the object that an initializer or a constructor is making, which runs no code when it is set.</summary>
    private static bool IsOfNewObject(IOperation target) => target is IMemberReferenceOperation { Instance: IInstanceReferenceOperation owner } member
        && (owner.ReferenceKind == InstanceReferenceKind.ImplicitReceiver || target.Root() is IConstructorBodyOperation)
        && member.Member switch
        {
            IFieldSymbol field => field.RefKind == RefKind.None,
            IPropertySymbol property => IsPlace(property) && property.SetMethod?.Definition().DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax()
                is null or ParameterSyntax or AccessorDeclarationSyntax { Body: null, ExpressionBody: null } && !property.DeclaringSyntaxReferences.IsEmpty,
            _ => false,
        };

    /// <summary>Another generator may yet write the body of a partial one.</summary>
    private static bool IsPlace(IPropertySymbol property) => property.IsStored() && !property.CanBeOverridden() && property.OriginalDefinition is { IsExtern: false, IsPartialDefinition: false };

    /// <summary>The conversions of the items of a tuple are not in the tree.</summary>
    private static bool IsPlain(CommonConversion conversion, ITypeSymbol? from, ITypeSymbol? to) => conversion.IsIdentity
        || (!conversion.IsUserDefined && (!IsTuple(from) || (FrameworkReads.IsInert(from) && FrameworkReads.IsInert(to))));

    private static bool IsTuple(ITypeSymbol? type) => type is { IsTupleType: true } || (type is { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } && type.Parts()[0].IsTupleType);

    private static bool IsOfValues(IOperation operation, IMethodSymbol? method) => method?.IsOfFramework() != false && operation.ChildOperations.All(FrameworkReads.IsInert);

    /// <summary>Of anything else an extension does it, which is not in the tree.</summary>
    private static bool EnumeratesItself(ITypeSymbol type) => type.IsRefLikeType || type.AllInterfaces.Any(one => one.SpecialType == SpecialType.System_Collections_IEnumerable);

    /// <summary>Or as <c>var (key, value)</c> of a dictionary.</summary>
    private static bool TakesItemsAsTheyAre(CommonForEachStatementSyntax loop, SemanticModel model) =>
        model.GetForEachStatementInfo(loop) is { ElementConversion.IsIdentity: true, GetEnumeratorMethod: { } start } steps && start.IsOfFramework()
        && (loop is ForEachStatementSyntax || (steps.ElementType.Is("System.Collections.Generic.KeyValuePair`2")
            && loop is ForEachVariableStatementSyntax { Variable: DeclarationExpressionSyntax { Designation: ParenthesizedVariableDesignationSyntax { Variables.Count: 2 } pair } }
            && !pair.Variables.OfType<ParenthesizedVariableDesignationSyntax>().Any()));

    private bool IsAllowed(IOperation operation) => operation switch
    {
        IInvocationOperation call => Calls(call.TargetMethod, call),
        IObjectCreationOperation { Constructor: { } constructor } creation => Calls(constructor, creation),
        IPropertyReferenceOperation { Property: var property } => IsPlace(property) || (property.GetMethod is { } getter && Calls(getter, operation)),
        IImplicitIndexerReferenceOperation item => _framework.IsCollection(item.Instance),
        IArgumentOperation { Parameter.RefKind: RefKind.Out } argument => IsVariable(argument.Value),
        IArgumentOperation argument => argument.Parameter is { RefKind: not RefKind.Ref } || argument.Value is IInterpolatedStringHandlerCreationOperation,
        ISimpleAssignmentOperation assignment => !assignment.IsRef && (IsVariable(assignment.Target) || IsOfNewObject(assignment.Target)),
        ICompoundAssignmentOperation assignment => IsVariable(assignment.Target) && IsOfValues(assignment, assignment.OperatorMethod),
        IIncrementOrDecrementOperation step => IsVariable(step.Target) && IsOfValues(step, step.OperatorMethod),
        IConversionOperation { OperatorMethod: { } method } conversion => !IsTuple(conversion.Type) && !IsTuple(conversion.Operand.Type) && Calls(method, conversion),
        IConversionOperation conversion => IsPlain(conversion.Conversion, conversion.Operand.Type, conversion.Type),
        ICoalesceOperation coalesce => IsPlain(coalesce.ValueConversion, coalesce.Value.Type, coalesce.Type),
        IUnaryOperation unary => unary.OperatorMethod is null || Calls(unary.OperatorMethod, unary),
        IBinaryOperation { OperatorMethod: { } method } binary => binary.OperatorKind is not (BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr) && Calls(method, binary),
        IBinaryOperation binary => binary.Type?.SpecialType != SpecialType.System_String || IsOfValues(binary, null),
        IInterpolationOperation hole => FrameworkReads.IsInert(hole.Expression),
        IRecursivePatternOperation pattern => pattern.DeconstructSymbol is null && pattern.DeconstructionSubpatterns.IsEmpty,
        ICollectionExpressionOperation items => FrameworkReads.IsFilledByFramework(items),
        ISpreadOperation spread => spread.ElementConversion.IsIdentity && _framework.IsCollection(spread.Operand) && EnumeratesItself(spread.Operand.Type!),
        IForEachLoopOperation loop => _framework.IsCollection(loop.Collection) && TakesItemsAsTheyAre((CommonForEachStatementSyntax)loop.Syntax, loop.SemanticModel!),
        _ => operation is IForLoopOperation or IWhileLoopOperation,
    };

    private bool Calls(IMethodSymbol method, IOperation use)
    {
        if (LoggerCalls.GoesToContext(method, use, FrameworkReads.IsInert))
        {
            return true;
        }

        if (method.IsOfFramework())
        {
            return _framework.OnlyReads(method, use, lambda => !lambda.Symbol.IsAsync && OnlyReads(lambda.Body));
        }

        if (method is { IsImplicitlyDeclared: true, ContainingType.IsRecord: true, Name: WellKnownMemberNames.EqualityOperatorName or WellKnownMemberNames.InequalityOperatorName })
        {
            return true;
        }

        if (MayBindAnew(method, use))
        {
            return false;
        }

        // While it is being looked at, one that calls itself counts as writing.
        ISymbol helper = method.Definition();
        if (!_helpers.TryGetValue(helper, out bool onlyReads))
        {
            _helpers.Add(helper, false);
            _helpers[helper] = onlyReads = method.MethodKind == MethodKind.Constructor ? OnlyMakes((IMethodSymbol)helper) : Follow(method, use) is { } body && OnlyReads(body);
        }

        return onlyReads;
    }

    private bool OnlyMakes(IMethodSymbol constructor) =>
        constructor.ContainingType.BaseType is { SpecialType: SpecialType.System_Object or SpecialType.System_ValueType } && !FrameworkReads.IsPartial(constructor.ContainingType) && MayBind(constructor)
        && constructor.ContainingType.GetMembers().Where(member => member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol or IEventSymbol)).Append(constructor)
            .SelectMany(member => bodies.OperationsOf(member, cancellation)).All(OnlyReads);

    private bool MayBind(ISymbol helper) => helper.ContainingAssembly.IsSame(command.ContainingAssembly) && !helper.CanBeOverridden() && !helper.IsExtern
        && (_bound.Contains(helper) || (_bound.Count < MostHelpers && _bound.Add(helper)));
}
