using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0043_UnsafeCodeInHandler
{
    public const string Id = "DIKE0043";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Address or native code in a handler",
        "'{0}' uses an address or native code: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Addresses differ in every process, and native code cannot be checked.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
