using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Knows whole numbers that are never negative, overflow aside: counts, parts of dates, counters that only go up, and what has been tested. <c>$"order-{++next}"</c> is the same in every culture.</summary>
internal sealed class Signs
{
    private static readonly HashSet<string> Counts =
    [
        "Count", "LongCount", "Length", "LongLength", "Abs", "Year", "Month", "Day", "DayOfYear", "DaysInMonth", "DayNumber", "Hour", "Minute", "Second", "Millisecond", "UtcTicks", "Index", "Partition", "Version",
        "GetWeekOfYear", "GetWeeksInYear", "PopCount", "LeadingZeroCount", "TrailingZeroCount",
    ];

    private readonly DeterminismEngine _engine;
    private readonly Origins _origins;

    /// <summary>Ends the look into long sums, and into values that come from many places.</summary>
    private int _budget = 256;

    public Signs(DeterminismEngine engine) => (_engine, _origins) = (engine, new Origins(engine, IsNeverNegative));

    public static bool IsUnsigned(ITypeSymbol? type) => type?.Name is "Byte" or "UInt16" or "UInt32" or "UInt64" or "UInt128" or "Char";

    public bool IsNeverNegative(IOperation value) => --_budget > 0 && value switch
    {
        { ConstantValue: { HasValue: true, Value: var constant } } => constant is not (sbyte and < 0 or short and < 0 or int and < 0 or long and < 0 or float and < 0 or double and < 0 or decimal and < 0),
        _ when IsUnsigned(value.Type) || new SignTests(value, IsNeverNegative).RuleOutNegative(_engine) => true,
        IConversionOperation { OperatorMethod: null, Conversion.IsImplicit: true } widening => IsNeverNegative(widening.Operand),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add or BinaryOperatorKind.Multiply or BinaryOperatorKind.Divide } sum => IsNeverNegative(sum.LeftOperand) && IsNeverNegative(sum.RightOperand),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Remainder } rest => IsNeverNegative(rest.LeftOperand),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Subtract, RightOperand.ConstantValue.Value: 1 } less when less.LeftOperand.Symbol() is { Name: "Year" or "Month" or "Day" or "DayOfYear" } part
            && part.IsOfFramework() && !part.ContainingType.IsTupleType => true,
        IFieldReferenceOperation { Field: { Name: "Index", ContainingType: { IsTupleType: true, TupleElements: { Length: 2 } pair } }, Instance: var indexed } when pair[1].Name == "Item" =>
            indexed.Symbol() is ILocalSymbol { IsForEach: true } or IParameterSymbol { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } },
        IPropertyReferenceOperation { Property: { Name: "Value", ContainingType.Name: "KeyValuePair" }, Instance: { } pair } when AreCounts(ItemsBehind(pair)) => true,
        IIncrementOrDecrementOperation { Kind: OperationKind.Increment } next => IsNeverNegative(next.Target),
        ICompoundAssignmentOperation { OperatorKind: BinaryOperatorKind.Add or BinaryOperatorKind.Multiply } sum => IsNeverNegative(sum.Target) && IsNeverNegative(sum.Value),
        ICoalesceOperation either => IsNeverNegative(either.Value) && IsNeverNegative(either.WhenNull),
        IConditionalAccessOperation access => IsNeverNegative(access.WhenNotNull),
        IConditionalOperation { WhenFalse: { } otherwise } choice => IsNeverNegative(choice.WhenTrue) && IsNeverNegative(otherwise),
        ILocalReferenceOperation local => _origins.Assuming(local.Local, () => _engine.Bodies.UsesOf(local.Local, local).All(KeepsSign)),
        IParameterReferenceOperation { Parameter: { ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.AnonymousFunction } owner } parameter } when QueryOf(value, owner) is { } query =>
            parameter.Ordinal == 1 ? query.TargetMethod.Name is "Select" or "Where" : Origins.IsNeverChanged(value, _engine) && CountsUp(query.Subject()),
        _ => value.Symbol() is { } member && (member.IsOfFramework() ? IsCount(member, value) : _origins.AllHold(value, holdsOfDefault: true)),
    };

    /// <summary>The call of LINQ for whose items a lambda runs, inside which a value stands.</summary>
    private static IInvocationOperation? QueryOf(IOperation value, IMethodSymbol lambda) =>
        value.Ancestors().OfType<IAnonymousFunctionOperation>().FirstOrDefault(outer => outer.Symbol.IsSame(lambda))?.Parent?.User()
            is IInvocationOperation { TargetMethod: { Name: "Select" or "SelectMany" or "Where" or "ToDictionary" } method } query && method.IsOfFramework() ? query : null;

    private static bool AreCounts(IOperation? pairs) => pairs?.Unconverted() is IInvocationOperation { TargetMethod: { ContainingType.Name: "Enumerable", Name: var name } } query
        && (name == "CountBy" || (name is "Where" or "Take" or "Skip" or "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" && AreCounts(query.Subject())));

    /// <summary>The sequence whose item the parameter of a lambda or the variable of a loop is.</summary>
    private static IOperation? ItemsBehind(IOperation item) => item.Symbol() switch
    {
        IParameterSymbol { Ordinal: 0, ContainingSymbol: IMethodSymbol lambda } => QueryOf(item, lambda)?.Subject(),
        ILocalSymbol { IsForEach: true } local => item.Ancestors().OfType<IForEachLoopOperation>().FirstOrDefault(loop => (loop.LoopControlVariable as IVariableDeclaratorOperation)?.Symbol.IsSame(local) == true)?.Collection,
        _ => null,
    };

    private bool CountsUp(IOperation? items) => items?.Unconverted() is IInvocationOperation { TargetMethod.ContainingType.Name: "Enumerable" } query && query.TargetMethod.Name switch
    {
        "Range" => IsNeverNegative(query.Arguments[0].Value),
        "Sequence" => query.Arguments.All(argument => IsNeverNegative(argument.Value)),
        var name => name is "Where" or "Reverse" && CountsUp(query.Subject()),
    };

    private bool IsCount(ISymbol member, IOperation use) => member.Name switch
    {
        "Max" when member.ContainingType.Is("System.Math") => use.Arguments().Any(argument => IsNeverNegative(argument.Value)),
        "Min" when member.ContainingType.Is("System.Math") => use.Arguments().All(argument => IsNeverNegative(argument.Value)),
        "Clamp" => use.Arguments().Any(argument => argument.Parameter?.Name == "min" && IsNeverNegative(argument.Value)),
        "Next" => use.Arguments().Length < 2 || IsNeverNegative(use.Arguments()[0].Value),
        "Ticks" => !member.ContainingType.Is("System.TimeSpan"),
        "ToUnixTimeSeconds" or "ToUnixTimeMilliseconds" => use.Receiver().Symbol()?.ContainingType.Is(KnownNames.CommandContext) == true,
        var name => Counts.Contains(name) && !member.ContainingType.IsTupleType,
    };

    private bool KeepsSign(IOperation use) => (use.Assignment() ?? use) switch
    {
        IVariableDeclaratorOperation { Parent: IForEachLoopOperation loop } => CountsUp(loop.Collection),
        ILocalReferenceOperation { IsDeclaration: true, Parent: ITupleOperation { Parent.Parent: IForEachLoopOperation loop } pair } =>
            pair.Elements[0] == use ? loop.Collection.Unconverted().Symbol() is { Name: "Index", ContainingType.Name: "Enumerable" } : AreCounts(loop.Collection),
        IDeclarationPatternOperation { Parent.Parent: ISwitchExpressionOperation choice } => IsNeverNegative(choice.Value),
        IVariableDeclaratorOperation declared => declared.Initializer is { } initial ? IsNeverNegative(initial.Value) : declared.Parent is IVariableDeclarationOperation,
        IAssignmentOperation assignment and (ISimpleAssignmentOperation or ICompoundAssignmentOperation { OperatorKind: BinaryOperatorKind.Add }) => IsNeverNegative(assignment.Value),
        var other => other is { Kind: OperationKind.Increment } or ILocalReferenceOperation { IsDeclaration: false, Parent: not IArgumentOperation { Parameter.RefKind: RefKind.Ref } },
    };
}
