using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0042_UninitializedMemoryInHandler
{
    public const string Id = "DIKE0042";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Unspecified memory in a handler",
        "'{0}' uses memory whose size or content is left to the process: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A rented or uninitialized buffer holds what somebody else has left in it, and may be longer than was asked for.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
