using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>A value as it is now, for a delegate that runs later.</summary>
/// <param name="Use">What the local takes the place of.</param>
/// <param name="Copy">What the local is given: the value itself if it cannot change, otherwise a copy.</param>
internal sealed record CapturedValue(IOperation Use, string Copy)
{
    /// <summary>The least that must be kept of a use of the state; null if no plain copy is safe from later commands, or the delegate changes it.</summary>
    public static CapturedValue? Of(IOperation use)
    {
        bool isLazy = use.Type?.Name == "IEnumerable";
        if (use is not (IFieldReferenceOperation or IPropertyReferenceOperation { Arguments.IsEmpty: true } or ILocalReferenceOperation or IParameterReferenceOperation) || use.Assignment() is not null
            || (use is IPropertyReferenceOperation { Property: var computed } && !computed.IsOfFramework() && !computed.IsStored() && GuardsOf(use).Any()))
        {
            return null;
        }

        // Only what cannot throw is taken along: the delegate may ask first whether there is an item.
        if ((Mutability.CanChange(use.Type) || (Mutability.MayBeView(use.Type) && use.Type!.TypeKind != TypeKind.Interface)) && use.Parent is IMemberReferenceOperation part && (part.Member.IsStored() || part.Member.Name is "Count" or "Length") && !MayBeNull(use))
        {
            return Of(part);
        }

        string value = use.Syntax.ToString();
        string? copy = use.Type switch
        {
            { TypeKind: TypeKind.Delegate } or { Name: "IOrderedEnumerable" } => null,
            var type when !isLazy && !Mutability.CanChange(type) && !Mutability.MayBeView(type) => value,
            var type when MayBeNull(use) || type.Parts().Any(Mutability.CanChange) => null,
            IArrayTypeSymbol { Rank: 1 } or { Name: "List" or "IEnumerable" or "IList" or "IReadOnlyList" or "IReadOnlyCollection" } => $"[.. {value}]",
            { Name: "Queue" } => $"new({value})",
            { Name: "Dictionary" or "HashSet" or "OrderedDictionary" or "SortedDictionary" or "SortedList" or "SortedSet" } => $"new({value}, {value}.Comparer)",
            { IsRecord: true } record when !record.Levels().SelectMany(level => level.GetMembers()).OfType<IFieldSymbol>().Any(field => Mutability.CanChange(field.Type)) => value + " with { }",
            _ => null,
        };
        return copy is null ? null : new CapturedValue(use, copy);
    }

    /// <returns>What to write instead of the use.</returns>
    public string DeclareBefore(SyntaxNode statement, SourceEdits edits)
    {
        string words = string.Concat(Use.Syntax.DescendantTokens().Where(token => token.IsKind(SyntaxKind.IdentifierToken)).Select(token => token.ValueText.TrimStart('_'))) + "Now";
        string type = Copy == Use.Syntax.ToString() ? "var" : Use.Type!.WithNullableAnnotation(NullableAnnotation.None).ToMinimalDisplayString(edits.Model, statement.SpanStart);
        string name = edits.Declare(statement, type, char.ToLowerInvariant(words[0]) + words.Substring(1), Copy);
        return InPlaceOf(Use, name);
    }

    /// <summary>What to write for another value in the place of a use. An anonymous object or a tuple has its name from it, and keeps that.</summary>
    public static string InPlaceOf(IOperation use, string value) => use.Syntax.Parent switch
    {
        _ when use is IInvocationOperation or IObjectCreationOperation => value,
        AnonymousObjectMemberDeclaratorSyntax { NameEquals: null } => $"{use.Symbol()!.Name} = {value}",
        ArgumentSyntax { NameColon: null, Parent: TupleExpressionSyntax } when use.Parent?.Parent is not (IConversionOperation or IDeconstructionAssignmentOperation) => $"{use.Symbol()!.Name}: {value}",
        _ => value,
    };

    /// <summary>So may a variable behind a test that could be about it, as the result of a <c>TryGetValue</c> is.</summary>
    private static bool MayBeNull(IOperation use) => use.Symbol() is IFieldSymbol { NullableAnnotation: NullableAnnotation.Annotated } or IPropertySymbol { NullableAnnotation: NullableAnnotation.Annotated }
        || use.SemanticModel!.GetTypeInfo(use.Syntax).Nullability.FlowState == NullableFlowState.MaybeNull
        || StatementOf(use).Descendants().Any(test => test.Symbol().IsSame(use.Symbol()) && test.User() is IIsPatternOperation or IBinaryOperation or IConditionalAccessOperation or ISwitchExpressionOperation)
        || (use is ILocalReferenceOperation or IParameterReferenceOperation
            && GuardsOf(use).SelectMany(guard => guard.DescendantsAndSelf()).Any(part => part is IInvocationOperation or ILocalReferenceOperation && part.Type?.SpecialType == SpecialType.System_Boolean));

    /// <summary>What decides within the statement whether the use is evaluated. A local before that statement always is.</summary>
    private static IEnumerable<IOperation> GuardsOf(IOperation use) =>
        from branch in StatementOf(use).Descendants()
        where branch is IConditionalOperation or ISwitchExpressionOperation or ISwitchOperation or ICoalesceOperation or ILoopOperation or ITryOperation
            or IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd or BinaryOperatorKind.ConditionalOr }
        let test = branch is ITryOperation ? branch : branch.ChildOperations.First()
        where branch.Contains(use) ? test == branch || !test.Contains(use) : branch.Syntax.Span.End <= use.Syntax.SpanStart && branch.Descendants().Any(exit => exit is IReturnOperation { IsImplicit: false })
        select test;

    private static IOperation StatementOf(IOperation use) =>
        (use.Ancestors().LastOrDefault(outer => outer is IAnonymousFunctionOperation) ?? use).Ancestors().FirstOrDefault(outer => outer.Syntax is StatementSyntax) ?? use.Root();
}
