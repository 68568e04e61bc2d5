using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Finds the test that a number has passed where it is used: <c>if (cost > 100) … $"{cost}"</c>, or <c>if (cost &lt; 0) return …;</c> before it.</summary>
/// <param name="value">The use.</param>
/// <param name="isNeverNegative">Asked of what it is compared with.</param>
internal sealed class SignTests(IOperation value, Func<IOperation, bool> isNeverNegative)
{
    /// <summary>Ends the look into long conditions.</summary>
    private const int MaxDepth = 32;

    public bool RuleOutNegative(DeterminismEngine engine) => IsJustCompared() || IsCountedDown() || (Stays(value, engine) && value.Ancestors().Prepend(value).Any(part => part.Parent switch
    {
        IConditionalOperation choice when part != choice.Condition => Shows(choice.Condition, part == choice.WhenTrue, MaxDepth),
        IBlockOperation block => block.Operations.TakeWhile(earlier => earlier != part).Any(IsGuard),
        _ => false,
    }));

    private static bool Stays(IOperation? place, DeterminismEngine engine) => place switch
    {
        IParameterReferenceOperation or ILocalReferenceOperation => Origins.IsNeverChanged(place, engine),
        IMemberReferenceOperation part => part.Member.IsStored() && part.Member.IsFixed() && Stays(part.Instance, engine),
        _ => false,
    };

    private static bool IsSame(IOperation? one, IOperation? other) => one is IConversionOperation { IsImplicit: true, OperatorMethod: null } widening
        ? IsSame(widening.Operand, other)
        : other is IConversionOperation { IsImplicit: true, OperatorMethod: null } ? IsSame(other, one)
        : one is null || other is null || one.IsThis() ? one?.Kind == other?.Kind
        : one.ConstantValue is { HasValue: true, Value: { } number } && other.ConstantValue.HasValue ? number.Equals(other.ConstantValue.Value)
        : one.Symbol()?.IsSame(other.Symbol()) == true && one is not IInvocationOperation && IsSame(one.Receiver(), other.Receiver())
            && one.Arguments().SequenceEqual(other.Arguments(), (a, b) => IsSame(a.Value, b.Value));

    private static bool IsLowerBound(BinaryOperatorKind test, bool isTrue) => isTrue
        ? test is BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual
        : test is BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual;

    /// <summary><c>if (left &lt; wanted) return Reject($"{wanted - left} short")</c>: in the first statement nothing has changed yet.</summary>
    private bool IsJustCompared() =>
        value is IBinaryOperation { OperatorKind: BinaryOperatorKind.Subtract } gap
        && value.Ancestors().OfType<IConditionalOperation>().FirstOrDefault() is { Condition: IBinaryOperation test } choice
        && ((choice.WhenTrue as IBlockOperation)?.Operations.FirstOrDefault() ?? choice.WhenTrue) is not (ILoopOperation or ISwitchOperation or ITryOperation) and var first && first.Contains(value)
        && ((IsLowerBound(test.OperatorKind, isTrue: true) && IsSame(test.LeftOperand, gap.LeftOperand) && IsSame(test.RightOperand, gap.RightOperand))
            || (IsLowerBound(test.OperatorKind, isTrue: false) && IsSame(test.LeftOperand, gap.RightOperand) && IsSame(test.RightOperand, gap.LeftOperand)));

    /// <summary><c>for (int row = rows; row > 0; row--)</c>, whose body leaves it as it is. A function that is made there may run when the loop is over.</summary>
    private bool IsCountedDown() => value is ILocalReferenceOperation { Local: var counter }
        && value.Ancestors().OfType<IForLoopOperation>().FirstOrDefault(outer => outer.Locals.Any(counter.IsSame)) is { Condition: { } test, Body: var body } loop
        && body.Contains(value) && value.Function() == loop.Function() && Shows(test, isTrue: true, MaxDepth)
        && !body.Descendants().Any(use => use.Symbol().IsSame(counter) && (use.Assignment() is not null || use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref }));

    private bool IsGuard(IOperation statement) => statement switch
    {
        IConditionalOperation guard => DeadBranches.Leaves(guard.WhenTrue) && Shows(guard.Condition, isTrue: false, MaxDepth),
        IExpressionStatementOperation { Operation: IInvocationOperation { TargetMethod: { Name: "ThrowIfNegative" or "ThrowIfNegativeOrZero" } check } call } => check.IsOfFramework() && IsSame(call.Subject(), value),
        _ => false,
    };

    /// <summary>Whether the value is not negative if a condition, or a pattern for it, has this outcome.</summary>
    private bool Shows(IOperation test, bool isTrue, int depth) => depth > 0 && test switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } or INegatedPatternOperation => Shows(test.ChildOperations.First(), !isTrue, depth - 1),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd } or IBinaryPatternOperation { OperatorKind: BinaryOperatorKind.And } => PartsShow(test, isTrue, isOneEnough: isTrue, depth),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalOr } or IBinaryPatternOperation => PartsShow(test, isTrue, isOneEnough: !isTrue, depth),
        IBinaryOperation { IsLifted: false } both => IsSame(both.LeftOperand, value)
            ? IsLowerBound(both.OperatorKind, isTrue) && isNeverNegative(both.RightOperand)
            : IsSame(both.RightOperand, value) && IsLowerBound(both.OperatorKind, !isTrue) && isNeverNegative(both.LeftOperand),
        IIsPatternOperation match => IsSame(match.Value, value) && Shows(match.Pattern, isTrue, depth - 1),
        IRelationalPatternOperation bound => IsLowerBound(bound.OperatorKind, isTrue) && isNeverNegative(bound.Value),
        _ => false,
    };

    private bool PartsShow(IOperation test, bool isTrue, bool isOneEnough, int depth) =>
        isOneEnough ? test.ChildOperations.Any(part => Shows(part, isTrue, depth - 1)) : test.ChildOperations.All(part => Shows(part, isTrue, depth - 1));
}
