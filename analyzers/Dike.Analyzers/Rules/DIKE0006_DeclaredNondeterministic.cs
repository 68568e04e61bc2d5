using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0006_DeclaredNondeterministic
{
    public const string Id = "DIKE0006";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Code declared nondeterministic in a handler",
        "'{0}' uses what is declared nondeterministic: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Whoever wrote or uses a piece of code can know more of it than its body shows.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
