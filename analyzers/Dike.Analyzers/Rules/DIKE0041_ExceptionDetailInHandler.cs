using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Rules;

internal static class DIKE0041_ExceptionDetailInHandler
{
    public const string Id = "DIKE0041";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Details of an exception in a handler",
        "'{0}' depends on how its runtime fails: {1}; {2}",
        RuleCategory.Determinism,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "Texts and stack traces of exceptions differ with version, language and trimming of the runtime.",
        helpLinkUri: RuleCategory.HelpLink(Id));
}
