using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0040_CollectorInHandler
{
    public const string Id = "DIKE0040";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Garbage collector in a handler",
        "'{0}' depends on the garbage collector of its process: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "When memory is collected differs in every process.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
