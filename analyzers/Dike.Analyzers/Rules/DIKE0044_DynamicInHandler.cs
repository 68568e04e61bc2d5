using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0044_DynamicInHandler
{
    public const string Id = "DIKE0044";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Dynamic call in a handler",
        "'{0}' makes a dynamic call, which cannot be checked: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "What a dynamic call runs is chosen when it runs.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
