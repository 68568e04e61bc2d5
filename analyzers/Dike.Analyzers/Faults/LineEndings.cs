using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Faults;

/// <summary>Finds strings whose value would differ in an LF checkout. All builds without such a finding agree, so LF sources need none.</summary>
internal static class LineEndings
{
    private const string Advice = "check the file out with LF ('*.cs text eol=lf' in .gitattributes), or write the line breaks as escapes";

    public static void Add(IOperation operation, BodyCollector body)
    {
        if (operation.Parent is not IInterpolatedStringTextOperation && HasSourceReturn(operation)
            && !IsNormalized(operation) && !Formatting.IsOfException(operation, body))
        {
            body.Add(Fault.LineEnding, Verdict.Warning, Advice, new Step(null, operation.Syntax, "multi-line string"));
        }
    }

    private static bool HasSourceReturn(IOperation operation) => operation.Kind switch
    {
        OperationKind.Literal => operation.ConstantValue.Value is string text && text.Contains('\r') && HasSourceReturn(operation.Syntax),
        OperationKind.Utf8String => HasSourceReturn(operation.Syntax),
        OperationKind.InterpolatedString =>
            ((IInterpolatedStringOperation)operation).Parts.OfType<IInterpolatedStringTextOperation>().Any(part => HasSourceReturn(part.Text)),
        OperationKind.FieldReference when operation is IFieldReferenceOperation { Field: { ConstantValue: string value } constant } =>
            value.Contains('\r') && constant.DeclaringSyntaxReferences.Any(declaration => HasSourceReturn(declaration.GetSyntax())),
        _ => false,
    };

    // An escape is only in the value. The line breaks next to a raw string's quotes are only in the text.
    private static bool HasSourceReturn(SyntaxNode code) =>
        code.DescendantTokens().Any(token => token.Text.Contains('\r') && token.ValueText.Contains('\r'));

    private static bool IsNormalized(IOperation operation) =>
        operation.Parent is IInvocationOperation { TargetMethod.Name: "ReplaceLineEndings" };
}
