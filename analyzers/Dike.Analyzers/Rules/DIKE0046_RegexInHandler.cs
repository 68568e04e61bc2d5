using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0046_RegexInHandler
{
    public const string Id = "DIKE0046";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Regular expression that depends on the host",
        "'{0}' matches in a way that depends on its host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A timeout measures the speed of one host, and case is ignored in the way of its culture.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
