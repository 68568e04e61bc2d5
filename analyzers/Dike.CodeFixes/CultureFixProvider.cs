using System.Composition;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>Writes the ordinal or invariant form of what depends on the culture. An added argument is tried on the compiler first, so any method that has such an overload is served.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(CultureFixProvider)), Shared]
public sealed class CultureFixProvider() : EditingFixProvider("Use the ordinal or invariant form", DIKE0032_CultureInHandler.Id, DIKE0046_RegexInHandler.Id)
{
    private protected override bool EditsCause => true;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (edits.Model.GetOperation(node) is not { } use)
        {
            return false;
        }

        // A parsed number that is then formatted has two diagnostics at one place: the call is mended first.
        bool isOfCall = (use.Symbol() ?? (use as ICollectionExpressionOperation)?.ConstructMethod) is { ContainingType: not null } member && CatalogueText.RowOf(member) is { Verdict: not Verdict.Allowed };
        if (!isOfCall || !(TryRename(use, edits) || TryAddArgument(use, edits)))
        {
            return TryFormat(use, edits);
        }

        // By culture texts compare as -1, 0 or 1, by ordinal as any number.
        if (use.Symbol()?.Name is "Compare" or "CompareTo" && IsTakenForItsSign(use))
        {
            edits.Wrap(use.Syntax, edits.NameOf("System.Math", use.Syntax) + ".Sign(", ")");
        }

        return true;
    }

    private static bool IsTakenForItsSign(IOperation order) => order.User() switch
    {
        IBinaryOperation test => test.ChildOperations.Any(IsOne) && test.OperatorKind != BinaryOperatorKind.Multiply,
        IIsPatternOperation or ISwitchExpressionOperation or ISwitchOperation => order.User()!.Descendants().Any(part => part.Parent is IConstantPatternOperation or ISingleValueCaseClauseOperation && IsOne(part)),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation local } => order.Root().Descendants().Any(use => use.Symbol().IsSame(local.Symbol) && IsTakenForItsSign(use)),
        _ => false,
    };

    private static bool IsOne(IOperation value) => value.ConstantValue.Value is 1 or -1;

    private static string Invariant(SyntaxNode at, SourceEdits edits) => edits.NameOf("System.Globalization.CultureInfo", at) + ".InvariantCulture";

    private static string Ordinal(SyntaxNode at, SourceEdits edits) => edits.NameOf("System.StringComparer", at) + ".Ordinal";

    private static bool TryRename(IOperation use, SourceEdits edits)
    {
        SyntaxNode access = (use.Syntax as InvocationExpressionSyntax)?.Expression ?? use.Syntax;
        string name = use.Symbol()?.Name ?? "";
        if (use is IInvocationOperation { Instance: not null, Syntax: InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Expression: var left } } call }
            && name == "CompareTo" && use.Given("String") is not null)
        {
            edits.Wrap(call.Expression, "string.CompareOrdinal(", "");
            edits.Replace(Microsoft.CodeAnalysis.Text.TextSpan.FromBounds(left.Span.End, call.ArgumentList.OpenParenToken.Span.End), ", ");
            return true;
        }

        string? other = (use.Symbol()?.ContainingType.Name, name) switch
        {
            (_, "ToUpper" or "ToLower") => name + "Invariant",
            ("StringComparer" or "StringComparison", not "Create") => name.EndsWith("IgnoreCase", StringComparison.Ordinal) ? "OrdinalIgnoreCase" : "Ordinal",
            ("CultureInfo", "CurrentCulture" or "CurrentUICulture") when use.Assignment() is null => "InvariantCulture",
            (_, "CurrentInfo") when use.Type!.GetMembers("InvariantInfo").Any() => "InvariantInfo",
            ("RegexOptions", _) when use.Parent is not (IUnaryOperation or IBinaryOperation { OperatorKind: not BinaryOperatorKind.Or }) =>
                $"{name} | {edits.NameOf("System.Text.RegularExpressions.RegexOptions", access)}.CultureInvariant",
            (_, "Empty") when use.Type.Parts()[0].SpecialType == SpecialType.System_String => $"Empty.WithComparer{(use.Type.Parts().Length == 2 ? "s" : "")}({Ordinal(access, edits)})",
            _ => null,
        };
        if (other is not null)
        {
            edits.Replace(access.GetLastToken().Span, other);
        }

        return other is not null;
    }

    private static bool TryAddArgument(IOperation use, SourceEdits edits)
    {
        SyntaxNode node = use.Syntax;
        ArgumentListSyntax? list = (node as InvocationExpressionSyntax)?.ArgumentList ?? (node as BaseObjectCreationExpressionSyntax)?.ArgumentList;
        if (list is null)
        {
            bool isEmptyOfTexts = use.Type.Parts().FirstOrDefault()?.SpecialType == SpecialType.System_String && use.Type!.ContainingNamespace?.Name == "Generic" && node is CollectionExpressionSyntax { Elements.Count: 0 };
            if (isEmptyOfTexts)
            {
                edits.Replace(node.Span, $"new({Ordinal(node, edits)})");
            }

            return isEmptyOfTexts;
        }

        int end = list.Arguments.Count(argument => !argument.RefKindKeyword.IsKind(SyntaxKind.OutKeyword));
        (string Text, int At, string Type)[] candidates =
        [
            (edits.NameOf("System.StringComparison", node) + ".Ordinal", end, "StringComparison"), (Ordinal(node, edits), end, "IComparer"),
            (Invariant(node, edits), end, "IFormatProvider"), (Invariant(node, edits), 0, "IFormatProvider"),
        ];
        foreach ((string text, int at, _) in candidates.Where(candidate => Binds(use, list, candidate, edits.Model)).Take(1))
        {
            bool isLast = at == list.Arguments.Count;
            edits.Insert(isLast ? list.CloseParenToken.SpanStart : list.Arguments[at].SpanStart, !isLast ? text + ", " : at > 0 ? ", " + text : text);
            return true;
        }

        return false;
    }

    private static bool Binds(IOperation call, ArgumentListSyntax list, (string Text, int At, string Type) added, SemanticModel model)
    {
        ArgumentListSyntax longer = list.WithArguments(list.Arguments.Insert(added.At, SyntaxFactory.Argument(SyntaxFactory.ParseExpression(added.Text))));
        string target = call is IObjectCreationOperation ? "new " + call.Type!.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat)
            : call.Receiver()?.Type is { } receiver ? $"default({receiver.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat)}).{call.Symbol()!.Name}"
            : ((InvocationExpressionSyntax)call.Syntax).Expression.ToString();
        return model.GetSpeculativeSymbolInfo(list.SpanStart, SyntaxFactory.ParseExpression(target + longer), SpeculativeBindingOption.BindAsExpression).Symbol is IMethodSymbol overload
            && overload.Parameters.ElementAtOrDefault(added.At)?.Type.Name == added.Type;
    }

    /// <summary>A value that somebody else formats. A record or tuple takes no culture, so nothing is offered for one.</summary>
    private static bool TryFormat(IOperation value, SourceEdits edits)
    {
        bool isNullable = value.Type?.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;
        ITypeSymbol? type = isNullable ? value.Type.Parts()[0] : value.Type;
        if (type?.Methods("ToString").Any(method => method.Parameters.Length == 1 && method.Parameters[0].Type.Name == "IFormatProvider") != true || type.TypeKind == TypeKind.Enum)
        {
            return false;
        }

        IOperation? user = value.Ancestors().FirstOrDefault(outer => !outer.IsImplicit && outer is not IArgumentOperation);
        string invariant = Invariant(value.Syntax, edits);
        if (user?.Syntax is InterpolationSyntax or InterpolatedStringExpressionSyntax)
        {
            // That takes no finished text.
            if (user.Ancestors().FirstOrDefault(outer => !outer.IsImplicit && outer is IInvocationOperation) is IInvocationOperation { TargetMethod.Name: "TryWrite" })
            {
                return false;
            }

            edits.Wrap(user.Syntax.FirstAncestorOrSelf<InterpolatedStringExpressionSyntax>()!, $"string.Create({invariant}, ", ")");
            return true;
        }

        if (user is IInvocationOperation { TargetMethod.Name: "Format" or "AppendFormat" or "ToString" })
        {
            return TryAddArgument(user, edits);
        }

        bool isText = user is IBinaryOperation or ICompoundAssignmentOperation or IInvocationOperation && user.Type?.Name is "String" or "StringBuilder";
        if (isText)
        {
            edits.Continue(value.Syntax, $"{(isNullable ? "?" : "")}.ToString({invariant})");
        }

        return isText;
    }
}
