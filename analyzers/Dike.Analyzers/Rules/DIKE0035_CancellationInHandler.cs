using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0035_CancellationInHandler
{
    public const string Id = "DIKE0035";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Cancellation in a handler",
        "'{0}' depends on a cancellation, which comes at another moment on every replica: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A command that was decided is applied to its end everywhere.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
