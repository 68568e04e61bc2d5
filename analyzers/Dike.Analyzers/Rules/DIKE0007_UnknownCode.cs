using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0007_UnknownCode
{
    public const string Id = "DIKE0007";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Code that cannot be checked in a handler",
        "'{0}' calls code of which it is unknown whether it is deterministic: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Code that the check cannot see is unchecked, not clean.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
