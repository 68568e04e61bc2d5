using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0031_HashCodeInHandler
{
    public const string Id = "DIKE0031";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Hash code in a handler",
        "'{0}' uses a hash code that differs in every process: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Hash codes of texts, tuples, records and objects are seeded anew in each process.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
