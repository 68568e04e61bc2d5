using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0036_LoggingInHandler
{
    public const string Id = "DIKE0036";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Logging in a handler",
        "'{0}' logs or counts on every replica, and again at replay: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A line or a count in a handler is made once for each replica and each replay.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
