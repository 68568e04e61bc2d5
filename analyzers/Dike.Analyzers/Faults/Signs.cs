using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Knows whole numbers that are never negative, overflow aside: counts, parts of dates, and counters that only go up. <c>$"order-{++next}"</c> is the same in every culture.</summary>
internal sealed class Signs(BodyCollector body)
{
    private static readonly HashSet<string> Counts =
    [
        "Count", "LongCount", "Length", "LongLength", "Abs", "Year", "Month", "Day", "DayOfYear", "DayNumber", "Hour", "Minute", "Second", "Millisecond", "UtcTicks", "Index", "Partition", "Version",
    ];

    /// <summary>Ends the look into long sums, and into locals that are made of each other.</summary>
    private int _budget = 64;

    public static bool IsUnsigned(ITypeSymbol? type) => type?.Name is "Byte" or "UInt16" or "UInt32" or "UInt64" or "UInt128" or "Char";

    public bool IsNeverNegative(IOperation value) => --_budget > 0 && value switch
    {
        { ConstantValue: { HasValue: true, Value: var constant } } => constant is not (sbyte and < 0 or short and < 0 or int and < 0 or long and < 0),
        _ when IsUnsigned(value.Type) || IsTestedBefore(value) => true,
        IConversionOperation { OperatorMethod: null, Conversion.IsImplicit: true } widening => IsNeverNegative(widening.Operand),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Add or BinaryOperatorKind.Multiply or BinaryOperatorKind.Divide } sum => IsNeverNegative(sum.LeftOperand) && IsNeverNegative(sum.RightOperand),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Remainder } rest => IsNeverNegative(rest.LeftOperand),
        IIncrementOrDecrementOperation { Kind: OperationKind.Increment } next => IsNeverNegative(next.Target),
        IConditionalOperation { WhenFalse: { } otherwise } choice => IsNeverNegative(choice.WhenTrue) && IsNeverNegative(otherwise),
        ILocalReferenceOperation local => body.Aliases.Variables.UsesOf(local.Local, local).All(KeepsSign),
        IParameterReferenceOperation { Parameter: { Ordinal: 1, ContainingSymbol: var owner } } =>
            value.Function() is IAnonymousFunctionOperation { Parent: { } selector } lambda && lambda.Symbol.IsSame(owner) && selector.User().Symbol() is { Name: "Select" or "Where" } query && query.IsOfFramework(),
        IMemberReferenceOperation { Member: var counter } when IsPrivatelySet(counter) => body.Engine.Remember(counter, 0, () => OnlyGoesUp(counter)),
        _ => value.Symbol() is { } member && (member.IsOfFramework() ? IsCount(member, value) : body.ValuesBehind(value) is { Length: > 0 } values && values.All(IsNeverNegative)),
    };

    private static bool IsPrivatelySet(ISymbol member) =>
        member is IFieldSymbol { DeclaredAccessibility: Accessibility.Private, AssociatedSymbol: null } or IPropertySymbol { SetMethod.DeclaredAccessibility: Accessibility.Private } && member.IsStored();

    /// <summary><c>if (cost > 100) … $"{cost}"</c>.</summary>
    private bool IsTestedBefore(IOperation value) =>
        value is IParameterReferenceOperation or ILocalReferenceOperation
        && body.Aliases.Variables.UsesOf(value.Symbol()!, value).All(use => use.Assignment() is null)
        && value.Ancestors().OfType<IConditionalOperation>().Any(test => test.WhenTrue.Contains(value)
            && test.Condition is IBinaryOperation { OperatorKind: BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual } above
            && above.LeftOperand.Symbol().IsSame(value.Symbol()) && IsNeverNegative(above.RightOperand));

    private bool IsCount(ISymbol member, IOperation use) => member.Name switch
    {
        "Max" when member.ContainingType.Is("System.Math") => use.Arguments().Any(argument => IsNeverNegative(argument.Value)),
        "Next" => use.Arguments().Length < 2 || IsNeverNegative(use.Arguments()[0].Value),
        "Ticks" => !member.ContainingType.Is("System.TimeSpan"),
        "ToUnixTimeSeconds" or "ToUnixTimeMilliseconds" => use.Receiver().Symbol()?.ContainingType.Is(KnownNames.CommandContext) == true,
        var name => Counts.Contains(name) && !member.ContainingType.IsTupleType,
    };

    private bool KeepsSign(IOperation use) => (use.Assignment() ?? use) switch
    {
        IVariableDeclaratorOperation { Parent: IForEachLoopOperation loop } =>
            loop.Collection.Unconverted() is IInvocationOperation { TargetMethod: { Name: "Range", ContainingType.Name: "Enumerable" } } range && IsNeverNegative(range.Arguments[0].Value),
        IDeclarationPatternOperation { Parent.Parent: ISwitchExpressionOperation choice } => IsNeverNegative(choice.Value),
        IVariableDeclaratorOperation declared => declared.Initializer is { } initial ? IsNeverNegative(initial.Value) : declared.Parent is IVariableDeclarationOperation,
        IAssignmentOperation assignment and (ISimpleAssignmentOperation or ICompoundAssignmentOperation { OperatorKind: BinaryOperatorKind.Add }) => IsNeverNegative(assignment.Value),
        var other => other is { Kind: OperationKind.Increment } or ILocalReferenceOperation { IsDeclaration: false, Parent: not IArgumentOperation { Parameter.RefKind: RefKind.Ref } },
    };

    /// <summary>By name alone, so that no body is bound for it: something else of that name can only make the answer no.</summary>
    private static bool OnlyGoesUp(ISymbol field) => (
        from part in field.ContainingType.DeclaringSyntaxReferences
        from token in part.GetSyntax().DescendantTokens(node => node is not MemberDeclarationSyntax member || !member.AttributeLists.ToString().Contains(KnownNames.Generator))
        where token.ValueText == field.Name
        select token.Parent is { Parent: MemberAccessExpressionSyntax access } && access.Name == token.Parent ? access : token.Parent).All(KeepsSign);

    private static bool KeepsSign(SyntaxNode? use) => use switch
    {
        VariableDeclaratorSyntax declared => declared.Initializer?.Value is null or LiteralExpressionSyntax,
        PropertyDeclarationSyntax declared => declared.Initializer?.Value is null or LiteralExpressionSyntax,
        { Parent: AssignmentExpressionSyntax assignment } when assignment.Left == use =>
            assignment.Kind() is SyntaxKind.SimpleAssignmentExpression or SyntaxKind.AddAssignmentExpression && assignment.Right is LiteralExpressionSyntax,
        { Parent: ArgumentSyntax argument } => argument.RefKindKeyword.IsKind(SyntaxKind.None) && (argument.Parent is not TupleExpressionSyntax tuple || KeepsSign(tuple)),
        _ => use?.Parent?.Kind() is not (SyntaxKind.PreDecrementExpression or SyntaxKind.PostDecrementExpression or SyntaxKind.RefExpression),
    };
}
