using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>The forms in which a lazy sequence is enumerated once, whole, and where it stands. All other forms count as unsafe.</summary>
internal static class WholeReads
{
    /// <summary>They read their sources whole if their result is read whole.</summary>
    private static readonly HashSet<string> Operators =
    [
        "Select", "SelectMany", "Where", "Cast", "OfType", "AsEnumerable", "Index", "Chunk", "Concat", "Append", "Prepend", "DefaultIfEmpty",
        "Reverse", "Order", "OrderDescending", "OrderBy", "OrderByDescending", "ThenBy", "ThenByDescending", "Distinct", "DistinctBy", "Union",
        "UnionBy", "Except", "ExceptBy", "Intersect", "IntersectBy", "GroupBy", "CountBy", "AggregateBy",
    ];

    /// <summary>Beside <c>ToList</c> and its like.</summary>
    private static readonly HashSet<string> Readers =
    [
        ".ctor", "Sum", "Average", "Min", "MinBy", "Max", "MaxBy", "Aggregate", "Count", "LongCount", "Join", "Concat", "AppendJoin", "AddRange",
        "InsertRange", "CreateRange", "UnionWith",
    ];

    /// <summary>After other operators, <c>Count()</c> may take a shortcut that calls no delegate.</summary>
    private static readonly HashSet<string?> Counted = ["Select", "SelectMany", "Where", "OfType", "Distinct", "DistinctBy", "GroupBy"];

    public static bool IsSequence(ITypeSymbol type) => type.Name is "IEnumerable" or "IOrderedEnumerable";

    /// <summary>The parameter that takes a value, as it is declared.</summary>
    public static IParameterSymbol? ParameterOf(IOperation value) => value.Parent is IConversionOperation conversion
        ? ParameterOf(conversion)
        : (value.Parent as IArgumentOperation)?.Parameter?.OriginalDefinition;

    /// <summary>Follows a sequence through all that passes it on whole.</summary>
    public static IOperation EndOf(IOperation value)
    {
        IOperation? next = value.User() switch
        {
            ITranslatedQueryOperation or IConditionalOperation => value.User(),
            ISwitchExpressionArmOperation arm => arm.Parent,
            IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => FindOnlyUse(local),
            IInvocationOperation call when TakerOf(value) is { } taker && IsSequence(taker.ReturnType) && Operators.Contains(taker.Name) => call,
            _ => null,
        };
        return next is null ? value : EndOf(next);
    }

    /// <summary>The body of the method or local function whose result it is, or null.</summary>
    public static IOperation? ReturnerOf(IOperation end, IOperation body) =>
        end.User() is { Kind: OperationKind.Return } exit && exit.Function() is not IAnonymousFunctionOperation ? exit.Function() ?? body : null;

    /// <param name="end">What <see cref="EndOf"/> has returned.</param>
    /// <param name="isIterator">Whether that calls an iterator.</param>
    public static bool IsRead(IOperation end, bool isIterator) => end.User() switch
    {
        IForEachLoopOperation or ISpreadOperation => true,
        IDelegateCreationOperation methodGroup => IsFlattened(methodGroup),
        { Kind: OperationKind.Return } exit => exit.Function()?.Parent is { } lambda && IsFlattened(lambda),
        IInvocationOperation call when UseShape.Of(call.TargetMethod) is not null => true,
        _ => TakerOf(end) switch
        {
            { Name: "Count" or "LongCount", Parameters.Length: 1 } =>
                isIterator || Counted.Contains(((end as ITranslatedQueryOperation)?.Operation ?? end).Symbol()?.Name),
            { } taker => !IsSequence(taker.ReturnType) && (Readers.Contains(taker.Name) || taker.Name.StartsWith("To", StringComparison.Ordinal)),
            null => false,
        },
    };

    /// <summary>The method of .NET that takes the value as a sequence, or null.</summary>
    private static IMethodSymbol? TakerOf(IOperation value) =>
        ParameterOf(value) is { ContainingSymbol: IMethodSymbol method } parameter && IsSequence(parameter.Type) && method.IsOfFramework()
            ? method
            : null;

    private static bool IsFlattened(IOperation function) =>
        ParameterOf(function) is { Name: "selector" or "collectionSelector", ContainingSymbol: { Name: "SelectMany" } method }
        && method.IsOfFramework();

    /// <summary>The use of a local, if it has only one, and the next statement evaluates that exactly once.</summary>
    private static IOperation? FindOnlyUse(IVariableDeclaratorOperation local)
    {
        IOperation[] uses = [.. local.Root().Descendants().Where(use => use.Symbol().IsSame(local.Symbol))];
        if (uses.Length != 1 || local.Parent?.Parent is not { Parent: IBlockOperation block } statement)
        {
            return null;
        }

        IOperation? next = block.Operations.ElementAtOrDefault(block.Operations.IndexOf(statement) + 1);
        IOperation part = uses[0];
        while (part != next && RunsWithParent(part))
        {
            part = part.Parent!;
        }

        return part == next ? uses[0] : null;
    }

    private static bool RunsWithParent(IOperation part) => part.Parent switch
    {
        IForEachLoopOperation loop => loop.Collection == part,
        IArgumentOperation or IInvocationOperation or IObjectCreationOperation or IConversionOperation or ITranslatedQueryOperation => true,
        ISpreadOperation or ICollectionExpressionOperation or ITupleOperation or IReturnOperation => true,
        IExpressionStatementOperation or ISimpleAssignmentOperation or ICompoundAssignmentOperation => true,
        IVariableInitializerOperation or IVariableDeclaratorOperation or IVariableDeclarationOperation or IVariableDeclarationGroupOperation => true,
        _ => false,
    };
}
