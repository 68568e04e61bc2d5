using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Parsing;

/// <summary>
/// The ways in which a copy constructor takes over one member, so that its default stays that. Only known ones count: any other may add something, as the path of a child does to that of its parent.
/// </summary>
/// <param name="member">Its name.</param>
/// <param name="original">The name of the constructor's parameter.</param>
/// <param name="usual">What the other constructors leave in the member.</param>
/// <param name="values">Those of its type.</param>
internal sealed class MemberCopy(string member, string original, string? usual, PlainValues values)
{
    private bool IsEmpty => usual == PlainValues.Empty;

    private bool IsNull => usual == values.Final(PlainValues.Null);

    /// <param name="change">Where the constructor changes the member.</param>
    /// <param name="startsAsNull">Whether no initializer gives it anything else.</param>
    public bool IsMadeAt(SyntaxNode change, bool startsAsNull) => Is(ParameterUses.AlwaysGivenTo(change) ?? (IsEmpty ? FilledFrom(change) : null))
        || (IsNull && startsAsNull && change.FirstAncestorOrSelf<IfStatementSyntax>() is { Else: null } check && HoldsForNull(check.Condition) == false);

    public bool Is(ExpressionSyntax? value) => value switch
    {
        _ when IsOriginal(value) => true,
        _ when values.IsOfScalar => false,
        CollectionExpressionSyntax { Elements.Count: 1 } copy => Is((copy.Elements[0] as SpreadElementSyntax)?.Expression),
        BaseObjectCreationExpressionSyntax { Initializer: null, ArgumentList.Arguments: { Count: > 0 } given } => !(IsNull && values.IsOfObject) && Is(given[0].Expression),
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax call } => KeepsContent(call.Name) && Is(call.Expression),
        InvocationExpressionSyntax { Expression: MemberBindingExpressionSyntax call } => KeepsContent(call.Name),
        ConditionalAccessExpressionSyntax access => Is(access.Expression) && (IsNull || Is(access.WhenNotNull)),
        ConditionalExpressionSyntax choice when HoldsForNull(choice.Condition) is { } isFirst =>
            IsNull ? (isFirst ? choice.WhenTrue : choice.WhenFalse).IsKind(SyntaxKind.NullLiteralExpression) : Is(isFirst ? choice.WhenFalse : choice.WhenTrue),
        BinaryExpressionSyntax { OperatorToken.ValueText: "??" } fallback => IsEmpty && Is(fallback.Left),
        ParenthesizedExpressionSyntax inner => Is(inner.Expression),
        CastExpressionSyntax cast => Is(cast.Expression),
        WithExpressionSyntax { Initializer.Expressions.Count: 0 } copy => Is(copy.Expression),
        _ => false,
    };

    /// <summary>What a loop goes through that changes a collection, or what a call adds to it.</summary>
    private static ExpressionSyntax? FilledFrom(SyntaxNode collection) => collection.FirstAncestorOrSelf<CommonForEachStatementSyntax>()?.Expression
        ?? ((collection.Parent as MemberAccessExpressionSyntax)?.Parent is InvocationExpressionSyntax { ArgumentList.Arguments.Count: 1 } call ? call.ArgumentList.Arguments[0].Expression : null);

    private static bool KeepsContent(SimpleNameSyntax method) => method.Identifier.ValueText is var name
        && (name is "Select" or "Where" or "ConvertAll" or "Clone" or "Copy" or "DeepClone" or "DeepCopy" || name.StartsWith("To", StringComparison.Ordinal));

    private bool? HoldsForNull(PatternSyntax pattern) => pattern switch
    {
        ConstantPatternSyntax constant when constant.Expression.IsKind(SyntaxKind.NullLiteralExpression) => true,
        UnaryPatternSyntax negated => !HoldsForNull(negated.Pattern),
        RecursivePatternSyntax { PropertyPatternClause.Subpatterns.Count: 0 } => false,
        RecursivePatternSyntax or DeclarationPatternSyntax when IsNull => false,
        _ => null,
    };

    private bool IsOriginal(ExpressionSyntax? value) =>
        value is MemberAccessExpressionSyntax { Expression: IdentifierNameSyntax owner } access && owner.Identifier.ValueText == original && access.Name.Identifier.ValueText == member;

    /// <summary>What a condition is if the original's member is null; not known for one that asks something else, or more where the default is not null.</summary>
    private bool? HoldsForNull(ExpressionSyntax condition) => condition switch
    {
        IsPatternExpressionSyntax test when IsOriginal(test.Expression) => HoldsForNull(test.Pattern),
        ParenthesizedExpressionSyntax inner => HoldsForNull(inner.Expression),
        BinaryExpressionSyntax { OperatorToken.ValueText: "==" or "!=" } test when IsTested(test.Left, test.Right) || IsTested(test.Right, test.Left) => test.IsKind(SyntaxKind.EqualsExpression),
        BinaryExpressionSyntax { OperatorToken.ValueText: ">" or "<" or ">=" or "<=", Left: ConditionalAccessExpressionSyntax part } when IsNull && IsOriginal(part.Expression) => false,
        _ => null,
    };

    private bool IsTested(ExpressionSyntax value, ExpressionSyntax against) => IsOriginal(value) && against.IsKind(SyntaxKind.NullLiteralExpression);
}
