using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0045_ServicesInHandler
{
    public const string Id = "DIKE0045";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Services in a handler",
        "'{0}' uses services or options, which are those of one host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Each host has its own services and configuration.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
