using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0033_EnvironmentInHandler
{
    public const string Id = "DIKE0033";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Environment of the host in a handler",
        "'{0}' depends on its host: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Variables, names, processors and line ends are those of one host.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
