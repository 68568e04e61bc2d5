using System.Collections.Immutable;
using System.Composition;
using Dike.Analyzers;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Rules;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.CodeFixes;

/// <summary>Gives a reply delegate a local with the value, or a copy, instead of the state or a variable that moves on.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(CaptureFixProvider)), Shared]
public sealed class CaptureFixProvider() : EditingFixProvider("Capture it in a local", DIKE0051_StateReadInReply.Id, DIKE0053_StateEscapes.Id, DIKE0058_CapturedLocalChanged.Id)
{
    private protected override bool EditsCause => false;

    private protected override bool TryEdit(SyntaxNode node, SourceEdits edits)
    {
        if (edits.Model.GetOperation(node) is not { } use
            || use.Ancestors().LastOrDefault(outer => outer is IAnonymousFunctionOperation) is not IAnonymousFunctionOperation lambda
            || KnownTypes.TryCreate(edits.Model.Compilation)?.IsReplyCode(lambda.Symbol) != true
            || lambda.Syntax.Ancestors().FirstOrDefault(outer => outer is StatementSyntax or ArrowExpressionClauseSyntax) is not { } statement
            || statement is ArrowExpressionClauseSyntax { Parent: not MethodDeclarationSyntax { ReturnType: not PredefinedTypeSyntax } }
            || edits.Model.GetOperation(statement) is not { } whole
            || whole.Declares(use.Symbol() ?? lambda.Symbol)
            || whole.Descendants().Any(part => part.Function() == lambda.Function() && MayChangeState(part, edits.Model.Compilation)))
        {
            return false;
        }

        CapturedValue?[] values = [.. lambda.Descendants().Where(other => other.Kind == use.Kind && other.Symbol().IsSame(use.Symbol()) && other.Syntax.IsEquivalentTo(node, topLevel: false)).Select(CapturedValue.Of)];
        foreach (CapturedValue value in values.Contains(null) ? [] : values.OfType<CapturedValue>())
        {
            edits.Replace(value.Use.Syntax.Span, value.DeclareBefore(statement, edits));
        }

        return !values.Contains(null);
    }

    /// <summary>In <c>Reply.With(++count).Then(…)</c> a local before the statement would have the old count.</summary>
    private static bool MayChangeState(IOperation part, Compilation compilation) => part is IInvocationOperation call
        ? call.TargetMethod.IsOf(compilation) || Mutators.ChangedBy(call).Any()
        : part.Assignment() is { } assignment && (part is not ILocalReferenceOperation || assignment.Parent is not IExpressionStatementOperation);
}
