using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Order;

/// <summary>The ways to change a shared place whose outcome is the same in every order.</summary>
internal static class Commutations
{
    /// <summary>Floating-point sums round, and texts grow, in the order of their parts.</summary>
    public static bool IsExact(ITypeSymbol? type) => type is { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T }
        ? IsExact(type.Parts()[0])
        : type is { SpecialType: >= SpecialType.System_Char and <= SpecialType.System_Decimal }
            || (type is { Name: "TimeSpan" or "Int128" or "UInt128" or "BigInteger" } && type.IsOfFramework());

    /// <summary>A result that is used tells an item how many came before it.</summary>
    public static bool IsStatement(IOperation change) =>
        change.Parent is IExpressionStatementOperation || (change.Parent is IConditionalAccessOperation access && IsStatement(access));

    /// <summary>The mode of an assignment, and what it brings in beside the old value.</summary>
    public static (AccessMode Mode, IOperation? Operand) Of(IOperation change) => change switch
    {
        _ when !IsStatement(change) => (AccessMode.Plain, (change as IAssignmentOperation)?.Value),
        IIncrementOrDecrementOperation => (IsExact(change.Type) ? AccessMode.Sum : AccessMode.Plain, null),
        ICompoundAssignmentOperation compound => (ModeOf(compound.OperatorKind, compound.Type), compound.Value),
        ISimpleAssignmentOperation { Value.ConstantValue.HasValue: true } => (AccessMode.Constant, null),
        ISimpleAssignmentOperation { Value: IBinaryOperation step } put when IsOldValue(step.LeftOperand, put.Target) =>
            (ModeOf(step.OperatorKind, step.Type), step.RightOperand),
        ISimpleAssignmentOperation { Value: IInvocationOperation { TargetMethod: { Name: "Max" or "Min", ContainingType.Name: "Math" } } pick } put
            when pick.Arguments.FirstOrDefault(old => IsOldValue(old.Value, put.Target)) is { } old =>
            (pick.TargetMethod.Name == "Max" ? AccessMode.Max : AccessMode.Min, pick.Arguments.First(other => other != old).Value),
        _ => (AccessMode.Plain, (change as IAssignmentOperation)?.Value),
    };

    /// <summary><c>if (score > best) best = score;</c> with the mode of its assignment.</summary>
    public static (ISimpleAssignmentOperation Put, AccessMode Mode)? OfChoice(IConditionalOperation choice)
    {
        IOperation only = choice.WhenTrue is IBlockOperation { Operations.Length: 1 } block ? block.Operations[0] : choice.WhenTrue;
        if (choice is not { WhenFalse: null, Condition: IBinaryOperation test }
            || only is not IExpressionStatementOperation { Operation: ISimpleAssignmentOperation { Type: { } type } put }
            || !type.IsOfFramework() || !test.LeftOperand.Type.IsSame(type))
        {
            return null;
        }

        bool isGreater = test.OperatorKind is BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual;
        bool isLess = test.OperatorKind is BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual;
        bool isValueLeft = IsSameCode(test.LeftOperand, put.Value) && IsSameCode(test.RightOperand, put.Target);
        bool isValueRight = IsSameCode(test.RightOperand, put.Value) && IsSameCode(test.LeftOperand, put.Target);
        return (isGreater || isLess) && (isValueLeft || isValueRight) ? (put, isGreater == isValueLeft ? AccessMode.Max : AccessMode.Min) : null;
    }

    /// <summary>The mode of a call that changes a collection.</summary>
    public static AccessMode Of(IOperation call, ITypeSymbol? collection) => call.Symbol()?.Name switch
    {
        _ when !IsStatement(call) || call.Arguments().Any(argument => argument.Parameter?.RefKind == RefKind.Out) => AccessMode.Plain,
        "Add" or "AddRange" or "UnionWith" => AccessMode.Add,
        "Remove" or "ExceptWith" when SequenceTypes.IsKeyed(collection) => AccessMode.Remove,
        _ => AccessMode.Plain,
    };

    public static bool IsSameCode(IOperation one, IOperation other) => one.Syntax.IsEquivalentTo(other.Syntax, topLevel: false);

    private static AccessMode ModeOf(BinaryOperatorKind kind, ITypeSymbol? type) => kind switch
    {
        BinaryOperatorKind.Add or BinaryOperatorKind.Subtract when IsExact(type) => AccessMode.Sum,
        BinaryOperatorKind.Or or BinaryOperatorKind.And when IsExact(type)
            || type is { SpecialType: SpecialType.System_Boolean } or { TypeKind: TypeKind.Enum } =>
            kind == BinaryOperatorKind.Or ? AccessMode.Or : AccessMode.And,
        _ => AccessMode.Plain,
    };

    private static bool IsOldValue(IOperation value, IOperation target) => IsSameCode(value, target)
        || (ItemRoles.EntryOf(value) is var (table, key) && ItemRoles.EntryOf(target) is var (written, at) && IsSameCode(table, written)
            && IsSameCode(key, at));
}
