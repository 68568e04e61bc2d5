using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0128_ConfigurationInHandler
{
    public const string Id = "DIKE0128";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Configuration in a handler",
        "'{0}' reads the configuration of one host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Nodes can have different configurations, and a replay reads a later one.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
