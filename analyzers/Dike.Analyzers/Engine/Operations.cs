using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Engine;

/// <summary>Questions about operations that all parts of the engine ask.</summary>
internal static class Operations
{
    /// <summary>The value behind conversions that run no code.</summary>
    public static IOperation Unconverted(this IOperation value) => value is IConversionOperation { OperatorMethod: null } conversion ? conversion.Operand.Unconverted() : value;

    /// <summary>What takes the value, beyond conversions and the wrapper of an argument.</summary>
    public static IOperation? User(this IOperation value) => value.Parent is IConversionOperation or IArgumentOperation ? value.Parent.User() : value.Parent;

    public static IEnumerable<IOperation> Ancestors(this IOperation operation)
    {
        for (IOperation? outer = operation.Parent; outer is not null; outer = outer.Parent)
        {
            yield return outer;
        }
    }

    /// <summary>The body of the whole member that an operation stands in.</summary>
    public static IOperation Root(this IOperation operation)
    {
        while (operation.Parent is { } outer)
        {
            operation = outer;
        }

        return operation;
    }

    /// <summary>The lambda or local function that an operation stands in; null in the member itself.</summary>
    public static IOperation? Function(this IOperation operation) => operation.Ancestors().FirstOrDefault(outer => outer is IAnonymousFunctionOperation or ILocalFunctionOperation);

    /// <summary>The returns and yields of a body, lambda or local function, without those of functions inside it.</summary>
    public static IEnumerable<IReturnOperation> Returns(this IOperation body) =>
        body.Descendants().OfType<IReturnOperation>().Where(exit => (exit.Function() ?? body) == body);

    public static bool Contains(this IOperation outer, IOperation inner) => outer.Syntax.Span.Contains(inner.Syntax.Span);

    public static bool Declares(this IOperation scope, ISymbol variable) =>
        variable.Locations.FirstOrDefault() is { } location && location.SourceTree == scope.Syntax.SyntaxTree && scope.Syntax.Span.Contains(location.SourceSpan);

    public static bool IsThis(this IOperation? value) => value is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance };

    public static bool IsNull(this IOperation value) => value.Unconverted().ConstantValue is { HasValue: true, Value: null };

    public static bool IsTestedForNull(this IOperation use) => use.User() switch
    {
        IBinaryOperation test => test.RightOperand.IsNull(),
        IIsPatternOperation test => ((test.Pattern as INegatedPatternOperation)?.Pattern ?? test.Pattern) is IConstantPatternOperation constant && constant.Value.IsNull(),
        _ => false,
    };

    /// <summary>What an operation names or calls.</summary>
    public static ISymbol? Symbol(this IOperation? operation) => operation?.Kind switch
    {
        OperationKind.LocalReference => ((ILocalReferenceOperation)operation).Local,
        OperationKind.ParameterReference => ((IParameterReferenceOperation)operation).Parameter,
        OperationKind.FieldReference or OperationKind.PropertyReference or OperationKind.MethodReference or OperationKind.EventReference => ((IMemberReferenceOperation)operation).Member,
        OperationKind.Invocation => ((IInvocationOperation)operation).TargetMethod,
        OperationKind.ObjectCreation => ((IObjectCreationOperation)operation).Constructor,
        _ => null,
    };

    /// <summary>The same for a message: an item goes by the name of its collection.</summary>
    public static ISymbol? Name(this IOperation? place) => place is not null && place.Symbol() is null or IPropertySymbol { IsIndexer: true } ? place.ChildOperations.FirstOrDefault().Name() : place.Symbol();

    /// <summary>What stands before the <c>?.</c> that this is the receiver behind.</summary>
    public static IOperation? Accessed(this IConditionalAccessInstanceOperation receiver) =>
        receiver.Ancestors().OfType<IConditionalAccessOperation>().FirstOrDefault(access => access.Operation.Syntax.Span.End == receiver.Syntax.Span.End)?.Operation;

    public static IOperation? Receiver(this IOperation? use) => (use as IMemberReferenceOperation)?.Instance ?? (use as IInvocationOperation)?.Instance;

    /// <summary>The receiver, or what stands in its place for an extension or a static method.</summary>
    public static IOperation? Subject(this IOperation use) => use.Receiver() ?? use.Arguments().FirstOrDefault()?.Value;

    public static ImmutableArray<IArgumentOperation> Arguments(this IOperation? use) => use switch
    {
        IInvocationOperation call => call.Arguments,
        IObjectCreationOperation creation => creation.Arguments,
        IPropertyReferenceOperation indexer => indexer.Arguments,
        _ => [],
    };

    /// <summary>The argument, other than null, for a parameter of a type with one of these names.</summary>
    public static IOperation? Given(this IOperation? use, params string[] types) =>
        use.Arguments().FirstOrDefault(argument => types.Contains(argument.Parameter?.Type.Name) && !argument.Value.IsNull())?.Value;

    /// <summary>The assignment, increment or <c>out</c> argument that gives the target a new value; null if it is only read.</summary>
    public static IOperation? Assignment(this IOperation target) => target.Parent switch
    {
        IAssignmentOperation assignment when assignment.Target == target => assignment,
        IEventAssignmentOperation assignment when assignment.EventReference == target => assignment,
        IIncrementOrDecrementOperation or IArgumentOperation { Parameter.RefKind: RefKind.Out } => target.Parent,
        ITupleOperation tuple => tuple.Assignment(),
        _ => null,
    };

    /// <summary>Whether the value that the target had is not looked at.</summary>
    public static bool IsOverwritten(this IOperation target) => target.Assignment() is ISimpleAssignmentOperation or IDeconstructionAssignmentOperation or IArgumentOperation;
}
