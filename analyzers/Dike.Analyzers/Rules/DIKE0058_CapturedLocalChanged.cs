using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0058_CapturedLocalChanged
{
    public const string Id = "DIKE0058";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Local changed after a reply delegate has captured it",
        "'{0}' changes a variable after its reply delegate has captured it: {1}; {2}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A delegate captures the variable, not its value, and runs after the handler has ended.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
