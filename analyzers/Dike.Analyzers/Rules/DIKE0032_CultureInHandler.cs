using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0032_CultureInHandler
{
    public const string Id = "DIKE0032";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Culture of the host in a handler",
        "'{0}' depends on the culture of its host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Casing, comparing, parsing and formatting follow the culture of the process unless they are told otherwise.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
