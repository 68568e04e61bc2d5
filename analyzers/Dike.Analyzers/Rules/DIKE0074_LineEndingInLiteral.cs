using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0074_LineEndingInLiteral
{
    public const string Id = "DIKE0074";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "String literal contains CRLF line endings",
        "'{0}' depends on the line endings of its source file: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A multi-line literal contains its file's line endings, so LF and CRLF checkouts of one commit can reach different states.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
