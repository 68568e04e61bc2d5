using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0039_ReflectionInHandler
{
    public const string Id = "DIKE0039";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Reflection in a handler",
        "'{0}' depends on reflection: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The order of members is not promised, and what is called by reflection cannot be followed.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
