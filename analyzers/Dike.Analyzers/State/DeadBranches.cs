using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>What a helper does not do when it is called with a flag: a query may share <c>Book(seat, dryRun: true)</c> with its command.</summary>
internal static class DeadBranches
{
    private const int MaxNesting = 8;

    public static bool HasFlag(IOperation? call) => call.Arguments().Any(argument => argument.Value is { ConstantValue.HasValue: true, Type: { SpecialType: SpecialType.System_Boolean } or { TypeKind: TypeKind.Enum } });

    /// <param name="operation">In the helper.</param>
    /// <param name="call">Of the helper; null if it has no flag.</param>
    public static bool Contain(IOperation? operation, IOperation? call) => call is not null && operation is not null && operation.Ancestors().Prepend(operation).Any(part => part.Parent switch
    {
        IConditionalOperation choice when part != choice.Condition => ValueOf(choice.Condition, call) == (part != choice.WhenTrue),
        IBlockOperation block => block.Operations.TakeWhile(earlier => earlier != part).OfType<IConditionalOperation>().Any(guard => ValueOf(guard.Condition, call) == true && Leaves(guard.WhenTrue)),
        _ => false,
    });

    public static bool Leaves(IOperation branch) => ((branch as IBlockOperation)?.Operations.LastOrDefault() ?? branch).Kind is OperationKind.Return or OperationKind.Throw or OperationKind.Branch;

    private static bool? ValueOf(IOperation condition, IOperation call, int depth = 0) => depth > MaxNesting ? null : condition switch
    {
        IParameterReferenceOperation => GivenFor(condition, call) as bool?,
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals, RightOperand.ConstantValue.Value: { } mode } test =>
            GivenFor(test.LeftOperand, call)?.Equals(mode) ^ (test.OperatorKind == BinaryOperatorKind.NotEquals),
        IIsPatternOperation test when ((test.Pattern as INegatedPatternOperation)?.Pattern ?? test.Pattern) is IConstantPatternOperation { Value.ConstantValue.Value: { } mode } =>
            GivenFor(test.Value, call)?.Equals(mode) ^ (test.Pattern is INegatedPatternOperation),
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } not => !ValueOf(not.Operand, call, depth + 1),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd } both => ValueOf(both.LeftOperand, call, depth + 1) & ValueOf(both.RightOperand, call, depth + 1),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalOr } either => ValueOf(either.LeftOperand, call, depth + 1) | ValueOf(either.RightOperand, call, depth + 1),
        _ => null,
    };

    private static object? GivenFor(IOperation value, IOperation call) =>
        value is IParameterReferenceOperation flag
        && call.Arguments().FirstOrDefault(argument => flag.Parameter.IsSame(argument.Parameter?.OriginalDefinition))?.Value.ConstantValue.Value is { } given
        && !flag.Root().Descendants().Any(use => use.Symbol().IsSame(flag.Parameter) && use.Assignment() is not null) ? given : null;
}
