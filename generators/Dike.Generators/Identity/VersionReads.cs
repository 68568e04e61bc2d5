using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Generators.Identity;

/// <summary>Finds out which versions a read of <c>context.Version</c> tells apart.</summary>
internal static class VersionReads
{
    /// <summary>Stands for a read that is not compared with a constant on the spot, and so may tell any versions apart.</summary>
    public const int Any = int.MaxValue;

    public static bool Is(IOperation operation) => operation is IPropertyReferenceOperation { Property: { Name: "Version" } property }
        && SymbolNames.Is(property.ContainingType, KnownNames.CommandContext);

    /// <summary>The highest version for which the read gives another answer than for the one before.</summary>
    public static int NewestOf(IOperation read) => read.Parent switch
    {
        IBinaryOperation binary when binary.LeftOperand == read => Boundary(binary.OperatorKind, binary.RightOperand, isMirrored: false),
        IBinaryOperation binary => Boundary(binary.OperatorKind, binary.LeftOperand, isMirrored: true),
        IIsPatternOperation test => NewestIn([test.Pattern]),
        IPropertySubpatternOperation test => NewestIn([test.Pattern]),
        ISwitchExpressionOperation choice => NewestIn(choice.Arms.Select(arm => arm.Pattern)),
        ISwitchOperation choice => NewestIn(choice.Cases.SelectMany(section => section.Clauses)),
        _ => Any,
    };

    private static int NewestIn(IEnumerable<IOperation> tests) => tests.SelectMany(test => test.DescendantsAndSelf()).Max(test => test switch
    {
        IRelationalPatternOperation relation => Boundary(relation.OperatorKind, relation.Value, isMirrored: false),
        IConstantPatternOperation constant => Boundary(BinaryOperatorKind.Equals, constant.Value, isMirrored: false),
        ISingleValueCaseClauseOperation label => Boundary(BinaryOperatorKind.Equals, label.Value, isMirrored: false),
        IDeclarationPatternOperation => Any,
        _ => (int?)null,
    }) ?? 0;

    private static int Boundary(BinaryOperatorKind kind, IOperation other, bool isMirrored) => (other.ConstantValue.Value, kind) switch
    {
        (int number and < Any, BinaryOperatorKind.GreaterThanOrEqual or BinaryOperatorKind.LessThan) => isMirrored ? number + 1 : number,
        (int number and < Any, BinaryOperatorKind.GreaterThan or BinaryOperatorKind.LessThanOrEqual) => isMirrored ? number : number + 1,
        (int number and < Any, BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals) => number + 1,
        _ => Any,
    };
}
