using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0038_FloatingPointInHandler
{
    public const string Id = "DIKE0038";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Floating point of the host in a handler",
        "'{0}' computes what differs between processors or systems: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "Powers, logarithms and angles come from the C runtime of the host, and differ in their last bits.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
